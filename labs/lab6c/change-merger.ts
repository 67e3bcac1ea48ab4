// Part lab6c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6c`. `npx typekv docs lab6c` opens the lesson.
/** Part 6c: the changes of all regions in one order. */

import type { ResolvedChanges } from '#kit/changes/change';
import type { RegionChanges } from '#kit/changes/region-feed-host';
import type { KeyRange } from '#kit/engine';
import { NotImplemented } from '#kit/errors';

/**
 * Merges the changes of regions into one feed of whole transactions. It knows
 * key ranges instead of regions, because regions are split while the feed runs,
 * and then both halves continue where the whole region was.
 * `#kit/store/key-range` has helpers for ranges.
 */
export class ChangeMerger {
  /**
   * @param range the user keys of the feed
   * @param from the feed has the changes with commit timestamps above this one
   */
  constructor(range: KeyRange, from: bigint) {
    throw new NotImplemented('lab6c: ChangeMerger.constructor');
  }

  /**
   * Returns the timestamp up to which all changes of the keys in `range` have
   * been added. The next request for this range continues there.
   */
  resolvedIn(range: KeyRange): bigint {
    throw new NotImplemented('lab6c: ChangeMerger.resolvedIn');
  }

  /**
   * Adds the answer to a request for `range`. The request began at the
   * timestamp that `resolvedIn(range)` returned when it was sent. The answer
   * has all changes of the range after that timestamp, up to `found.resolved`,
   * and no later ones. Answers for overlapping ranges may have added some of
   * these changes meanwhile, and those are dropped.
   */
  add(range: KeyRange, found: RegionChanges): void {
    throw new NotImplemented('lab6c: ChangeMerger.add');
  }

  /**
   * Removes and returns the transactions that are complete: those whose commit
   * timestamps every range has reached. Each transaction is taken once, with
   * all its changes, and in the order of the commit timestamps.
   */
  take(): ResolvedChanges {
    throw new NotImplemented('lab6c: ChangeMerger.take');
  }
}
