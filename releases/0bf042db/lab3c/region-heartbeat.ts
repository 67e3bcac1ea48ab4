/**
 * Part 3c: region heartbeats. Each region's leader sends them, and they are the scheduler's only news of regions.
 *
 * Heartbeats can be lost, repeated, and delayed. So an old one can arrive after a newer one, and a leader that
 * has been replaced can still send some. The epoch and the term tell which of two heartbeats is older; the time of
 * arrival does not.
 */
import { type ClusterInfo, NO_COUNTERS, type StoreCounters } from '#kit/scheduler/cluster-info';
import { type RegionInfo, isPending } from '#kit/scheduler/region-info';

/**
 * Handles a heartbeat. It is refused, and changes nothing, in two cases:
 *
 * - A known region that has the same id, or that overlaps this one, has a higher version or a higher confVer.
 * - The known region with the same id has a higher term.
 *
 * Any other heartbeat, even a repeated one, replaces the region with the same id and every region that it overlaps.
 * Afterwards each store's counters are the sums over the regions in the tree. `NO_COUNTERS` from
 * `#kit/scheduler/cluster-info` has the counters of a store without peers, and `isPending` from
 * `#kit/scheduler/region-info` tells whether a peer is pending. Do not modify `info`.
 *
 * @param info the heartbeat. The caller has checked that the region has an epoch, and that the leader and the pending
 *   peers are among its peers
 * @returns whether the heartbeat was accepted
 *
 * @hint
 * `cluster.regions.replacedBy` returns the regions to compare with. Compare both numbers of the epoch with each of
 * them, and the term only if the id is the same. `cluster.regions.put` returns the regions that it removed: subtract
 * each from the counters of its own stores, and then add the new region.
 */
export function handleRegionHeartbeat(cluster: ClusterInfo, info: RegionInfo): boolean {
  const known = cluster.regions.replacedBy(info.region);
  if (known.some((other) => isOlder(info, other))) return false;
  for (const removed of cluster.regions.put(info)) count(cluster, removed, -1);
  count(cluster, info, +1);
  return true;
}

function isOlder(info: RegionInfo, known: RegionInfo): boolean {
  const epoch = info.region.regionEpoch!;
  const knownEpoch = known.region.regionEpoch!;
  const isDeposed = info.region.id === known.region.id && info.term < known.term;
  return epoch.version < knownEpoch.version || epoch.confVer < knownEpoch.confVer || isDeposed;
}

/** @param sign +1 to add the region to the counters of its stores, -1 to remove it */
function count(cluster: ClusterInfo, info: RegionInfo, sign: 1 | -1): void {
  for (const { id, storeId } of info.region.peers) {
    const counters = mutableCounters(cluster, storeId);
    counters.regionCount += sign;
    counters.regionSize += sign * info.approximateSize;
    if (id === info.leader.id) counters.leaderCount += sign;
    if (isPending(info, id)) counters.pendingCount += sign;
  }
}

function mutableCounters({ counters }: ClusterInfo, storeId: number): StoreCounters {
  const found = counters.get(storeId) ?? { ...NO_COUNTERS };
  counters.set(storeId, found);
  return found;
}
