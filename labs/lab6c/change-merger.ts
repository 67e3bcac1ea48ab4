// Part lab6c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6c`. `npx typekv docs lab6c` opens the lesson.
/** Part 6c: the changes of all regions in one order. */

import type { ResolvedChanges } from '#kit/changes/change';
import type { RegionChanges } from '#kit/changes/region-feed-host';
import type { KeyRange } from '#kit/engine';
import { NotImplemented } from '#kit/errors';

/**
 * Merges the changes of regions into one feed of whole transactions. It does
 * not know regions, only key ranges: regions are split while the feed runs, and
 * then the halves continue where the whole region was.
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
   * The timestamp up to which all changes of the keys in `range` were added:
   * the next request for this range continues there.
   */
  resolvedIn(range: KeyRange): bigint {
    throw new NotImplemented('lab6c: ChangeMerger.resolvedIn');
  }

  /**
   * Adds the answer to a request for `range`. It has all changes of this range
   * with commit timestamps above `resolvedIn(range)`, as it was when the
   * request was sent, up to `found.resolved`, and no later ones. Some of them
   * may have been added since then, by answers for other ranges: these are
   * dropped.
   */
  add(range: KeyRange, found: RegionChanges): void {
    throw new NotImplemented('lab6c: ChangeMerger.add');
  }

  /**
   * Takes the transactions that are complete: those with commit timestamps up
   * to the resolved timestamp of all ranges. Each transaction is taken once,
   * with all its changes, and in the order of the commit timestamps.
   */
  take(): ResolvedChanges {
    throw new NotImplemented('lab6c: ChangeMerger.take');
  }
}
