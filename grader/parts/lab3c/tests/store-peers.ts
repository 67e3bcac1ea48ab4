import type { ClusterInfo } from '#kit/scheduler/cluster-info';
import type { RegionInfo } from '#kit/scheduler/region-info';

export interface StorePeer {
  readonly id: number;
  readonly info: RegionInfo;
}

/** The peers of the known regions by their stores. It includes the stores that have only counters. */
export function peersByStore({ regions, counters }: ClusterInfo): ReadonlyMap<number, readonly StorePeer[]> {
  const peers = [...regions.all()].flatMap((info) => info.region.peers.map((peer) => ({ ...peer, info })));
  const stores = Map.groupBy(peers, ({ storeId }) => storeId);
  for (const storeId of counters.keys()) if (!stores.has(storeId)) stores.set(storeId, []);
  return stores;
}
