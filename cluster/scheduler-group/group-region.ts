import { EMPTY_BYTES } from '#kit/bytes';
import type { Region } from '#kit/wire/meta';

/** The id of the region that stores the scheduler's state. This region is separate from the key space of clients. */
export const GROUP_REGION_ID = 2;

/**
 * The first id that the scheduler allocates for regions and peers. Smaller ids are reserved for the initial regions of
 * a cluster, whose peers have the ids of their stores.
 */
export const FIRST_ALLOCATED_ID = 1_000;

/** The maximum number of replicas of the scheduler. Five replicas tolerate two failures. */
const GROUP_SIZE_MAX = 5;

/**
 * The number of scheduler replicas for a cluster with this many stores. It is odd, because one more replica would not
 * tolerate more failures. The exception is a cluster of two stores, where both keep a copy.
 */
export function groupSize(stores: number): number {
  if (stores <= 2) return stores;
  return Math.min(GROUP_SIZE_MAX, stores % 2 === 0 ? stores - 1 : stores);
}

/** The region with which a group starts. @param stores the ids of its first members */
export function groupRegion(stores: readonly number[]): Region {
  const peers = stores.map((storeId) => ({ id: storeId, storeId }));
  return {
    id: GROUP_REGION_ID,
    startKey: EMPTY_BYTES,
    endKey: EMPTY_BYTES,
    regionEpoch: { confVer: 1, version: 1 },
    peers,
  };
}
