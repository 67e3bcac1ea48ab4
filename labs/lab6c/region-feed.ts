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
 *
 * `decodeVersionKey` and `versionKey` are in `#kit/mvcc/keys`, `decodeWrite`
 * and `WriteKind` in `#kit/mvcc/write`, and `decodeLock` in `#kit/mvcc/lock`.
 */
export class RegionFeed {
  constructor(host: RegionFeedHost, options: RegionFeedOptions) {
    throw new NotImplemented('lab6c: RegionFeed.constructor');
  }

  /**
   * Returns the changes since the previous call, and the region's resolved
   * timestamp. That is a promise: all changes with commit timestamps up to it
   * have been returned, so later calls return no new ones. It never decreases.
   * It must be as late as it safely can be, because the whole feed waits for
   * its slowest region.
   *
   * The same change may be returned again; the host drops the second one. The
   * calls do not overlap.
   *
   * @throws the errors of the host and its readers. The feed is not called
   *   again after an error
   */
  async next(): Promise<RegionChanges> {
    throw new NotImplemented('lab6c: RegionFeed.next');
  }
}
