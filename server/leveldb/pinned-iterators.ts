/**
 * Reads a pinned snapshot through its two iterators. classic-level seeks on the event loop, and LevelDB's seek steps
 * over all tombstones up to the next key that exists. A seek to an existing key takes no such steps, and `nextv` takes
 * them in another thread. So this file seeks to keys that are known to exist whenever it can, and remembers the gaps
 * between them.
 *
 * The binding reports a table that an iterator has skipped only at the iterator's end (see `CheckedScan`). So after
 * each read, the iterators that it has used seek their last key, and move on to their end.
 */
import type { Iterator } from 'classic-level';

import { compareBytes, equalBytes } from '#kit/bytes';
import { ignoreError } from '#kit/engines/engine-backend';

import { type Database, entriesBytes, type LevelEntries, type LevelEntry, type LevelRange } from './level-database';
import { addNativeGarbage } from './files/native-garbage';

export type LevelIterator = Iterator<Database, Uint8Array, Uint8Array>;

/** Two neighbouring keys of the snapshot. `undefined` stands for its beginning or its end. */
interface Gap {
  readonly before: Uint8Array | undefined;
  readonly after: Uint8Array | undefined;
}

/** The oldest gaps are forgotten beyond this size. Each counts with its keys, and an estimate of its objects. */
const GAPS_BYTES_MAX = 64 * 1024;
const GAP_OVERHEAD_BYTES = 256;

/** Entries per fetch on the way to the end. There is only one, unless LevelDB has skipped the table of the last key. */
const ENDING_FETCH = 100;

/** The position of one reader in its range. */
interface Scan {
  readonly range: LevelRange;
  /** The last key that was returned. */
  last: Uint8Array | undefined;
  hasEnded: boolean;
}

export class PinnedIterators {
  /** Completes after the reads so far. All readers share the iterators, so they take turns. */
  private reads: Promise<unknown> = Promise.resolve();
  /** The last key in the direction of each iterator. The first read finds them. */
  private lastKeys: Map<LevelIterator, Uint8Array | undefined> | undefined;
  /** The iterators that have fetched since they last reached their end. */
  private readonly unchecked = new Set<LevelIterator>();
  /** An iterator keeps its error, and no new one can read the snapshot's state. So all later reads fail, too. */
  private failure: Error | undefined;
  private readonly gaps: Gap[] = [];
  private gapsBytes = 0;
  /** The size of the last fetch of each iterator, which the binding keeps in native memory. */
  private readonly fetchedBytes = new Map<LevelIterator, number>();

  constructor(
    private readonly ascending: LevelIterator,
    private readonly descending: LevelIterator,
  ) {}

  get(key: Uint8Array): Promise<Uint8Array | undefined> {
    return this.inTurn(async () => {
      if (this.knownGap(key) !== undefined) return undefined;
      const found = await this.lookUp(key);
      return 'value' in found ? found.value : undefined;
    });
  }

  entries(range: LevelRange): LevelEntries {
    const scan: Scan = { range, last: undefined, hasEnded: false };
    return { nextv: (size) => this.inTurn(() => this.continueScan(scan, size)) };
  }

  /** Reads in flight continue. */
  close(): void {
    const close = async (iterator: LevelIterator): Promise<void> => {
      await this.reads;
      addNativeGarbage(this.fetchedBytes.get(iterator) ?? 0);
      await iterator.close();
    };
    ignoreError(Promise.all([close(this.ascending), close(this.descending)]));
  }

  private inTurn<Result>(read: () => Promise<Result>): Promise<Result> {
    const result = this.reads.then(() => this.checked(read));
    // Keep no result alive, because it can be large.
    this.reads = result.then(
      () => undefined,
      () => undefined,
    );
    return result;
  }

  /** Returns the result of `read` only if the iterators have no error. */
  private async checked<Result>(read: () => Promise<Result>): Promise<Result> {
    if (this.failure !== undefined) throw this.failure;
    try {
      this.lastKeys ??= await this.findLastKeys();
      const result = await read();
      for (const iterator of this.unchecked) await this.moveToEnd(iterator, this.lastKeys.get(iterator));
      this.unchecked.clear();
      return result;
    } catch (error) {
      this.failure = error as Error;
      throw error;
    }
  }

