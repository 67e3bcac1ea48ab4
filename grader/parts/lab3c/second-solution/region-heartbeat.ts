// Accepts or refuses the heartbeat of a region, and keeps the counters of the stores.
import { type ClusterInfo, countersOf } from '#kit/scheduler/cluster-info';
import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
import { confVerOf, versionOf } from '#kit/store/region';

export function handleRegionHeartbeat(cluster: ClusterInfo, info: RegionInfo): boolean {
  if (cluster.regions.replacedBy(info.region).some((known) => isNewer(known, info))) return false;
  count(cluster, info, 1);
  for (const replaced of cluster.regions.put(info)) count(cluster, replaced, -1);
  return true;
}

function isNewer({ region, term }: RegionInfo, than: RegionInfo): boolean {
  if (region.id === than.region.id && term > than.term) return true;
  return versionOf(region) > versionOf(than.region) || confVerOf(region) > confVerOf(than.region);
}

function count(cluster: ClusterInfo, info: RegionInfo, sign: 1 | -1): void {
  for (const { id, storeId } of info.region.peers) {
    const old = countersOf(cluster, storeId);
    const counters = {
      regionCount: old.regionCount + sign,
      leaderCount: old.leaderCount + (id === info.leader.id ? sign : 0),
      pendingCount: old.pendingCount + (isPending(info, id) ? sign : 0),
      regionSize: old.regionSize + sign * info.approximateSize,
    };
    // Choice: a store without peers "has zeros, or is missing in the map". It is missing, and counters are replaced,
    // not modified.
    if (counters.regionCount === 0) cluster.counters.delete(storeId);
    else cluster.counters.set(storeId, counters);
  }
}
