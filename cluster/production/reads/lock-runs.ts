/**
 * A transaction that only locks a key, or is rolled back, leaves a record that is no version. A read must step over
 * all of these until the garbage collection. So the store remembers each long **run** of such records that a read has
 * met, and later reads seek past it. TiKV stores this pointer in the record, as `last_change_ts`. Ours is only in
 * memory, so the format on the disk and the change feeds know nothing of it.
 *
 * Why this is safe: a run claims that no snapshot has a version of its key between its two timestamps.
 *
 * - No version comes later. A run is learned only if its key has no lock from before the run's newest record, and a
 *   later prewrite from before that record is a write conflict.
 * - No version was there earlier. A run is learned only from records above the safe point, and the garbage collection
 *   has deleted nothing between these.
 */
import { cover } from '#cluster/coverage';
import { concatBytes, keyId } from '#kit/bytes';
import { UINT64_BYTES, encodeUint64Descending, uint64At } from '#kit/codec/uint64';
import type { EngineIterator, IteratorRange, KeyValue } from '#kit/engine';
import { MAX_TIMESTAMP } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { WriteKind } from '#kit/mvcc/write';
import type { StorageReader } from '#kit/storage';

/** A run is learned after this many records. Stepping over fewer costs about as much as a seek. */
const RECORDS_MIN = 8;

/** The memory of all runs. Each one counts with its key and a fixed overhead. */
const BYTES_MAX = 8 * 1024 * 1024;
const RUN_BYTES = 160;

/** The timestamps of the first and the last record of a run. */
interface Run {
  newest: bigint;
  oldest: bigint;
}

/** Gives a timestamp above which nothing was collected from a snapshot; `undefined` if it is not known yet. */
export type SafePointSource = () => bigint | undefined;

/** The newest known run of each key. */
export class LockRuns {
  /** By the `keyId` of the encoded key. The run that has not grown for the longest time is first. */
  private readonly runs = new Map<string, Run>();
  private bytes = 0;

  constructor(private readonly bytesMax = BYTES_MAX) {}

  /** A reader that may leave out records that are no versions. Use it only for a request that needs none of them. */
  skipIn(reader: StorageReader, safePoint: SafePointSource): StorageReader {
    return {
      get: (cf, key) => reader.get(cf, key),
      iterator: (cf, range) =>
        cf === 'write' && range?.isDescending !== true
          ? new SkippingIterator(this, reader, range, safePoint)
          : reader.iterator(cf, range),
      close: () => reader.close(),
    };
  }

  get(id: string): Readonly<Run> | undefined {
    return this.runs.get(id);
  }

  learn(id: string, { newest, oldest }: Run): void {
    const known = this.runs.get(id);
    if (known !== undefined && known.oldest > newest) return;
    if (known !== undefined && known.newest >= oldest) {
      if (known.newest > newest) newest = known.newest;
      if (known.oldest < oldest) oldest = known.oldest;
    }
    if (!this.runs.delete(id)) this.bytes += RUN_BYTES + id.length;
    this.runs.set(id, { newest, oldest });
    if (this.bytes > this.bytesMax) this.evictHalf();
  }

  private evictHalf(): void {
    for (const id of this.runs.keys()) {
      if (this.bytes <= this.bytesMax / 2) return;
      this.runs.delete(id);
      this.bytes -= RUN_BYTES + id.length;
    }
  }
}

/** The run in which an iterator stands, as far as it has come. */
interface Walk extends Run {
  /** The encoded key, as in the column family `lock`. */
  readonly key: Uint8Array;
  readonly id: string;
  records: number;
  /** Is set when the run may be learned. It then ends before this timestamp. */
  safePoint?: bigint;
}

class SkippingIterator implements EngineIterator {
  private records: EngineIterator;
  private walk: Walk | undefined;

  constructor(
    private readonly runs: LockRuns,
    private readonly reader: StorageReader,
    private readonly range: IteratorRange | undefined,
    private readonly safePoint: SafePointSource,
  ) {
    this.records = reader.iterator('write', range);
  }

  next(): Promise<KeyValue | undefined> {
    const { walk } = this;
    return walk?.records === RECORDS_MIN ? this.checkFinal(walk).then(() => this.step()) : this.step();
  }

  close(): void {
    this.walk = undefined;
    this.records.close();
  }

  /** Returns the engine's own promise, so that a scan gets no delay. `observe` runs before the caller continues. */
  private step(): Promise<KeyValue | undefined> {
    if (this.walk !== undefined) this.skipKnown(this.walk);
    const found = this.records.next();
    found.then(this.observe, ignore);
    return found;
  }

  /** Checks the two conditions under which a run may be learned. */
  private async checkFinal(walk: Walk): Promise<void> {
    const safePoint = this.safePoint();
    if (safePoint === undefined || walk.oldest <= safePoint) return;
    const lock = await this.reader.get('lock', walk.key);
    if (lock === undefined || decodeLock(lock).startTimestamp > walk.newest) walk.safePoint = safePoint;
  }

  private skipKnown(walk: Walk): void {
    const known = this.runs.get(walk.id);
    if (known === undefined || walk.oldest > known.newest || walk.oldest <= known.oldest) return;
    cover('a read skipped a run of locks and rollbacks');
    walk.oldest = known.oldest;
    const start = concatBytes(walk.key, encodeUint64Descending(known.oldest - 1n));
    this.records.close();
    this.records = this.reader.iterator('write', { ...this.range, start });
  }

  private readonly observe = (record: KeyValue | undefined): void => {
    if (record === undefined || !isLockOrRollback(record)) return this.endWalk();
    const key = record.key.subarray(0, -UINT64_BYTES);
    const id = keyId(key);
    const timestamp = MAX_TIMESTAMP - uint64At(record.key, key.length);
    const { walk } = this;
    if (walk?.id === id && (walk.safePoint === undefined || timestamp > walk.safePoint)) {
      walk.oldest = timestamp;
      walk.records++;
      return;
    }
    this.endWalk();
    this.walk = { key: Uint8Array.from(key), id, newest: timestamp, oldest: timestamp, records: 1 };
  };

  private endWalk(): void {
    if (this.walk?.safePoint !== undefined) this.runs.learn(this.walk.id, this.walk);
    this.walk = undefined;
  }
}

function isLockOrRollback({ key, value }: KeyValue): boolean {
  return (value[0] === WriteKind.Lock || value[0] === WriteKind.Rollback) && key.length > UINT64_BYTES;
}

function ignore(): void {}
