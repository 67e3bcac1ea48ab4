import { EMPTY_BYTES } from '#kit/bytes';
import type { KeyRange } from '#kit/engine';
import { intersection, overlaps } from '#kit/store/key-range';
import { versionOf } from '#kit/store/region';
import { rangeOf } from '#kit/store/snapshot-data';

import { isNewer, type RegionCopy } from './region-copies';

/** A key range, and the copy of a region from which it is recovered. */
export interface Piece {
  readonly range: KeyRange;
  readonly copy: RegionCopy;
  /** Whether a majority of the region's replicas survived. If so, no acknowledged write is missing. */
  readonly isWhole: boolean;
}

export interface Choice {
  readonly pieces: readonly Piece[];
  /** The key ranges of which no copy survived. */
  readonly lost: readonly KeyRange[];
}

/**
 * Chooses the copy from which each key is recovered. For each region, the copy with the most up-to-date log wins. If
 * regions overlap, because one was split off the other, the higher version wins.
 */
export function chooseCopies(copies: readonly RegionCopy[]): Choice {
  const best = new Map<number, RegionCopy>();
  for (const copy of copies) {
    const other = best.get(copy.region.id);
    if (other === undefined || isNewer(copy, other)) best.set(copy.region.id, copy);
  }
  const newestFirst = [...best.values()].sort((left, right) => versionOf(right.region) - versionOf(left.region));
  const pieces: Piece[] = [];
  let lost: KeyRange[] = [{}];
  for (const copy of newestFirst) {
    const range = rangeOf(copy.region);
    const isWhole = hasMajority(copy, copies);
    for (const open of lost.filter((candidate) => overlaps(candidate, range)))
      pieces.push({ range: intersection(open, range), copy, isWhole });
    lost = lost.flatMap((open) => (overlaps(open, range) ? without(open, range) : [open]));
  }
  return { pieces, lost };
}

function hasMajority({ region }: RegionCopy, copies: readonly RegionCopy[]): boolean {
  const stores = new Set(
    copies.filter((copy) => copy.region.id === region.id && copy.lastIndex > 0).map(({ storeId }) => storeId),
  );
  return region.peers.filter(({ storeId }) => stores.has(storeId)).length * 2 > region.peers.length;
}

/** Subtracts the second range from `open`, which it overlaps. Returns the remaining parts. */
function without(open: KeyRange, { start, end }: KeyRange): KeyRange[] {
  const before = intersection(open, { end: start ?? EMPTY_BYTES });
  const after = end === undefined ? undefined : intersection(open, { start: end });
  return [before, after].filter((rest) => rest !== undefined).filter((rest) => overlaps(rest, rest));
}
