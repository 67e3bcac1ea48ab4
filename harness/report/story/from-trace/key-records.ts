import type { ReportEvent } from '#harness/report/report-data';
import type { Cell } from '#harness/report/story/story';
import type { OperationFacts, RecordFacts } from '#harness/trace/facts';

import { plainKey } from './plain-keys';
import { clipped } from './wording';

const VALUE_MAX = 24;
const VERSIONS_MAX = 3;

type Rows = Readonly<Record<string, readonly Cell[]>>;

/** Follows one key on one store through its writes and reads. */
export class KeyRecords {
  /** The raw value that a read returns, and the one that survives a power failure. `undefined`: never written. */
  private visible: string | undefined;
  private durable: string | undefined;
  /** The values of the writes since the last sync; `undefined` for a write that does not have the key. */
  private unsynced: (string | undefined)[] = [];
  private lost: string | undefined;
  private isDown = false;
  /** The last value that has survived a crash, although it was not synced. */
  private lucky: string | undefined;
  private lock: Cell | undefined;
  /** By their timestamps, because a solution may write the same record again. */
  private readonly versions = new Map<string | undefined, Cell>();
  /** The value that each transaction has stored, by its start timestamp. */
  private readonly values = new Map<string | undefined, string | undefined>();
  private isTransactional = false;
  /** The last write of the key, and whether it is durable. */
  private last: Cell | undefined;
  /** The writes in flight, by number. */
  private readonly begun = new Map<number, ReportEvent<'write'>['data']>();

  /** @param family the column family of a raw key */
  constructor(
    private readonly key: string,
    private readonly family: string | undefined,
  ) {}

  add({ kind, data }: ReportEvent): void {
    this.followLast({ kind, data } as ReportEvent);
    if (kind === 'write') this.begun.set(data.number, data);
    if (kind === 'written') this.complete(this.begun.get(data.number));
    if (kind === 'written') this.begun.delete(data.number);
    if (kind === 'crash') this.crash(data);
    if (kind === 'start') [this.lost, this.isDown] = [undefined, false];
    // A write that was in flight at a crash may have survived. A read shows whether it has.
    if (kind === 'get' && this.unsynced.length === 0) this.read(data.stored);
  }

  /** The key in one cell, for a disk whose writes are all synced. */
  get cell(): Cell {
    return this.last ?? { text: `${this.key} = nothing` };
  }

  private followLast({ kind, data }: ReportEvent): void {
    const write = kind === 'written' ? this.begun.get(data.number) : kind === 'write' ? data : undefined;
    const operation = write?.batch?.findLast(({ keys }) => keys?.[0] === this.key);
    const text = clipped(`${this.key} = ${operation?.value ?? 'nothing'}`, 2 * VALUE_MAX);
    if (operation) this.last = kind === 'write' ? { text, is: 'pending', note: 'in flight' } : { text, is: 'safe' };
    if (kind !== 'crash' || this.last?.is !== 'pending') return;
    // The trace has only the number of writes that have survived a crash.
    const fate = data.inFlightSurvived === 0 ? { is: 'lost' as const } : { note: 'in flight at the crash' };
    this.last = { text: this.last.text, ...fate };
  }

  /** @param showsSync whether to tell the memory from the disk */
  rows(showsSync: boolean): Rows {
    const key = clipped(plainKey(this.key), VALUE_MAX);
    if (this.isTransactional)
      return {
        [`lock of ${key}`]: this.lock === undefined ? [] : [this.lock],
        [`versions of ${key}`]: [...this.versions.values()].slice(-VERSIONS_MAX),
      };
    if (this.visible === undefined && this.lost === undefined) return {};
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
    const isEmpty = this.isDown && this.lost === undefined;
    return {
      memory: isEmpty ? [] : [memory],
      disk: [{ ...cell(this.durable), ...(isLucky && { note: 'survived by chance' }) }],
    };
  }

  private complete(write: ReportEvent<'write'>['data'] | undefined): void {
    if (write === undefined) return;
    const { batch = [], sync } = write;
    const own = batch.filter(({ keys }) => keys?.[0] === this.key);
    for (const { record, transaction, value } of own) if (record === 'value') this.values.set(transaction, value);
    for (const operation of own) this.applyTransactional(operation);
    const value = this.rawValueIn(batch);
    this.visible = value ?? this.visible;
    this.unsynced.push(value);
    if (sync && value !== undefined) this.lucky = undefined;
    if (sync) [this.durable, this.unsynced] = [this.visible, []];
  }

  private rawValueIn(batch: readonly OperationFacts[] = []): string | undefined {
    const last = batch.findLast((operation) => this.isRaw(operation));
    return last && (last.value ?? 'nothing');
  }

  private isRaw({ record, family, keys }: RecordFacts): boolean {
    return record === 'data' && family === this.family && keys?.[0] === this.key;
  }

  private read(stored: RecordFacts | undefined): void {
    if (stored !== undefined && this.isRaw(stored) && (stored.value ?? this.visible) !== undefined)
      this.visible = this.durable = stored.value ?? 'nothing';
  }

  private applyTransactional({ verb, record, transaction, at, change }: OperationFacts): void {
    if (record === 'lock') {
      this.lock = verb === 'put' ? { text: `transaction ${transaction}`, is: 'pending' } : undefined;
      this.isTransactional = true;
    }
    if (record !== 'write' || verb !== 'put') return;
    const content = (change === 'put' ? this.values.get(transaction) : undefined) ?? `${change}`;
    const text = `${clipped(content, VALUE_MAX)} at ${at}`;
    this.versions.set(at, { text, ...(change !== 'rollback' && { note: `by ${transaction}` }) });
    this.isTransactional = true;
  }

  private crash({ survived = 0, inFlightSurvived = 0 }: ReportEvent<'crash'>['data']): void {
    const kept = this.unsynced.slice(0, survived).findLast((value) => value !== undefined);
    [this.durable, this.lucky] = [kept ?? this.durable, kept ?? this.lucky];
    this.lost = this.visible === this.durable ? undefined : this.visible;
    if (inFlightSurvived > 0) this.keepWritesInFlight(inFlightSurvived);
    [this.visible, this.unsynced, this.isDown] = [this.durable, [], true];
    this.begun.clear();
  }

  /** The trace has only the number of those that have survived. Unless that is all of them, the value is not known. */
  private keepWritesInFlight(count: number): void {
    const values = [...this.begun.values()].flatMap(({ batch }) => this.rawValueIn(batch) ?? []);
    if (values.length === 0) return;
    if (count === this.begun.size) this.durable = this.lucky = values.at(-1);
    else this.durable = [...new Set([this.durable ?? 'nothing', ...values])].join(' or ');
  }
}
