import type { WriteBatch } from '#kit/engine';
import type { StorageReader } from '#kit/storage';

import type { Change } from './change';

/** The services that a store provides to the change feed of one region (part lab6c). */
export interface RegionFeedHost {
  /**
   * Allocates a timestamp of the cluster. It is greater than every timestamp that was allocated before the call.
   * @throws Unavailable
   */
  timestamp(): Promise<bigint>;

  /**
   * Reads the region in the same way as `kvGet` does: the reader sees every write that was acknowledged before the
   * call. The call first waits for any prewrites that are currently choosing a commit timestamp.
   *
   * Rejects if this store does not lead the region, or if the region has changed. Do not catch this error: it ends the
   * feed.
   */
  read(): Promise<RegionRead>;
}

export interface RegionRead {
  /** A snapshot of the region's data, limited to the keys that the feed covers. The feed must close it. */
  readonly reader: StorageReader;
  /**
   * The write batches that the region has applied since the previous call of `read`, in order. Empty in the first call.
   * `reader` sees the effects of all these batches. It may also see some later batches, which the next call returns.
   */
  readonly applied: readonly WriteBatch[];
}

export interface RegionFeedOptions {
  /** The feed delivers the changes whose commit timestamps are greater than this one. */
  readonly from: bigint;
  /** Whether the feed leaves out changes that were copied from another cluster: those whose record has an `origin`. */
  readonly skipsCopies: boolean;
}

/** The result of one poll of a region's feed. */
export interface RegionChanges {
  /** The new changes, in any order. */
  readonly changes: readonly Change[];
  /** All changes with commit timestamps up to this one were returned, in this call or before. */
  readonly resolved: bigint;
}
