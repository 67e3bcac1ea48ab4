import { handleRegionHeartbeat } from '#labs/lab3c/region-heartbeat';
import { assert } from '#kit/assert';
import { bytesOf, concatBytes } from '#kit/bytes';
import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
import { sampleInfo } from '#kit/scheduler/testing/sample-info';
import { isJoint, isLearner, withChangedRoles } from '#kit/store/roles';
import { type Peer, type Store, StoreState } from '#kit/wire/meta';
import { ConfChangeType } from '#kit/wire/raft';
import type { ChangePeerV2 } from '#kit/wire/scheduler';

import { Coordinator } from './coordinator';
import type { RegionOrder } from './operator';
import { type SchedulerConfig, schedulerConfigWithDefaults } from './scheduler-config';
import { StoreTable } from './store-table';

/** The initial size and placement of a region in a `ModelCluster`. */
export interface ModelRegion {
  readonly size: number;
  /** The stores of its peers; the leader's first. */
  readonly stores: readonly number[];
}

const STEP_MS = 100;
export const DOWN_AFTER_MS = 5_000;

/**
 * A cluster without Raft that follows the orders of a coordinator: in each step one region reports and executes the
 * order that it gets. A new peer is pending until the region's next report. The graded tests of lab3c use it.
 */
export class ModelCluster {
  coordinator: Coordinator;
  readonly table: StoreTable;
  /** The orders that regions have executed. */
  orders: RegionOrder[] = [];
  /**
   * The heartbeats that the solution rejected as stale. The model sends no stale heartbeats, so this list should stay
   * empty.
   */
  readonly refused: RegionInfo[] = [];
  now = 0;
  /**
   * How long a new peer needs to receive its snapshot, in milliseconds. With 0, it has caught up at the region's next
   * heartbeat.
   */
  snapshotMs = 0;
  /** The snapshot progress that every heartbeat reports. Tests change it to simulate a transfer that advances. */
  snapshotKilobytes: number | undefined;
  /** The time at which each new peer will have received its snapshot, keyed by peer id. */
  private readonly caughtUpAt = new Map<number, number>();
  private readonly config: Required<SchedulerConfig>;
  private infos: RegionInfo[];
  private readonly storeIds: number[];
  private readonly silent = new Set<number>();
  private nextId = 1_000_000;

  /** @param hasLearners whether the stores can have learners and joint configurations */
  constructor(
    storeIds: readonly number[],
    regions: readonly ModelRegion[],
    config: Partial<SchedulerConfig> = {},
    private readonly hasLearners = false,
  ) {
    this.storeIds = [...storeIds];
    this.infos = regions.map(({ size, stores }, i) =>
      sampleInfo({ id: i + 1, range: rangeOf(i, regions.length), size, stores }),
    );
    const stores = storeIds.map((id) => this.recordOf(id));
    this.table = new StoreTable(stores, DOWN_AFTER_MS, () => this.now);
    this.config = schedulerConfigWithDefaults({
      clusterId: 1,
      storeDownAfterMs: DOWN_AFTER_MS,
      balanceIntervalMs: STEP_MS,
      ...config,
    });
    this.coordinator = this.newCoordinator();
  }

  private recordOf(id: number, state = StoreState.Up): Store {
    return { id, address: '', state, ...(this.hasLearners && { jointConsensus: true }) };
  }

  private newCoordinator(): Coordinator {
    return new Coordinator(this.config, this.table, { take: () => this.nextId++ }, () => this.now);
  }

  /** Simulates a restart of the scheduler, which loses all regions and operators. */
  restartScheduler(): void {
    this.coordinator = this.newCoordinator();
  }

  /** Marks the store as `Offline`, so that the scheduler moves its peers away. */
  leave(storeId: number): void {
    this.table.put(this.recordOf(storeId, StoreState.Offline));
  }

  /**
   * Splits the region at this index. Both halves have peers on the same stores, and a pending peer is pending in both.
   */
  split(position: number): void {
    const info = this.infos[position]!;
    const { region } = info;
    const regionEpoch = { confVer: region.regionEpoch!.confVer, version: region.regionEpoch!.version + 1 };
    const middle = concatBytes(region.startKey, bytesOf('m'));
    const right = info.region.peers.map((old) => {
      const peer = { ...old, id: this.nextId++ };
      this.caughtUpAt.set(peer.id, this.caughtUpAt.get(old.id) ?? 0);
      return peer;
    });
    const inRight = (peer: Peer): Peer => right.find(({ storeId }) => storeId === peer.storeId)!;
    this.infos[position] = { ...info, region: { ...region, endKey: middle, regionEpoch } };
    this.infos.push({
      ...info,
      region: { ...region, id: this.nextId++, startKey: middle, regionEpoch, peers: right },
      leader: inRight(info.leader),
      pendingPeers: info.pendingPeers.map(inRight),
    });
  }

  get regions(): readonly RegionInfo[] {
    return this.infos;
  }

  /** Adds an empty store. */
  addStore(id: number): void {
    this.storeIds.push(id);
    this.table.put(this.recordOf(id));
  }

  crash(storeId: number): void {
    this.silent.add(storeId);
  }

  restart(storeId: number): void {
    this.silent.delete(storeId);
  }

