import { RegionTree } from './region-tree';

/** The regions of the cluster as the scheduler knows them from their heartbeats. */
export class ClusterInfo {
  readonly regions = new RegionTree();
  /**
   * Keyed by store id. A store without peers may be missing. A store can have peers here before it has registered with
   * the scheduler.
   */
  readonly counters = new Map<number, StoreCounters>();
}

/** Sums over the peers that a store has in the known regions. */
export interface StoreCounters {
  /** The number of peers. */
  regionCount: number;
  /** The number of peers that lead their region. */
  leaderCount: number;
  /** The number of pending peers. */
  pendingCount: number;
  /** The sum of the approximate sizes of the peers' regions, in bytes. */
  regionSize: number;
}

/** Zero counters. All stores without peers share this object, so it is frozen: copy it before you change it. */
export const NO_COUNTERS: Readonly<StoreCounters> = Object.freeze({
  regionCount: 0,
  leaderCount: 0,
  pendingCount: 0,
  regionSize: 0,
});

/** The counters of a store; zeros if it has no peers. */
export function countersOf({ counters }: ClusterInfo, storeId: number): Readonly<StoreCounters> {
  return counters.get(storeId) ?? NO_COUNTERS;
}
