/** Chooses the copy from which each key is recovered. */
import { compareBytes, EMPTY_BYTES, equalBytes } from '#kit/bytes';
import type { KeyRange } from '#kit/engine';
import { intersection, overlaps } from '#kit/store/key-range';
import { versionOf } from '#kit/store/region';
import { rangeOf } from '#kit/store/snapshot-data';
import { describeRegion } from '#server/store-process/store-inspection';
import { hasMajority } from '#server/supervisor/machine-warnings';

import type { RegionCopy } from './region-copies';

/** A key range, and the copy of a region from which it is recovered. */
export interface Piece {
  readonly range: KeyRange;
  readonly copy: RegionCopy;
}

/** Both lists of ranges are in key order, and neighbours are merged. */
export interface Choice {
  readonly pieces: readonly Piece[];
  /** The key ranges of which no copy survived. */
  readonly lost: readonly KeyRange[];
  /** The key ranges whose last writes may be missing, because too few replicas of their regions survived. */
  readonly incomplete: readonly KeyRange[];
}

/**
 * Each copy offers the keys that it has on its disk, and each key comes from the best copy that offers it.
 *
 * So a split that is only in a log creates no region here. If that log wins, both halves come from it. If it loses, the
 * split may never have been committed, and must not decide anything.
 */
export function chooseCopies(copies: readonly RegionCopy[]): Choice {
  const pieces: Piece[] = [];
  const incomplete: KeyRange[] = [];
  let open: KeyRange[] = [{}];
  for (const ofRegion of childrenFirst(copies)) {
    const ranked = bestFirst(ofRegion);
    const complete = completeRange(ranked);
    for (const copy of complete === undefined ? withMostCommandsFirst(ranked) : ranked) {
      const offered = rangeOf(copy.region);
      for (const range of open.filter((one) => overlaps(one, offered)).map((one) => intersection(one, offered))) {
        pieces.push({ range, copy });
        incomplete.push(...(complete === undefined ? [range] : without(range, complete)));
      }
      open = open.flatMap((range) => without(range, offered));
    }
  }
  return { pieces, lost: open, incomplete: merged(incomplete) };
}

/**
 * Groups the copies by region. A region that was split off has all writes that its parent ever had for its keys, so it
 * comes first. A copy of the parent that still has these keys has a lower version than any copy of the child.
 */
function childrenFirst(copies: readonly RegionCopy[]): RegionCopy[][] {
  const byRegion = new Map<number, RegionCopy[]>();
  for (const copy of copies) byRegion.set(copy.region.id, [...(byRegion.get(copy.region.id) ?? []), copy]);
  const minVersion = (group: readonly RegionCopy[]): number =>
    Math.min(...group.map(({ region }) => versionOf(region)));
  return [...byRegion.values()].sort((left, right) => minVersion(right) - minVersion(left));
}

/**
 * Sorts the copies of one region by their logs, with Raft's election rule. Without a majority, that rule alone can
 * prefer a log that lacks a committed entry (Figure 8 of the Raft paper). So the logs that have the last entry which is
 * known to be committed come first.
 */
function bestFirst(copies: readonly RegionCopy[]): RegionCopy[] {
  if (copies.length === 0) return [];
  const furthest = copies.reduce((best, copy) => (commitIndex(copy) > commitIndex(best) ? copy : best));
  const index = commitIndex(furthest);
  const having = copies.filter((copy) => termAt(copy, index) === termAt(furthest, index));
  having.sort(
    ({ raftState: left }, { raftState: right }) => right.lastTerm - left.lastTerm || right.lastIndex - left.lastIndex,
  );
  return [...having, ...bestFirst(copies.filter((copy) => !having.includes(copy)))];
}

/**
 * Without a majority, nobody knows which of two conflicting logs was committed. But the best log may owe its rank to
 * the empty entries of new leaders. Then another log with all its commands can replace it without a loss.
 */
function withMostCommandsFirst(ranked: readonly RegionCopy[]): RegionCopy[] {
  const lastCommand = (copy: RegionCopy): number =>
    Math.max(commitIndex(copy), copy.storage.entries().findLast(({ data }) => data.length > 0)?.index ?? 0);
  const first = ranked.reduce((best, copy) => {
    const index = lastCommand(best);
    return lastCommand(copy) > index && termAt(copy, index) === termAt(best, index) ? copy : best;
  });
  return [first, ...ranked.filter((copy) => copy !== first)];
}

function commitIndex({ raftState, applyState }: RegionCopy): number {
  return Math.max(raftState.hardState.commit, applyState.appliedIndex);
}

function termAt({ storage }: RegionCopy, index: number): number | undefined {
  const truncated = storage.truncated();
  return index === truncated.index ? truncated.term : storage.entries()[index - truncated.index - 1]?.term;
}

/**
 * The keys for which the best copy certainly has every acknowledged write; `undefined` if there are none. The next
 * entry after its log would have needed a majority of the voters that the log ends with. If most of them survived, one
 * of them would have that entry. The keys that the log has split off have another log, so they do not count.
 * An older copy of a folder is no survivor, because it may have forgotten that entry.
 */
function completeRange(ranked: readonly RegionCopy[]): KeyRange | undefined {
  const { afterLog } = ranked[0]!;
  const { stores, learners = [], joint = null } = describeRegion(afterLog);
  const survivors = ranked.filter(({ isOld }) => isOld !== true).map(({ storeId }) => storeId);
  return hasMajority({ stores, learners, joint }, survivors) ? rangeOf(afterLog) : undefined;
}

/** The parts of `range` that are outside of `other`, in key order. */
function without(range: KeyRange, other: KeyRange): KeyRange[] {
  if (!overlaps(range, other)) return [range];
  const before = intersection(range, { end: other.start ?? EMPTY_BYTES });
  const after = other.end === undefined ? [] : [intersection(range, { start: other.end })];
  return [before, ...after].filter((rest) => overlaps(rest, rest));
}

/** @param ranges they must not overlap */
function merged(ranges: readonly KeyRange[]): KeyRange[] {
  const startOf = ({ start = EMPTY_BYTES }: KeyRange): Uint8Array => start;
  const result: KeyRange[] = [];
  for (const range of ranges.toSorted((left, right) => compareBytes(startOf(left), startOf(right)))) {
    const last = result.at(-1);
    if (last === undefined || !equalBytes(last.end!, startOf(range))) result.push(range);
    else result[result.length - 1] = intersection({ start: last.start }, { end: range.end });
  }
  return result;
}
