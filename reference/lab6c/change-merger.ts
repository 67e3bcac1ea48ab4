/** Part 6c: the changes of all regions in one order. */
import { EMPTY_BYTES, compareBytes } from '#kit/bytes';
import type { Change, ChangedTransaction, ResolvedChanges } from '#kit/changes/change';
import type { RegionChanges } from '#kit/changes/region-feed-host';
import type { KeyRange } from '#kit/engine';
import { contains, intersection, overlaps } from '#kit/store/key-range';

/** Keys whose changes are known up to the same timestamp. */
interface Span {
  readonly range: KeyRange;
  readonly resolved: bigint;
}

/**
 * Merges the changes of regions into one feed of whole transactions. It knows key ranges instead of
 * regions, because regions are split while the feed runs, and then both halves continue where the
 * whole region was. `#kit/store/key-range` has helpers for ranges.
 */
export class ChangeMerger {
  /** Without gaps and overlaps, in ascending order. */
  private spans: readonly Span[];
  /** The changes that were not taken yet. */
  private waiting: Change[];

  /**
   * @param range the user keys of the feed
   * @param from the feed has the changes with commit timestamps above this one
   */
  constructor(range: KeyRange, from: bigint) {
    this.spans = [{ range, resolved: from }];
    this.waiting = [];
  }

  /**
   * Returns the timestamp up to which all changes of the keys in `range` have been added. The next
   * request for this range continues there.
   */
  resolvedIn(range: KeyRange): bigint {
    return minResolved(this.spans.filter((span) => overlaps(span.range, range)));
  }

  /**
   * Adds the answer to a request for `range`. The request began at the timestamp that
   * `resolvedIn(range)` returned when it was sent. The answer has all changes of the range after
   * that timestamp, up to `found.resolved`, and no later ones. Answers for overlapping ranges may
   * have added some of these changes meanwhile, and those are dropped.
   *
   * @hint
   * Keep a list of ranges without gaps, each with its resolved timestamp. First drop the changes
   * that are not after the timestamp of their key. Then cut the ranges at the ends of `range`, and
   * advance the parts inside.
   */
  add(range: KeyRange, found: RegionChanges): void {
    for (const change of found.changes) {
      const span = this.spans.find((candidate) => contains(candidate.range, change.key));
      if (span !== undefined && change.commitTimestamp > span.resolved) this.waiting.push(change);
    }
    this.spans = joined(this.spans.flatMap((span) => advanced(span, range, found.resolved)));
  }

  /**
   * Removes and returns the transactions that are complete: those whose commit timestamps every
   * range has reached. Each transaction is taken once, with all its changes, and in the order of
   * the commit timestamps.
   */
  take(): ResolvedChanges {
    const resolved = minResolved(this.spans);
    const complete = this.waiting.filter(({ commitTimestamp }) => commitTimestamp <= resolved);
    this.waiting = this.waiting.filter(({ commitTimestamp }) => commitTimestamp > resolved);
    return { transactions: transactionsOf(complete), resolved };
  }
}

function minResolved(spans: readonly Span[]): bigint {
  return spans
    .map(({ resolved }) => resolved)
    .reduce((min, resolved) => (resolved < min ? resolved : min));
}

/** The parts of the span before, in and after `range`. */
function advanced(span: Span, range: KeyRange, resolved: bigint): Span[] {
  if (resolved <= span.resolved || !overlaps(span.range, range)) return [span];
  const before = range.start && {
    range: intersection(span.range, { end: range.start }),
    resolved: span.resolved,
  };
  const after = range.end && {
    range: intersection(span.range, { start: range.end }),
    resolved: span.resolved,
  };
  const parts = [before, { range: intersection(span.range, range), resolved }, after];
  return parts.filter((part) => part !== undefined).filter((part) => !isEmpty(part.range));
}

function isEmpty({ start = EMPTY_BYTES, end }: KeyRange): boolean {
  return end !== undefined && compareBytes(start, end) >= 0;
}

/** Joins neighbors with the same timestamp, so that the spans do not become more and more. */
function joined(spans: readonly Span[]): Span[] {
  const result: Span[] = [];
  for (const span of spans) {
    const last = result.at(-1);
    if (last?.resolved !== span.resolved) {
      result.push(span);
    } else {
      result[result.length - 1] = {
        range: { ...span.range, start: last.range.start ?? EMPTY_BYTES },
        resolved: span.resolved,
      };
    }
  }
  return result;
}

function transactionsOf(changes: readonly Change[]): ChangedTransaction[] {
  const transactions = new Map<string, Change[]>();
  for (const change of [...changes].sort(compareChanges)) {
    const name = `${change.commitTimestamp} ${change.startTimestamp}`;
    const own = transactions.get(name);
    if (own === undefined) transactions.set(name, [change]);
    else own.push(change);
  }
  return [...transactions.values()].map((own) => {
    const { startTimestamp, commitTimestamp } = own[0]!;
    return { startTimestamp, commitTimestamp, changes: own };
  });
}

function compareChanges(left: Change, right: Change): number {
  const difference =
    left.commitTimestamp - right.commitTimestamp || left.startTimestamp - right.startTimestamp;
  return difference === 0n ? compareBytes(left.key, right.key) : difference < 0n ? -1 : 1;
}
