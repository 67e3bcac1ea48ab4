/**
 * The state of a server, in memory and on disk: a record for each key and each client. There is no log. A transaction
 * overwrites the records at once, before it is committed. If it never is, the snapshot of a later leader undoes it.
 */
import { bytesOf, textOf } from '#kit/bytes';
import type { Engine, WriteOperation } from '#kit/engine';
import type { Session, Snapshot, Transaction, Zxid } from './messages';

const cf = 'default';

/** The key of a record is its name in JSON. */
type Name = ['accepted-epoch'] | ['zxid'] | ['value', string] | ['session', number];

export class Store {
  /** The server follows no leader of an earlier epoch. */
  acceptedEpoch = 0;
  /** The state in memory. Its epoch is the current epoch of the paper. */
  zxid: Zxid = { epoch: 0, counter: 0 };
  /** The state on disk. */
  durable = this.zxid;
  readonly values = new Map<string, string>();
  readonly sessions = new Map<number, Session>();
  onDurable: (() => void) | undefined;
  private batch: WriteOperation[] = [];
  private lastWrite = Promise.resolve();

  constructor(private readonly engine: Engine) {}

  async load(): Promise<void> {
    const reader = this.engine.snapshot();
    const records = reader.iterator(cf);
    for (let record = await records.next(); record !== undefined; record = await records.next()) {
      const name = JSON.parse(textOf(record.key)) as Name;
      const content: unknown = JSON.parse(textOf(record.value));
      if (name[0] === 'value') this.values.set(name[1], content as string);
      else if (name[0] === 'session') this.sessions.set(name[1], content as Session);
      else if (name[0] === 'zxid') this.zxid = this.durable = content as Zxid;
      else this.acceptedEpoch = content as number;
    }
    reader.close();
  }

  /** Completes when all changes so far survive a crash. */
  synced(): Promise<void> {
    return this.lastWrite;
  }

  acceptEpoch(epoch: number): void {
    if (epoch <= this.acceptedEpoch) return;
    this.acceptedEpoch = epoch;
    this.stage(['accepted-epoch'], epoch);
  }

  apply({ counter, client, session, write }: Transaction): void {
    if (write !== null) this.setValue(write.key, write.value);
    this.setSession(client, session);
    this.setZxid({ epoch: this.zxid.epoch, counter });
  }

  snapshot(): Snapshot {
    return { zxid: this.zxid, values: [...this.values], sessions: [...this.sessions] };
  }

  /** Replaces the whole state, together with its zxid, in one atomic write. */
  install({ zxid, values, sessions }: Snapshot): void {
    for (const key of this.values.keys()) this.stage(['value', key], undefined);
    for (const client of this.sessions.keys()) this.stage(['session', client], undefined);
    this.values.clear();
    this.sessions.clear();
    for (const [key, value] of values) this.setValue(key, value);
    for (const [client, session] of sessions) this.setSession(client, session);
    this.setZxid(zxid);
  }

  private setValue(key: string, value: string): void {
    this.values.set(key, value);
    this.stage(['value', key], value);
  }

  private setSession(client: number, session: Session): void {
    this.sessions.set(client, session);
    this.stage(['session', client], session);
  }

  private setZxid(zxid: Zxid): void {
    this.zxid = zxid;
    this.stage(['zxid'], zxid);
  }

  /** Adds a change to the next batch, which starts after this event and after the last write. `undefined` deletes. */
  private stage(name: Name, content: unknown): void {
    // After a failed write the chain stays rejected and unhandled: nothing is acknowledged, and the server crashes.
    if (this.batch.length === 0) this.lastWrite = this.lastWrite.then(() => this.flush());
    const key = bytesOf(JSON.stringify(name));
    if (content === undefined) this.batch.push({ type: 'delete', cf, key });
    else this.batch.push({ type: 'put', cf, key, value: bytesOf(JSON.stringify(content)) });
  }

  private async flush(): Promise<void> {
    const { batch, zxid } = this;
    this.batch = [];
    await this.engine.write(batch, { sync: true });
    this.durable = zxid;
    this.onDurable?.();
  }
}
