import type { WriteBatch } from '#kit/engine';
import type { StorageReader } from '#kit/storage';

import type { Change } from './change';

/** What a store gives to the feed of one region (part lab6c). */
export interface RegionFeedHost {
  /**
   * Allocates a timestamp of the cluster. It is greater than every timestamp that was allocated before the call.
   * @throws Unavailable
   */
  timestamp(): Promise<bigint>;

  /**
   * Reads the region in the same way as `kvGet` does: the reader sees every write that was acknowledged before the
   * call. The call waits for prewrites that are choosing a commit timestamp at the moment.
   *
   * It rejects if this store does not lead the region, or if the region has changed. Then the feed is over: let the
   * error pass.
   */
  read(): Promise<RegionRead>;
}

export interface RegionRead {
  /** The data of the region, as far as the feed is about them. The feed closes it. */
  readonly reader: StorageReader;
  /**
   * The batches that the region has applied since the previous call, in their order. The reader sees all of them, and
   * it can already see the first of those that come with the next call. Empty in the first call.
   */
  readonly applied: readonly WriteBatch[];
}

export interface RegionFeedOptions {
  /** The feed has the changes with commit timestamps above this one. */
  readonly from: bigint;
  /** Whether the feed leaves out changes that were copied from another cluster: those whose record has an `origin`. */
  readonly skipsCopies: boolean;
}

/** What the feed of a region has found. */
export interface RegionChanges {
  /** In any order. */
  readonly changes: readonly Change[];
  /** All changes with commit timestamps up to this one were returned, in this call or before. */
  readonly resolved: bigint;
}