  /**
   * Advances the time by one step. If the region at this index has a quorum, it sends a heartbeat and executes the
   * order in the response.
   */
  step(position: number): void {
    this.now += STEP_MS;
    for (const storeId of this.storeIds) if (this.works({ storeId })) this.table.hear(storeId);
    const info = withoutJoint(this.withLeader(this.infos[position]!));
    if (info === undefined) return;
    const { snapshotKilobytes } = this;
    if (!handleRegionHeartbeat(this.coordinator.cluster, { ...info, snapshotKilobytes })) {
      this.refused.push(info);
      return;
    }
    const order = this.coordinator.orderFor({ ...info, snapshotKilobytes });
    const isBehind = (peer: Peer): boolean => !this.works(peer) || this.now < (this.caughtUpAt.get(peer.id) ?? 0);
    const caughtUp = { ...info, pendingPeers: info.pendingPeers.filter(isBehind) };
    this.infos[position] = this.executed(caughtUp, order);
  }

  /** Runs one `step` for every region, and repeats that `times` times. */
  round(times = 1): void {
    for (let i = 0; i < times; i++) this.infos.forEach((_, position) => this.step(position));
  }

  /** The sum of the sizes of the regions with a peer on the store. */
  sizeOn(storeId: number): number {
    return this.infos.reduce(
      (sum, { region, approximateSize }) => sum + (hasPeerOn(region.peers, storeId) ? approximateSize : 0),
      0,
    );
  }

  leadersOn(storeId: number): number {
    return this.infos.filter(({ leader }) => leader.storeId === storeId).length;
  }

  private works({ storeId }: Pick<Peer, 'storeId'>): boolean {
    return !this.silent.has(storeId);
  }

  /**
   * Elects a new leader if the region's leader has crashed. Returns `undefined` if the region has no quorum or no
   * up-to-date candidate.
   */
  private withLeader(info: RegionInfo): RegionInfo | undefined {
    const { peers } = info.region;
    const working = peers.filter((peer) => this.works(peer) && !isLearner(peer));
    if (working.length <= peers.filter((peer) => !isLearner(peer)).length / 2) return undefined;
    if (this.works(info.leader)) return info;
    const successor = working.find(({ id }) => !isPending(info, id));
    return successor && { ...info, leader: successor, term: info.term + 1 };
  }

  private executed(info: RegionInfo, order: RegionOrder): RegionInfo {
    const change = order.changePeer;
    const leader = order.transferLeader?.peer;
    if (change === undefined && leader === undefined && order.changePeerV2 === undefined) return info;
    this.orders.push(order);
    if (order.changePeerV2 !== undefined) return this.changeRoles(info, order.changePeerV2);
    if (leader !== undefined) return this.works(leader) ? { ...info, leader, term: info.term + 1 } : info;
    const isAdd = change!.changeType === ConfChangeType.AddNode;
    if (isAdd) this.caughtUpAt.set(change!.peer!.id, this.now + this.snapshotMs);
    return isAdd ? added(info, change!.peer!) : removed(info, change!.peer!);
  }

  private changeRoles(info: RegionInfo, request: ChangePeerV2): RegionInfo {
    const region = withChangedRoles(info.region, request);
    const leader = region.peers.find(({ id }) => id === info.leader.id)!;
    assert(!isLearner(leader), `the leader of region ${region.id} was ordered to become a learner`);
    const isNew = ({ id }: Peer): boolean => info.region.peers.every((peer) => peer.id !== id);
    const pending = region.peers.filter(isNew);
    for (const { id, storeId } of pending) {
      assert(!hasPeerOn(info.region.peers, storeId), `store ${storeId} would have two peers of region ${region.id}`);
      this.caughtUpAt.set(id, this.now + this.snapshotMs);
    }
    return { ...info, region, pendingPeers: [...info.pendingPeers, ...pending] };
  }
}

/** Models a leader that leaves a joint configuration between two heartbeats. */
function withoutJoint(info: RegionInfo | undefined): RegionInfo | undefined {
  return info === undefined || !isJoint(info.region)
    ? info
    : { ...info, region: withChangedRoles(info.region, { changes: [] }) };
}

function added(info: RegionInfo, peer: Peer): RegionInfo {
  assert(
    !hasPeerOn(info.region.peers, peer.storeId),
    `store ${peer.storeId} would have two peers of region ${info.region.id}`,
  );
  return { ...withPeers(info, [...info.region.peers, peer]), pendingPeers: [...info.pendingPeers, peer] };
}

function removed(info: RegionInfo, { id }: Peer): RegionInfo {
  assert(id !== info.leader.id, `the leader of region ${info.region.id} was ordered to remove itself`);
  const pendingPeers = info.pendingPeers.filter((pending) => pending.id !== id);
  const remaining = info.region.peers.filter((peer) => peer.id !== id);
  return { ...withPeers(info, remaining), pendingPeers };
}

function withPeers(info: RegionInfo, peers: Peer[]): RegionInfo {
  const { version, confVer } = info.region.regionEpoch!;
  return { ...info, region: { ...info.region, peers, regionEpoch: { version, confVer: confVer + 1 } } };
}

function hasPeerOn(peers: readonly Peer[], storeId: number): boolean {
  return peers.some((peer) => peer.storeId === storeId);
}

/** The i-th of `count` ranges that cover all keys. */
function rangeOf(i: number, count: number): [string, string] {
  const bound = (position: number) => (position === 0 || position === count ? '' : String(position).padStart(4, '0'));
  return [bound(i), bound(i + 1)];
}
