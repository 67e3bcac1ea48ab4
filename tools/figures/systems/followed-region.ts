import type { Cell } from '#harness/report/story/story';
import { bytesOf, textOf } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import type { RegionChanges } from '#kit/changes/region-feed-host';
import type { KeyValue, WriteBatch } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import { decodeUserKey, decodeVersionKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { CommitRequest, Op, PrewriteRequest } from '#kit/wire/kvrpc';
import type { RegionFeed } from '#labs/lab6c/region-feed';

import type { Stage } from '../stage';

/** A region with the reference's transactions of lab4 and its feed of lab6c. The scene chooses every timestamp. */
export class FollowedRegion {
  private readonly engine = new MemEngine();
  private readonly store: MvccStore;
  private readonly feed: RegionFeed;
  private readonly applied: WriteBatch[] = [];
  private now = 0n;
  /** The changes that the feed has returned, but that are after its resolved timestamp. */
  private held: Change[] = [];
  private rows: Record<string, Cell[]> = {};

  /** @param from the timestamp after which the feed begins */
  constructor(
    private readonly stage: Stage,
    readonly name: string,
    from: bigint,
  ) {
    const { code } = stage;
    const latches = new (code.load('#cluster/transactions/latches').Latches)();
    this.store = new (code.load('#cluster/transactions/latched-store').LatchedStore)(latches, async () => ({
      reader: this.engine.snapshot(),
      write: (batch) => this.write(batch),
    }));
    const host = {
      timestamp: async () => this.now,
      read: async () => ({ reader: this.engine.snapshot(), applied: this.applied.splice(0) }),
    };
    this.feed = new (code.load('#labs/lab6c/region-feed').RegionFeed)(host, { from, skipsCopies: false });
    stage.machine(name, () => ({ rows: this.rows }));
  }

  start(): Promise<void> {
    return this.engine.open();
  }

  async prewrite(key: string, value: number, startVersion: bigint, primary = key): Promise<void> {
    const mutations = [{ op: Op.Put, key: bytesOf(key), value: bytesOf(`${value}`) }];
    const request = PrewriteRequest.fromPartial({ mutations, primaryLock: bytesOf(primary), startVersion });
    await this.stage.code.load('#labs/lab4b/prewrite').kvPrewrite(this.store, request);
  }

  async commit(key: string, startVersion: bigint, commitVersion: bigint): Promise<void> {
    const request = CommitRequest.fromPartial({ keys: [bytesOf(key)], startVersion, commitVersion });
    await this.stage.code.load('#labs/lab4b/commit').kvCommit(this.store, request);
  }

  /**
   * Calls the feed while the oracle says `now`.
   * @returns its new changes, and the answer for a merger: the changes that the resolved timestamp has reached
   */
  async poll(now: bigint): Promise<{ readonly seen: readonly Change[]; readonly answer: RegionChanges }> {
    this.now = now;
    const { changes: seen, resolved } = await this.feed.next();
    const all = [...this.held, ...seen];
    this.held = all.filter(({ commitTimestamp }) => commitTimestamp > resolved);
    return { seen, answer: { changes: all.filter((change) => !this.held.includes(change)), resolved } };
  }

  private async write(batch: WriteBatch): Promise<void> {
    await this.engine.write(batch, { sync: true });
    this.applied.push(batch);
    this.rows = {
      locks: await this.cells('lock', ({ value }) => `started at ${decodeLock(value).startTimestamp}`),
      records: await this.cells('write', ({ key }) => `committed at ${decodeVersionKey(key).timestamp}`),
    };
  }

  private async cells(cf: string, note: (entry: KeyValue) => string): Promise<Cell[]> {
    const snapshot = this.engine.snapshot();
    const [entries, cells] = [snapshot.iterator(cf), [] as Cell[]];
    for (let entry = await entries.next(); entry !== undefined; entry = await entries.next())
      cells.push({ text: textOf(decodeUserKey(entry.key)), note: note(entry) });
    snapshot.close();
    return cells;
  }
}
