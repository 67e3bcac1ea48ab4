// Part lab6c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6c`. `npx typekv docs lab6c` opens the lesson.
/** Part 6c: the changes of one region, found on the store that leads it. */

import type {
  RegionChanges,
  RegionFeedHost,
  RegionFeedOptions,
} from '#kit/changes/region-feed-host';
import { NotImplemented } from '#kit/errors';

/**
 * Follows the changes that are committed in one region. The first call of
 * `next` scans the region for the changes since `options.from`. Later calls
 * read only what the region has applied since then.
 *
 * A change is a record of kind `Put` or `Delete` with a commit timestamp above
 * `options.from`. Its value is stored under the start timestamp.
 */
export class RegionFeed {
  constructor(host: RegionFeedHost, options: RegionFeedOptions) {
    throw new NotImplemented('lab6c: RegionFeed.constructor');
  }

  /**
   * The changes since the previous call, and the resolved timestamp of the
   * region: all changes with commit timestamps up to this one were returned, so
   * later calls return no others. It must be as late as it safely can be,
   * because the whole feed waits for its slowest region. And it never
   * decreases.
   *
   * The same change may be returned again; the host drops the second one. The
   * calls do not overlap.
   *
   * @throws what the host and its readers throw. Then the feed is over
   */
  async next(): Promise<RegionChanges> {
    throw new NotImplemented('lab6c: RegionFeed.next');
  }
}