  /** The first key of each iterator is the last key of the other. Call it before they have moved. */
  private async findLastKeys(): Promise<Map<LevelIterator, Uint8Array | undefined>> {
    const [lowest] = await this.fetch(this.ascending, 1);
    const [highest] = await this.fetch(this.descending, 1);
    return new Map([
      [this.ascending, highest?.[0]],
      [this.descending, lowest?.[0]],
    ]);
  }

  private async moveToEnd(iterator: LevelIterator, lastKey: Uint8Array | undefined): Promise<void> {
    if (lastKey !== undefined) iterator.seek(lastKey);
    let entries: LevelEntry[];
    do entries = await this.fetch(iterator, ENDING_FETCH);
    while (entries.length > 0);
  }

  private async continueScan(scan: Scan, size: number): Promise<LevelEntry[]> {
    if (scan.hasEnded) return [];
    const { gte, lt, reverse } = scan.range;
    const hasMore = await this.seekFor(scan);
    const fetched = hasMore ? await this.fetch(reverse ? this.descending : this.ascending, size) : [];
    const entries = fetched.filter(([key]) => compareBytes(key, gte) >= 0 && compareBytes(key, lt) < 0);
    scan.last = entries.at(-1)?.[0];
    scan.hasEnded = entries.length === 0 || entries.length < fetched.length;
    return entries;
  }

  /** Moves an iterator to the next entry of a scan. @returns false if the snapshot has no such entry */
  private async seekFor({ range: { gte, lt, reverse }, last }: Scan): Promise<boolean> {
    const iterator = reverse ? this.descending : this.ascending;
    const start = last ?? (reverse ? lt : gte);
    const gap = last === undefined ? await this.gapAround(start) : undefined;
    if (gap !== undefined) {
      const first = reverse ? gap.before : gap.after;
      if (first !== undefined) iterator.seek(first);
      return first !== undefined;
    }
    iterator.seek(start);
    // The keys `last` and `lt` exist, but do not belong to the rest of the scan.
    if (start !== gte) await this.fetch(iterator, 1);
    return true;
  }

  /** `undefined` if the key exists. */
  private async gapAround(key: Uint8Array): Promise<Gap | undefined> {
    const found = this.knownGap(key) ?? (await this.lookUp(key));
    return 'value' in found ? undefined : found;
  }

  /** The value of a key, or else the gap that contains the key. Only this method seeks a key that may not exist. */
  private async lookUp(key: Uint8Array): Promise<{ readonly value: Uint8Array } | Gap> {
    this.ascending.seek(key);
    const [next] = await this.fetch(this.ascending, 1);
    if (next !== undefined && equalBytes(next[0], key)) return { value: next[1] };
    this.descending.seek(next?.[0] ?? key);
    if (next !== undefined) await this.fetch(this.descending, 1);
    const [previous] = await this.fetch(this.descending, 1);
    const gap = { before: previous?.[0], after: next?.[0] };
    this.remember(gap);
    return gap;
  }

  private knownGap(key: Uint8Array): Gap | undefined {
    return this.gaps.find(
      ({ before, after }) =>
        (before === undefined || compareBytes(before, key) < 0) &&
        (after === undefined || compareBytes(key, after) < 0),
    );
  }

  private remember(gap: Gap): void {
    this.gaps.push(gap);
    this.gapsBytes += gapBytes(gap);
    while (this.gapsBytes > GAPS_BYTES_MAX && this.gaps.length > 1) this.gapsBytes -= gapBytes(this.gaps.shift()!);
  }

  private async fetch(iterator: LevelIterator, size: number): Promise<LevelEntry[]> {
    this.unchecked.add(iterator);
    const entries = await iterator.nextv(size);
    if (entries.length > 0) this.fetchedBytes.set(iterator, entriesBytes(entries));
    return entries;
  }
}

function gapBytes({ before, after }: Gap): number {
  return GAP_OVERHEAD_BYTES + (before?.length ?? 0) + (after?.length ?? 0);
}
