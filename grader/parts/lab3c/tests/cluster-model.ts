import { compareBytes } from '#kit/bytes';
import { NO_COUNTERS, type StoreCounters } from '#kit/scheduler/cluster-info';
import { type RegionInfo, isPending } from '#kit/scheduler/region-info';

/** A brute-force model of the scheduler's view of the cluster: a list of regions with linear search. */
export class ClusterModel {
  constructor(private infos: readonly RegionInfo[] = []) {}

  /** The known regions, sorted by start key. */
  get regions(): readonly RegionInfo[] {
    return this.infos;
  }

  /** @returns whether the heartbeat is accepted */
  report(info: RegionInfo): boolean {
    const replaced = this.infos.filter((known) => known.region.id === info.region.id || overlap(known, info));
    if (replaced.some((known) => isStale(info, known))) return false;
    const infos = [...this.infos.filter((known) => !replaced.includes(known)), info];
    this.infos = infos.sort((left, right) => compareBytes(left.region.startKey, right.region.startKey));
    return true;
  }
}

function isStale(info: RegionInfo, known: RegionInfo): boolean {
  if (info.region.regionEpoch!.version < known.region.regionEpoch!.version) return true;
  if (info.region.regionEpoch!.confVer < known.region.regionEpoch!.confVer) return true;
  return info.region.id === known.region.id && info.term < known.term;
}

function overlap(left: RegionInfo, right: RegionInfo): boolean {
  return startsBeforeEnd(left, right) && startsBeforeEnd(right, left);
}

function startsBeforeEnd(left: RegionInfo, { region: { endKey } }: RegionInfo): boolean {
  return endKey.length === 0 || compareBytes(left.region.startKey, endKey) < 0;
}

/** Recomputes the counters of each store from its regions. Stores without peers are omitted. */
export function recount(infos: readonly RegionInfo[]): Map<number, StoreCounters> {
  const sums = new Map<number, StoreCounters>();
  for (const info of infos)
    for (const { storeId, id: peerId } of info.region.peers) {
      const sum = sums.get(storeId) ?? { ...NO_COUNTERS };
      sums.set(storeId, sum);
      sum.regionCount++;
      sum.regionSize += info.approximateSize;
      if (info.leader.storeId === storeId) sum.leaderCount++;
      if (isPending(info, peerId)) sum.pendingCount++;
    }
  return sums;
}
