import { cover } from '#cluster/coverage';
import { ClusterInfo, countersOf } from '#kit/scheduler/cluster-info';
import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
import { peerOnStore } from '#kit/store/region';
import { areVoters, isJoint } from '#kit/store/roles';

import { balanceLeader, transfersPerInterval } from './balance-leader';
import { balanceWithinPlacement } from './balance-machines';
import { checkLearners } from './check-learners';
import type { IdAllocator } from './id-allocator';
import { sharingChange } from './machines';
import { type Operator, type RegionOrder, nextOrder } from './operator';
import { type OperatorRecord, OperatorTable } from './operator-table';
import { type Plan, type StoreView, bestStore, storeIdsOf } from './plan';
import { checkReplicas, leastUseful } from './replica-checker';
import type { SchedulerConfig } from './scheduler-config';
import type { StoreTable } from './store-table';

/**
 * Decides which replicas and leaders to move, like the coordinator of TiKV's Placement Driver (PD). It has no timer. It
 * acts when a region sends a heartbeat, because only the response to a heartbeat can carry an order.
 */
export class Coordinator {
  readonly cluster = new ClusterInfo();
  private readonly operators: OperatorTable;
  private nextBalanceMs = 0;
  /** How many more transfers `balanceOwnLeader` may plan until `nextTransfersMs`. */
  private transfersLeft = 0;
  private nextTransfersMs = 0;
  /** The number of peers that each region should have. */
  maxReplicas: number;

  /** @param ids supplies the ids of new peers. If it has no reserved id, no peer is added until a later heartbeat */
  constructor(
    private readonly config: Required<SchedulerConfig>,
    private readonly stores: StoreTable,
    private readonly ids: Pick<IdAllocator, 'take'>,
    private readonly now: () => number,
  ) {
    this.operators = new OperatorTable(config.operatorTimeoutMs, now);
    this.maxReplicas = config.maxReplicas;
  }

  /**
   * The order for a region whose heartbeat was accepted. The same order is sent with every heartbeat until the region
   * follows it.
   */
  orderFor(info: RegionInfo): RegionOrder {
    if (this.stores.unregistered(info.region) !== undefined) return {};
    this.operators.advance(info);
    this.operators.giveUp(this.stores);
    if (this.operators.get(info.region.id) === undefined) this.decide(info);
    const operator = this.operators.get(info.region.id);
    return operator === undefined ? {} : nextOrder(operator, info, ({ storeId }) => this.stores.isUp(storeId));
  }

  /** The operator of a region, if one is in progress. */
  operatorOf(regionId: number): Operator | undefined {
    return this.operators.get(regionId);
  }

  /** The last operator of a region. */
  recordOf(regionId: number): OperatorRecord | undefined {
    return this.operators.recordOf(regionId);
  }

  /**
   * Starts to move a region at a client's request. Does nothing if the region is already moving, or if no move would
   * improve the balance.
   */
  scatter(info: RegionInfo): void {
    if (!this.mayBalance(info) || info.region.peers.length !== this.maxReplicas) return;
    const plan = scatterRegion(info, this.storeView());
    if (plan !== undefined) this.start(plan);
  }

  private decide(info: RegionInfo): void {
    const { maxReplicas } = this;
    const stores = this.storeView();
    // Wait while the region is in a joint configuration. Its leader leaves that configuration without an order.
    if (isJoint(info.region)) return;
    const wasGivenUp = (peerId: number): boolean => this.operators.wasGivenUp(info.region.id, peerId);
    const interrupted = resumeMove(info, stores, maxReplicas);
    const isResumed = interrupted !== undefined && !wasGivenUp(interrupted.added!.id);
    const plan =
      checkLearners(info, stores, maxReplicas, wasGivenUp) ??
      (isResumed ? interrupted : checkReplicas(info, stores, maxReplicas)) ??
      this.balance() ??
      this.balanceOwnLeader(info);
    if (plan !== undefined) this.start(plan);
  }

  /**
   * Plans the next move of a replica or, if there is none, of a leader. It considers all regions, not only the one that
   * sent the heartbeat. It plans nothing until the known regions cover all keys: after a restart of the scheduler,
   * stores whose regions have not reported yet would look empty.
   */
  private balance(): Plan | undefined {
    const { maxReplicas } = this;
    const { balanceIntervalMs, balanceOperatorLimit } = this.config;
    const now = this.now();
    if (now < this.nextBalanceMs) return undefined;
    if (this.operators.balanceCount >= balanceOperatorLimit) {
      cover('the scheduler reached its limit of balance operators');
      return undefined;
    }
    this.nextBalanceMs = now + balanceIntervalMs;
    if (!this.cluster.regions.coversAllKeys()) return undefined;
    const stores = this.storeView();
    const regions = this.cluster.regions.all().filter((info) => this.mayBalance(info));
    const balanceStores = stores.ids.map((id) => ({ id, isUp: stores.isUp(id), size: stores.sizeOf(id) }));
    const move = balanceWithinPlacement({ stores: balanceStores, regions, maxReplicas }, stores.machineOf);
    if (move === undefined) return balanceLeader(regions, this.leaderView());
    const remove = peerOnStore(this.cluster.regions.get(move.regionId)!.region, move.fromStore);
    return { regionId: move.regionId, purpose: 'balance region', addOn: move.toStore, remove };
  }

