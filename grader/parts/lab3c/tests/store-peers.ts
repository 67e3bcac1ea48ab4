import type { ClusterInfo } from '#kit/scheduler/cluster-info';
import type { RegionInfo } from '#kit/scheduler/region-info';

export interface StorePeer {
  readonly id: number;
  readonly info: RegionInfo;
}

/** The peers of the known regions by their stores. It includes the stores that have only counters. */
export function peersByStore({ regions, counters }: ClusterInfo): ReadonlyMap<number, readonly StorePeer[]> {
  const stores = new Map<number, StorePeer[]>();
  for (const info of regions.all())
    for (const { id, storeId } of info.region.peers) {
      if (!stores.has(storeId)) stores.set(storeId, []);
      stores.get(storeId)!.push({ id, info });
    }
  for (const storeId of counters.keys()) if (!stores.has(storeId)) stores.set(storeId, []);
  return stores;
}
