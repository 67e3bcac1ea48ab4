/**
 * A lock needs a key, so it cannot stop a **phantom**: a key that another transaction adds to a range that this one has
 * read. Instead, the commit reads such ranges again, as CockroachDB's read refresh does. It does so at its commit
 * timestamp, and fails if anything has changed. The transaction then could have done these reads at that timestamp.
 *
 * The second read follows the prewrites. So if two transactions each write into a range of the other, at least one of
 * them meets the other's lock or value.
 */
import { compareBytes, copyBytes, equalBytes, keyId } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { nextUserKey } from '#kit/mvcc/keys';

import { Aborted } from './commit-outcome';
import type { BoundedRange, SnapshotReads } from './snapshot-reads';

/**
 * Beyond this size of the ranges of one snapshot, neighbours are merged, and the commit also reads the keys between
 * them. Each range counts with its two keys and a fixed overhead, so about 100,000 short ones fit.
 */
const BYTES_MAX = 32 * 1024 * 1024;
const RANGE_BYTES = 280;
const RANGES_AT_ONCE = 32;

/** What was read from one snapshot. */
interface Reads {
  ranges: BoundedRange[];
  bytes: number;
  /** Single keys with a lock, by `keyId`. They are kept, because a rollback to a savepoint can remove their locks. */
  readonly lockedKeys: Map<string, BoundedRange>;
}

/** The ranges that must not change between a read and the commit, by the timestamp of the read. */
export class ProtectedReads {
  private readonly reads = new Map<bigint, Reads>();

  /** @param isLocked whether the commit will lock a key. Its prewrite then notices a change by itself */
  constructor(
    private readonly isLocked: (key: Uint8Array) => boolean,
    private readonly bytesMax = BYTES_MAX,
  ) {}

  get isEmpty(): boolean {
    return this.reads.size === 0;
  }

  add(version: bigint, { start, end }: BoundedRange): void {
    if (compareBytes(start, end) >= 0) return;
    const reads: Reads = this.reads.get(version) ?? { ranges: [], bytes: 0, lockedKeys: new Map() };
    this.reads.set(version, reads);
    reads.ranges.push({ start: copyBytes(start), end: copyBytes(end) });
    reads.bytes += rangeBytes({ start, end });
    if (reads.bytes <= this.bytesMax) return;
    for (const range of reads.ranges) if (this.isLockedKey(range)) reads.lockedKeys.set(keyId(range.start), range);
    reads.ranges = widen(this.merge(reads.ranges), Math.ceil(reads.ranges.length / 2));
    reads.bytes = reads.ranges.reduce((bytes, range) => bytes + rangeBytes(range), 0);
  }

  /** Call it when the transaction has all of its writes. Afterwards, `isEmpty` tells whether `validate` is needed. */
  finish(): void {
    for (const [version, reads] of this.reads) {
      reads.ranges = this.merge([...reads.ranges, ...reads.lockedKeys.values()]);
      if (reads.ranges.length === 0) this.reads.delete(version);
    }
  }

  /**
   * @param snapshotAt must return a key with a lock of this transaction as the same entry at every timestamp
   * @throws Aborted if a range has changed; Unavailable
   */
  async validate(commitVersion: bigint, snapshotAt: (version: bigint) => SnapshotReads): Promise<void> {
    const atCommit = snapshotAt(commitVersion);
    const checks = [...this.reads].flatMap(([version, { ranges }]) => {
      const atRead = snapshotAt(version);
      return ranges.map((range) => () => checkUnchanged(range, atRead, atCommit));
    });
    for (let i = 0; i < checks.length; i += RANGES_AT_ONCE)
      await Promise.all(checks.slice(i, i + RANGES_AT_ONCE).map((check) => check()));
  }

  private isLockedKey(range: BoundedRange): boolean {
    return isOneKey(range) && this.isLocked(range.start);
  }

  /** Sorts the ranges, joins those that touch, and drops the single keys that the commit locks. */
  private merge(ranges: readonly BoundedRange[]): BoundedRange[] {
    const sorted = ranges
      .filter((range) => !this.isLockedKey(range))
      .sort((left, right) => compareBytes(left.start, right.start));
    const merged: BoundedRange[] = [];
    for (const range of sorted) {
      const last = merged.at(-1);
      if (last === undefined || compareBytes(last.end, range.start) < 0) merged.push(range);
      else if (compareBytes(last.end, range.end) < 0) merged[merged.length - 1] = { start: last.start, end: range.end };
    }
    return merged;
  }
}

function rangeBytes({ start, end }: BoundedRange): number {
  return RANGE_BYTES + start.length + end.length;
}

/**
 * Closes gaps between sorted ranges until only `count` ranges are left. A wider range is safe, because it can only add
 * conflicts. The gaps with the shortest common prefix stay, because they separate unrelated keys, such as two tables.
 */
function widen(ranges: BoundedRange[], count: number): BoundedRange[] {
  if (ranges.length <= count) return ranges;
  const gaps = ranges.slice(1).map(({ start }, i) => ({ next: i + 1, shared: commonPrefix(ranges[i]!.end, start) }));
  const kept = gaps.sort((left, right) => left.shared - right.shared).slice(0, count - 1);
  const firsts = [0, ...kept.map(({ next }) => next).sort((left, right) => left - right)];
  return firsts.map((first, i) => ({
    start: ranges[first]!.start,
    end: ranges[(firsts[i + 1] ?? ranges.length) - 1]!.end,
  }));
}

function isOneKey({ start, end }: BoundedRange): boolean {
  return equalBytes(end, nextUserKey(start));
}

function commonPrefix(left: Uint8Array, right: Uint8Array): number {
  const difference = left.findIndex((byte, i) => byte !== right[i]);
  return difference < 0 ? left.length : difference;
}

async function checkUnchanged(range: BoundedRange, atRead: SnapshotReads, atCommit: SnapshotReads): Promise<void> {
  const [before, now] = [entriesIn(atRead, range), entriesIn(atCommit, range)];
  for (;;) {
    const [old, current] = await Promise.all([before.next(), now.next()]);
    if (old.done === true && current.done === true) return;
    if (old.done !== true && current.done !== true && isSameEntry(old.value, current.value)) continue;
    throw new Aborted(
      'another transaction has written into a range that this one has read with a lock, or in a writing statement',
    );
  }
}

function isSameEntry(left: KeyValue, right: KeyValue): boolean {
  return equalBytes(left.key, right.key) && equalBytes(left.value, right.value);
}

async function* entriesIn(reads: SnapshotReads, { start, end }: BoundedRange): AsyncGenerator<KeyValue> {
  // A get costs a store much less than a scan.
  if (isOneKey({ start, end })) {
    const { value, notFound } = await reads.get(start);
    if (!notFound) yield { key: start, value };
    return;
  }
  for (let next: Uint8Array | undefined = start; next !== undefined && compareBytes(next, end) < 0;) {
    const { entries, after } = await reads.scan({ start: next, end }, Infinity);
    yield* entries.filter(({ key }) => compareBytes(key, end) < 0);
    next = after;
  }
}