  /**
   * Plans a leader transfer for the region that sent the heartbeat. `balance` plans one move per interval, which then
   * waits for the next heartbeat of its region. That is too slow after a start, when one store may lead all regions.
   */
  private balanceOwnLeader(info: RegionInfo): Plan | undefined {
    const { regions } = this.cluster;
    const now = this.now();
    if (now >= this.nextTransfersMs) {
      this.nextTransfersMs = now + this.config.balanceIntervalMs;
      this.transfersLeft = regions.coversAllKeys()
        ? transfersPerInterval(regions.size) - this.operators.balanceCount
        : 0;
    }
    if (this.transfersLeft <= 0 || !this.mayBalance(info)) return undefined;
    const plan = balanceLeader([info], this.leaderView());
    if (plan !== undefined && --this.transfersLeft === 0) cover('the scheduler reached its limit of leader transfers');
    return plan;
  }

  private mayBalance({ region }: RegionInfo): boolean {
    const { operators, stores } = this;
    if (operators.get(region.id) !== undefined || stores.unregistered(region) !== undefined || !areVoters(region.peers))
      return false;
    return !region.peers.some(({ storeId }) => stores.isDown(storeId));
  }

  private start({ regionId, purpose, addOn, added, remove, transferTo }: Plan): void {
    const id = addOn === undefined ? undefined : this.ids.take();
    if (addOn !== undefined && id === undefined) return;
    const add = addOn === undefined ? added : { id: id!, storeId: addOn };
    const { peers, regionEpoch } = this.cluster.regions.get(regionId)!.region;
    const { version, confVer } = regionEpoch!;
    const epoch = { version, confVer: added === undefined ? confVer : confVer - 1 };
    const usesLearners = add !== undefined && this.stores.haveLearners([...peers, add]);
    this.operators.add({ regionId, purpose, epoch, add, remove, transferTo, usesLearners });
  }

  /** The view for leader transfers: only the stores that may get leaders count as up. */
  private leaderView(): StoreView {
    return { ...this.storeView(), isUp: (storeId) => this.stores.mayLead(storeId) };
  }

  private storeView(): StoreView {
    const { cluster, operators, stores } = this;
    return {
      ids: stores.all().map(({ store }) => store.id),
      isUp: (storeId) => stores.isUp(storeId),
      isDown: (storeId) => stores.isDown(storeId),
      isLeaving: (storeId) => stores.isLeaving(storeId),
      machineOf: stores.machineOf,
      sizeOf: (storeId) =>
        countersOf(cluster, storeId).regionSize + operators.influenceOn(storeId, cluster.regions).size,
      leadersOn: (storeId) =>
        countersOf(cluster, storeId).leaderCount + operators.influenceOn(storeId, cluster.regions).leaders,
    };
  }
}

/**
 * Resumes a move that has lost its operator, because the scheduler restarted or the region split. Such a region has one
 * peer too many, and its newest peer is pending. `checkReplicas` would remove that peer and waste its snapshot.
 *
 * @returns `undefined` if there is no such move, or if a peer is on a store that is down and must be removed first
 */
function resumeMove(info: RegionInfo, stores: StoreView, maxReplicas: number): Plan | undefined {
  const { id: regionId, peers } = info.region;
  const newest = peers.reduce((last, peer) => (peer.id > last.id ? peer : last));
  const isMove = peers.length === maxReplicas + 1 && isPending(info, newest.id) && stores.isUp(newest.storeId);
  if (!isMove || peers.some(({ storeId }) => stores.isDown(storeId))) return undefined;
  const others = peers.filter(({ id }) => id !== newest.id);
  const remove = leastUseful(info, others, stores);
  return {
    regionId,
    purpose: stores.isLeaving(remove.storeId) ? 'leave store' : 'balance region',
    added: newest,
    remove,
  };
}

/**
 * Plans a move for `ScatterRegion`, which clients call to spread new regions before a bulk load. One peer moves from
 * the region's fullest store to the best other store. If that store is not emptier, or more peers would share a
 * machine, at most the leadership moves.
 */
function scatterRegion(info: RegionInfo, stores: StoreView): Plan | undefined {
  const { id: regionId, peers } = info.region;
  const [remove] = [...peers].sort((left, right) => stores.sizeOf(right.storeId) - stores.sizeOf(left.storeId));
  const fromStore = remove!.storeId;
  const target = bestStore(info, stores, remove);
  if (
    target === undefined ||
    stores.sizeOf(target) >= stores.sizeOf(fromStore) ||
    sharingChange(storeIdsOf(info), { fromStore, toStore: target }, stores.machineOf) > 0
  )
    return balanceLeader([info], stores);
  return { regionId, purpose: 'scatter region', addOn: target, remove: remove! };
}
