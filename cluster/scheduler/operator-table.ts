import { cover } from '#cluster/coverage';
import { assert } from '#kit/assert';
import type { RegionTree } from '#kit/scheduler/region-tree';
import type { RegionInfo } from '#kit/scheduler/region-info';
import { hasPeer } from '#kit/store/region';
import { OperatorStatus } from '#kit/wire/scheduler';

import { type Operator, isDone, isOvertaken } from './operator';
import { OperatorProgress } from './operator-progress';
import type { StoreTable } from './store-table';

/** The net change in size and in leaders that the operators in progress will make to a store. */
export interface Influence {
  /** The change of the store's size in bytes; negative if the store loses regions. */
  readonly size: number;
  readonly leaders: number;
}

/** The most recent operator of a region, and its status. */
export interface OperatorRecord {
  readonly operator: Operator;
  readonly status: OperatorStatus;
}

/**
 * The operators (planned changes of regions) in progress: at most one per region. They are lost when the scheduler
 * restarts; `resumeMove` then continues interrupted moves.
 */
export class OperatorTable {
  private readonly operators = new Map<number, Operator>();
  private readonly progress = new WeakMap<Operator, OperatorProgress>();
  /** For each region id: the id of the peer that the region's most recently abandoned operator tried to add. */
  private readonly givenUp = new Map<number, number>();
  /** The last operator that has ended, keyed by region id. */
  private readonly ended = new Map<number, OperatorRecord>();

  /** @param timeoutMs how long an operator may make no progress */
  constructor(
    private readonly timeoutMs: number,
    private readonly now: () => number,
  ) {}

  get(regionId: number): Operator | undefined {
    return this.operators.get(regionId);
  }

  /** The region's operator, or the one that has ended last. */
  recordOf(regionId: number): OperatorRecord | undefined {
    const operator = this.operators.get(regionId);
    return operator === undefined ? this.ended.get(regionId) : { operator, status: OperatorStatus.RUNNING };
  }

  private end(operator: Operator, status: OperatorStatus): void {
    this.operators.delete(operator.regionId);
    this.ended.set(operator.regionId, { operator, status });
  }

  add(operator: Operator): void {
    assert(!this.operators.has(operator.regionId), `region ${operator.regionId} already has an operator`);
    this.operators.set(operator.regionId, operator);
    this.progress.set(operator, new OperatorProgress(operator, this.timeoutMs, this.now()));
  }

  /**
   * Updates the region's operator with a heartbeat, and ends it if it is done or obsolete.
   * @returns the operator if it is still running
   */
  advance(info: RegionInfo): Operator | undefined {
    const operator = this.operators.get(info.region.id);
    if (operator === undefined) return undefined;
    const isFollowed = isDone(operator, info);
    if (!isFollowed && !isOvertaken(operator, info)) {
      this.progress.get(operator)!.update(info, this.now());
      return operator;
    }
    if (isFollowed && operator.add !== undefined && operator.remove !== undefined) cover('a move was completed');
    this.end(operator, isFollowed ? OperatorStatus.SUCCESS : OperatorStatus.CANCEL);
    return undefined;
  }

  /** Gives up the operators that make no progress, and those whose store can no longer take the peer or leader. */
  giveUp(stores: Pick<StoreTable, 'isUp' | 'mayLead'>): void {
    for (const operator of [...this.operators.values()]) {
      const { regionId, add, transferTo } = operator;
      const hasTarget = add ? stores.isUp(add.storeId) : transferTo === undefined || stores.mayLead(transferTo.storeId);
      const isLate = this.progress.get(operator)!.isLate(this.now());
      if (!isLate && hasTarget) continue;
      if (isLate) cover('an operator timed out');
      this.end(operator, isLate ? OperatorStatus.TIMEOUT : OperatorStatus.CANCEL);
      if (add !== undefined) this.givenUp.set(regionId, add.id);
    }
  }

  /** Whether the operator that has added this peer was given up. */
  wasGivenUp(regionId: number, peerId: number): boolean {
    return this.givenUp.get(regionId) === peerId;
  }

  /** The number of operators that balance the cluster. */
  get balanceCount(): number {
    return [...this.operators.values()].filter(({ purpose }) => purpose.startsWith('balance')).length;
  }

  /** The changes that the operators in progress will still make to the size and the number of leaders of a store. */
  influenceOn(storeId: number, regions: RegionTree): Influence {
    let size = 0;
    let leaders = 0;
    for (const { regionId, add, remove, transferTo, usesLearners } of this.operators.values()) {
      const info = regions.get(regionId);
      if (info === undefined) continue;
      if (add?.storeId === storeId && !hasPeer(info.region, add.id)) size += info.approximateSize;
      if (remove?.storeId === storeId && hasPeer(info.region, remove.id)) size -= info.approximateSize;
      const removesLeader = remove?.id === info.leader.id;
      // If the operator removes the leader, the added peer becomes the leader. But if that peer joins as a learner, one
      // of the existing voters becomes the leader, and we do not know which.
      const newLeader = transferTo ?? (removesLeader && usesLearners !== true ? add : undefined);
      if (newLeader?.storeId === storeId) leaders++;
      if ((newLeader !== undefined || (removesLeader && add !== undefined)) && info.leader.storeId === storeId)
        leaders--;
    }
    return { size, leaders };
  }
}
