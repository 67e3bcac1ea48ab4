/**
 * An iterator of LevelDB skips a table that it cannot read, and only notes the error in its status. It then returns
 * values that were overwritten and keys that were deleted. The status stays set, but classic-level looks at it only in
 * a fetch that reaches the end of the iterator. So no entry may be used before the iterator that read it has ended.
 */
import { addNativeGarbage } from './files/native-garbage';
import {
  type Database,
  entriesBytes,
  FETCH_BYTES,
  type LevelEntry,
  type LevelRange,
  type NativeSnapshot,
} from './level-database';

/** The binding reserves room for each entry that it is asked for: two C++ strings. */
const NATIVE_ENTRY_BYTES = 64;

/**
 * The memory of a prefetch of one entry: an estimate. The binding reserves room for 1,000 entries, but a page that is
 * never touched takes no memory.
 */
const PREFETCH_BYTES = 16 * 1024;

/** How much one iterator reads. Both are options of classic-level. */
interface FetchLimits {
  readonly limit: number;
  readonly highWaterMarkBytes: number;
}

interface Fetched {
  readonly entries: LevelEntry[];
  /** Whether the iterator has ended, so that the binding has checked its status. */
  readonly isChecked: boolean;
}

/** Reads a range in parts. Each part has an iterator of its own, whose `limit` makes it end after that part. */
export class CheckedScan {
  /** The part of the range that has not been returned yet; `undefined` at the end. */
  rest: LevelRange | undefined;
  /** The mean size of the last entries, from which the next fetch estimates how many fit into `FETCH_BYTES`. */
  private entryBytes = 1;
  /** Set if the last fetch has to be repeated. */
  private repetition: FetchLimits | undefined;

  /** @param snapshot without it, each fetch reads the newest state */
  constructor(
    private readonly database: Database,
    range: LevelRange,
    private readonly snapshot?: NativeSnapshot,
  ) {
    this.rest = range;
  }

  /**
   * The next entries, about `size` of them, or fewer if they are large. There may be none although `rest` is defined:
   * then fetch again.
   * @throws Error of LevelDB. The scan keeps its position, so it continues without a gap once the cause is gone
   */
  async fetch(size: number): Promise<LevelEntry[]> {
    const { rest } = this;
    if (rest === undefined) return [];
    const limits = this.repetition ?? this.estimateLimits(size);
    const { entries, isChecked } = await this.read(rest, limits);
    const bytes = entriesBytes(entries);
    if (!isChecked) {
      // The entries were larger than estimated. Now we know the limits with which the iterator ends after them.
      this.repetition = { limit: entries.length, highWaterMarkBytes: 2 * bytes };
      return [];
    }
    this.repetition = undefined;
    this.entryBytes = Math.max(1, bytes / limits.limit);
    this.rest = entries.length < limits.limit ? undefined : rangeAfter(rest, entries.at(-1)![0]);
    return entries;
  }

  private estimateLimits(size: number): FetchLimits {
    const fitting = Math.floor(FETCH_BYTES / this.entryBytes);
    return {
      // `read` needs one entry for each of its two calls.
      limit: Math.max(2, Math.min(size, fitting)),
      highWaterMarkBytes: 2 * Math.max(FETCH_BYTES, Math.ceil(this.entryBytes)),
    };
  }

  /**
   * `nextv` never asks the binding for more entries than the limit allows, so the binding would not notice the end.
   * But `next` does: unless it is the first read, it prefetches 1,000 entries, as the README of classic-level says. So
   * `nextv` reads all entries but the last, and `next` reads the last. The binding keeps only its last fetch in memory.
   */
  private async read(range: LevelRange, limits: FetchLimits): Promise<Fetched> {
    const { limit, highWaterMarkBytes } = limits;
    const iterator = this.database.iterator({ ...range, ...limits, snapshot: this.snapshot });
    try {
      const entries = await iterator.nextv(limit - 1);
      if (entries.length < limit - 1) {
        // The binding has stopped at the end of the range, or at the high-water mark. One more fetch tells which.
        const more = await iterator.nextv(1);
        addNativeGarbage(entriesBytes(entries) + NATIVE_ENTRY_BYTES * limit);
        return { entries: [...entries, ...more], isChecked: more.length === 0 };
      }
      const last = await iterator.next();
      addNativeGarbage(entriesBytes(last ? [last] : []) + PREFETCH_BYTES);
      if (last === undefined) return { entries, isChecked: true };
      // An entry beyond the high-water mark stops the prefetch before the limit does.
      return { entries: [...entries, last], isChecked: entriesBytes([last]) <= highWaterMarkBytes };
    } finally {
      await iterator.close();
    }
  }
}

/** The part of a range that a scan reads after `key`. */
function rangeAfter(range: LevelRange, key: Uint8Array): LevelRange {
  if (range.reverse) return { ...range, lt: key };
  const successor = new Uint8Array(key.length + 1);
  successor.set(key);
  return { ...range, gte: successor };
}
