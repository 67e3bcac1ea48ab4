/**
 * LevelDB appends each write to its log, and inserts it into its memtable. If a write finds the memtable full, LevelDB
 * first makes a **log switch**: it starts a new log and a new memtable, and turns the old memtable into a table in the
 * background. `compactRange` also begins with a switch. LevelDB 1.20 has two faults that depend on switches:
 *
 * - It syncs neither the old log nor the directory entry of the new one. So a power failure can lose writes, although a
 *   later write was synced.
 * - It can return an old value if a table has a write that an open snapshot lacks: see `LevelSnapshot`.
 *
 * This file predicts the switches from an upper bound of the memtable's size. Every write that may fill the memtable is
 * synced, so the old log is durable before the new one exists. Before every call that may switch, all open snapshots
 * are pinned. No write is in flight then, so a snapshot that is opened later has all writes of the old memtable. A
 * write reaches a table only after a switch, so no table ever has a write that a snapshot of LevelDB lacks.
 */
import { readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';

import type { Database } from '../level-database';
import type { OpenSnapshots } from '../open-snapshots';
import { syncDirectory } from './sync-directory';

/** LevelDB's `write_buffer_size`: a memtable is full if it uses more memory than this. */
export const MEMTABLE_BYTES = 4 * 1024 * 1024;

/** A memtable allocates blocks of 4 KiB. This margin covers the block that is in use, and the head of its skip list. */
const MARGIN_BYTES = 8 * 1024;

/** The maximum overhead of an entry: two lengths, a sequence number, and an aligned skip list node with 12 links. */
const ENTRY_BYTES_MAX = 130;

/** Up to a quarter of each block stays unused (`util/arena.cc`). */
const WASTE_FACTOR_MAX = 1.5;

/** The only way in which writes and compactions may reach LevelDB. Each call must complete before the next begins. */
export class LevelLog {
  /** With `MARGIN_BYTES`, an upper bound of the memtable's size. */
  private memtableBytes = Infinity;
  private name: string | undefined;
  private isEmpty = true;

  constructor(
    private readonly database: Database,
    private readonly snapshots: OpenSnapshots,
  ) {
    this.name = this.newestLog();
  }

  /** The number of the log that is being written. */
  get number(): number {
    return Number.parseInt(this.name ?? '0');
  }

  /** @param bytes the size of the batch's keys and values */
  async write(batch: ReturnType<Database['batch']>, bytes: number, sync: boolean): Promise<void> {
    const addedBytes = WASTE_FACTOR_MAX * (bytes + ENTRY_BYTES_MAX * batch.length);
    const mayFill = this.mayBeFull(addedBytes);
    const maySwitch = mayFill && this.mayBeFull(0);
    if (maySwitch) this.snapshots.pin();
    // The first write of a log is synced, too: `checkFiles` needs its sequence number to tell which writes are missing.
    await batch.write({ sync: sync || mayFill || this.isEmpty });
    if (maySwitch) await this.noticeSwitch();
    this.memtableBytes += addedBytes;
    this.isEmpty = false;
  }

  /**
   * Starts a compaction, and completes when it has switched the log. The last write must have been synced.
   * @returns `ended` completes with the compaction
   */
  async startCompaction(start: Uint8Array, end: Uint8Array): Promise<{ readonly ended: Promise<void> }> {
    this.snapshots.pin();
    const ended = this.database.compactRange(start, end);
    let hasEnded = false;
    const stopWaiting = (): void => void (hasEnded = true);
    ended.then(stopWaiting, stopWaiting);
    // LevelDB does not report the switch, and the whole compaction takes too long to let writes wait for it.
    for (let isLastTry = false; !isLastTry;) {
      await sleep(1);
      isLastTry = hasEnded;
      if (await this.noticeSwitch()) break;
    }
    return { ended };
  }

  /** Whether the memtable may be full after it has grown by `addedBytes`. */
  private mayBeFull(addedBytes: number): boolean {
    const bytesMax = MEMTABLE_BYTES - MARGIN_BYTES - addedBytes;
    if (this.memtableBytes <= bytesMax) return false;
    // LevelDB reports only the sum of the memtable, the previous memtable until it is a table, and the block cache. No
    // read fills the cache, so this second upper bound is mostly exact.
    const reportedBytes = Number(this.database.getProperty('leveldb.approximate-memory-usage'));
    this.memtableBytes = Math.min(this.memtableBytes, reportedBytes);
    return this.memtableBytes > bytesMax;
  }

  /** Returns whether there is a new log, and makes its directory entry durable. */
  private async noticeSwitch(): Promise<boolean> {
    const name = this.newestLog();
    if (name === this.name) return false;
    this.name = name;
    this.memtableBytes = 0;
    this.isEmpty = true;
    await syncDirectory(this.database.location);
    return true;
  }

  private newestLog(): string | undefined {
    const logs = readdirSync(this.database.location).filter((name) => /^\d+\.log$/.test(name));
    return logs.sort((left, right) => Number.parseInt(left) - Number.parseInt(right)).at(-1);
  }
}
