import type { ReportEvent } from '#harness/report/report-data';
import type { Cell } from '#harness/story/story';

import { plainKey } from './plain-keys';
import { clipped } from './sentences';

const VALUE_MAX = 24;
const VERSIONS_MAX = 3;

type Rows = Readonly<Record<string, readonly Cell[]>>;

/** Follows one key on one store through the descriptions of its writes. See `describeBatch`. */
export class KeyRecords {
  /** The raw value that a read returns, and the one that survives a power failure. `undefined`: never written. */
  private visible: string | undefined;
  private durable: string | undefined;
  /** The values of the writes since the last sync; `undefined` for a write that does not have the key. */
  private unsynced: (string | undefined)[] = [];
  private lost: string | undefined;
  /** The last value that has survived a crash, although it was not synced. */
  private lucky: string | undefined;
  private lock: Cell | undefined;
  private readonly versions: Cell[] = [];
  private isTransactional = false;
  private readonly begun = new Map<unknown, ReportEvent>();

  /** @param place the key as batches name it, with its column family if it is known: `default/"x"` or `"x"` */
  constructor(
    private readonly key: string,
    private readonly place: string,
  ) {}

  add(event: ReportEvent): void {
    const { kind, data } = event;
    if (kind === 'write') this.begun.set(data['number'], event);
    if (kind === 'written') this.complete(this.begun.get(data['number']));
    if (kind === 'crash') this.crash(Number(data['survived'] ?? 0));
    if (kind === 'start') this.lost = undefined;
    // A write that was in flight at a crash may have survived. A read shows whether it has.
    if (kind === 'get' && this.unsynced.length === 0) this.read(String(data['record']));
  }

  /** @param showsSync whether to tell the memory from the disk */
  rows(showsSync: boolean): Rows {
    if (this.isTransactional)
      return { lock: this.lock === undefined ? [] : [this.lock], versions: this.versions.slice(-VERSIONS_MAX) };
    if (this.visible === undefined && this.lost === undefined) return {};
    const key = clipped(plainKey(this.key), VALUE_MAX);
    if (!showsSync) return { [key]: [{ text: clipped(this.visible ?? 'nothing', VALUE_MAX) }] };
    const cell = (value = 'nothing'): Cell => ({
      text: value === 'nothing' ? `no ${key}` : `${key} = ${clipped(value, VALUE_MAX)}`,
    });
    const isPending = this.visible !== this.durable;
    const memory: Cell =
      this.lost !== undefined
        ? { ...cell(this.lost), note: 'lost', is: 'lost' }
        : { ...cell(this.visible), ...(isPending && { note: 'not synced', is: 'pending' }) };
    const isLucky = this.lucky !== undefined && this.lucky === this.durable;
    return { memory: [memory], disk: [{ ...cell(this.durable), ...(isLucky && { note: 'survived by chance' }) }] };
  }

  private complete(write: ReportEvent | undefined): void {
    if (write === undefined) return;
    const operations = String(write.data['operations']).split('; ');
    for (const operation of operations) this.applyTransactional(operation);
    const value = operations.map((operation) => this.rawValueAfter(operation)).findLast((each) => each !== undefined);
    this.visible = value ?? this.visible;
    this.unsynced.push(value);
    if (write.data['sync'] === true && value !== undefined) this.lucky = undefined;
    if (write.data['sync'] === true) [this.durable, this.unsynced] = [this.visible, []];
  }

  private rawValueAfter(operation: string): string | undefined {
    if (operation === `delete ${this.place}`) return 'nothing';
    return operation.startsWith(`put ${this.place}=`) ? operation.slice(`put ${this.place}=`.length) : undefined;
  }

  private read(record: string): void {
    if (record.startsWith(`${this.place}=`)) this.visible = this.durable = record.slice(this.place.length + 1);
    if (record === `${this.place}: nothing` && this.visible !== undefined) this.visible = this.durable = 'nothing';
  }

  private applyTransactional(operation: string): void {
    const [verb = '', rest] = operation.split(` ${this.key}`);
    if (rest === undefined || !['lock', 'unlock', 'commit', 'roll back'].includes(verb)) return;
    this.isTransactional = true;
    const [, transaction] = /transaction ([\d.]+)/.exec(rest) ?? [];
    const [, at, kind] = /^ at ([\d.]+) by .*: (.*)$/.exec(rest) ?? [];
    if (verb === 'lock') this.lock = { text: `transaction ${transaction}`, is: 'pending' };
    if (verb === 'unlock') this.lock = undefined;
    if (verb === 'commit')
      this.versions.push({ text: `${kind?.replace(/ \(.*/, '')} at ${at}`, note: `by ${transaction}` });
    if (verb === 'roll back') this.versions.push({ text: `rollback at ${transaction}` });
  }

  private crash(survived: number): void {
    const before = this.visible;
    const kept = this.unsynced.slice(0, survived).findLast((value) => value !== undefined);
    [this.durable, this.lucky] = [kept ?? this.durable, kept ?? this.lucky];
    [this.visible, this.unsynced] = [this.durable, []];
    this.lost = before === this.visible ? undefined : before;
  }
}
