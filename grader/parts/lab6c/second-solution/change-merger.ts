// Merges the changes of key ranges into one sequence of whole transactions.
import { EMPTY_BYTES, compareBytes } from '#kit/bytes';
import type { Change, ResolvedChanges } from '#kit/changes/change';
import type { RegionChanges } from '#kit/changes/region-feed-host';
import type { KeyRange } from '#kit/engine';
import { contains, intersection } from '#kit/store/key-range';

/** All changes of `range` up to `resolved` were added. */
interface Mark {
  readonly range: KeyRange;
  readonly resolved: bigint;
}

// Choice: the representation is free. Ranges are never cut: marks may overlap, and the latest one over a key counts.
export class ChangeMerger {
  readonly #range: KeyRange;
  readonly #from: bigint;
  #marks: Mark[] = [];
  #waiting: Change[] = [];

  constructor(range: KeyRange, from: bigint) {
    this.#range = range;
    this.#from = from;
  }

  resolvedIn(range: KeyRange): bigint {
    const asked = intersection(range, this.#range);
    // From one key to the next, the timestamp can only fall where a mark ends.
    let slowest = this.#resolvedAt(asked.start ?? EMPTY_BYTES);
    for (const { end } of this.#marks.map((mark) => mark.range)) {
      const resolved = end && contains(asked, end) ? this.#resolvedAt(end) : slowest;
      if (resolved < slowest) slowest = resolved;
    }
    return slowest;
  }

  #resolvedAt(key: Uint8Array): bigint {
    return this.#marks.reduce(
      (latest, { range, resolved }) => (resolved > latest && contains(range, key) ? resolved : latest),
      this.#from,
    );
  }

  add(range: KeyRange, found: RegionChanges): void {
    const { changes, resolved } = found;
    for (const change of changes) if (change.commitTimestamp > this.#resolvedAt(change.key)) this.#waiting.push(change);
    if (resolved <= this.resolvedIn(range)) return;
    this.#marks = [
      ...this.#marks.filter((mark) => mark.resolved > resolved || !covers(range, mark.range)),
      { range, resolved },
    ];
  }

  take(): ResolvedChanges {
    const resolved = this.resolvedIn(this.#range);
    const complete = this.#waiting.filter(({ commitTimestamp }) => commitTimestamp <= resolved);
    this.#waiting = this.#waiting.filter(({ commitTimestamp }) => commitTimestamp > resolved);
    complete.sort(
      (left, right) => Number(left.commitTimestamp - right.commitTimestamp) || compareBytes(left.key, right.key),
    );
    const transactions: { startTimestamp: bigint; commitTimestamp: bigint; changes: Change[] }[] = [];
    for (const change of complete) {
      const { startTimestamp, commitTimestamp } = change;
      const last = transactions.at(-1);
      if (last?.commitTimestamp === commitTimestamp) last.changes.push(change);
      else transactions.push({ startTimestamp, commitTimestamp, changes: [change] });
    }
    return { transactions, resolved };
  }
}

function covers(outer: KeyRange, inner: KeyRange): boolean {
  const endsInside = !outer.end || (inner.end !== undefined && compareBytes(inner.end, outer.end) <= 0);
  return endsInside && compareBytes(outer.start ?? EMPTY_BYTES, inner.start ?? EMPTY_BYTES) <= 0;
}
