import { EMPTY_BYTES } from '#kit/bytes';
import type { Region } from '#kit/wire/meta';

/** The id of the region that has the scheduler's state. It is in no range of keys that clients know. */
export const GROUP_REGION_ID = 2;

/**
 * Ids of regions and peers from here on are allocated by the scheduler. The ones below belong to the regions with which
 * a cluster starts; a peer there has the id of its store.
 */
export const FIRST_ALLOCATED_ID = 1_000;

/** The most stores that replicate the scheduler: it survives the death of two. */
const GROUP_SIZE_MAX = 5;

/**
 * How many of a cluster's stores replicate the scheduler. An even number survives no more deaths than one less, except
 * that of two stores each has a copy.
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
