import type { MemTree } from '#kit/engines/mem-tree';
import { check } from '#harness/checkers/check';
import type { SimulatedDisk } from '#harness/simulation/disk/disk';

import type { RegionStates } from './disk-change';
import { DurableDisk } from './durable-disk';
import type { RegionAt } from './region-history';
import type { CommittedRegionMap } from './region-map';

/** Computes what a store's disk must contain, from the committed entries and the applied indexes on that disk. */
export class ExpectedStates {
  private readonly logs = new Map<number, DurableDisk>();

  constructor(
    private readonly disk: SimulatedDisk,
    readonly map: CommittedRegionMap,
  ) {}

  log(regionId: number): DurableDisk {
    let log = this.logs.get(regionId);
    if (log === undefined) this.logs.set(regionId, (log = new DurableDisk(this.disk, regionId)));
    return log;
  }

  statesIn(tree: MemTree, regionId: number): RegionStates {
    return this.log(regionId).statesOf(tree);
  }

  /**
   * The expected state of a region at the applied index on disk.
   * @param who names the store in messages
   * @throws RunFailed
   */
  at(regionId: number, { applyState }: RegionStates, who: string): RegionAt {
    const { appliedIndex } = applyState;
    const state = this.map.history(regionId)?.at(appliedIndex);
    check(
      state !== undefined,
      'applied state',
      () =>
        `${who}: ${this.indexName(regionId)} is ${appliedIndex}. ` +
        `Expected an index that is committed, found that entry ${appliedIndex} is not.`,
      () => ({ unsafe: appliedIndex > (this.map.history(regionId)?.last ?? Infinity) }),
    );
    return state;
  }

  indexName(regionId: number): string {
    return this.map.changesRegions ? `the applied index of region ${regionId} on disk` : 'the applied index on disk';
  }
}
