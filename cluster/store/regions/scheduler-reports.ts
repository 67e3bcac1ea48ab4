import { TypeKVError } from '#kit/errors';
import type { SchedulerClient } from '#kit/scheduler-client';
import { adminCommand } from '#kit/store/command';
import { isInitialized } from '#kit/store/region';
import { type Peer as PeerId, type Region, StoreState } from '#kit/wire/meta';
import { AdminCmdType, type AdminRequest, type RaftCmdRequest } from '#kit/wire/raft-command';
import { type RegionHeartbeatResponse, StoreStats } from '#kit/wire/scheduler';

import { MACHINE_LABEL } from '#cluster/scheduler/machines';
import type { Peer } from '#cluster/store/peer';
import type { StorePolicies } from '#cluster/store/policies';
import type { StoreConfig } from '#cluster/store/store-config';

export interface ReportsEnvironment {
  readonly scheduler: SchedulerClient;
  readonly regionCount: () => number;
  /** See `SnapshotSender`. */
  readonly bytesSent: (peer: Peer, to: number) => number;
  readonly execute: (command: RaftCmdRequest) => Promise<unknown>;
  readonly policies: Pick<StorePolicies, 'orders'>;
  readonly log: (message: string) => void;
  /** Whether an order of the scheduler may be executed now (see `Membership.admits`). Default: at once. */
  readonly admits?: ((order: RegionHeartbeatResponse) => Promise<boolean>) | undefined;
}

/** The last report of a region's leader to the scheduler. */
interface Report {
  readonly region: Region;
  readonly term: number;
  readonly tick: number;
  /**
   * The tick of the first report in the current unbroken series of reports with pending peers; `undefined` if the
   * region has no pending peers.
   */
  readonly pendingSince: number | undefined;
}

/**
 * After a region has had pending peers for this many ticks, its reports include the progress of their snapshots. Most
 * peers catch up sooner.
 */
const SLOW_SNAPSHOT_TICKS = 600;

/**
 * Reports the regions that this store leads to the scheduler, and executes its orders. A region reports in regular
 * intervals, and at once when it has changed or has a new leader. An order is a command like any other: it is refused
 * if the region has changed since.
 */
export class SchedulerReports {
  /** The last report of each peer that leads. */
  private reported = new WeakMap<Peer, Report>();
  private ticks = 0;
  /** Whether the scheduler knows the store: the first one creates the cluster, the others join it. */
  private isRegistered = false;
  /** The scheduler's last refusal, so that it is logged once and not with every report. */
  private lastRefusal = '';

  constructor(
    private readonly config: Required<StoreConfig>,
    private readonly environment: ReportsEnvironment,
  ) {
    environment.scheduler.onRegionOrder((order) => this.follow(order));
  }

  /** Advances the time by one tick. */
  tick(): void {
    if (this.ticks++ % this.config.reportTicks !== 0) return;
    // A report that fails is repeated when the next one is due.
    this.reportStore().catch((error: unknown) => this.failed(error));
  }

  /**
   * Handles a failed report. If the scheduler has refused this store, the scheduler's state may have been restored from
   * an older copy that lacks the store. So the store registers again.
   */
  private failed(error: unknown): void {
    if (!(error instanceof TypeKVError && error.code === 'InvalidArgument')) return;
    this.isRegistered = false;
    if (error.message !== this.lastRefusal)
      this.environment.log(`store ${this.config.storeId} is refused: ${error.message}`);
    this.lastRefusal = error.message;
  }

  private async reportStore(): Promise<void> {
    const { scheduler, regionCount } = this.environment;
    const { storeId: id, address, machine, hasLearners } = this.config;
    if (!this.isRegistered) {
      const store = {
        id,
        address,
        state: StoreState.Up,
        ...(machine !== '' && { label: { key: MACHINE_LABEL, value: machine } }),
        ...(hasLearners && { jointConsensus: true }),
      };
      if (!(await scheduler.bootstrap(store))) await scheduler.putStore(store);
      this.isRegistered = true;
    }
    await scheduler.sendStoreHeartbeat(StoreStats.create({ storeId: id, regionCount: regionCount() }));
  }

  /** Makes all reports due, because the scheduler has forgotten the regions. */
  repeatAll(): void {
    this.reported = new WeakMap();
  }

  /** The ticks since the peer's last report; `undefined` if it has not reported as the leader. */
  reportAge(peer: Peer): number | undefined {
    const last = this.reported.get(peer);
    return last && this.ticks - last.tick;
  }

  /** Reports the peer's region, if it leads, and the region has changed or has not reported for `interval` ticks. */
  report(peer: Peer, interval = this.config.reportTicks): void {
    const { region } = peer;
    const { role, term } = peer.raft.inspect();
    if (role !== 'leader' || !isInitialized(region)) return void this.reported.delete(peer);
    const last = this.reported.get(peer);
    const isDue =
      last === undefined || last.region !== region || last.term !== term || this.ticks - last.tick >= interval;
    if (!isDue) return;
    const pending = pendingPeers(peer);
    const pendingSince = pending.length === 0 ? undefined : (last?.pendingSince ?? this.ticks);
    this.reported.set(peer, { region, term, tick: this.ticks, pendingSince });
    const approximateSize = peer.approximateSize + (peer.bytesWritten === Infinity ? 0 : peer.bytesWritten);
    const heartbeat = { region, leader: peer.self, term, pendingPeers: pending, approximateSize };
    const isSlow = pendingSince !== undefined && this.ticks - pendingSince >= SLOW_SNAPSHOT_TICKS;
    this.environment.scheduler.sendRegionHeartbeat(
      isSlow ? { ...heartbeat, snapshotKilobytes: this.kilobytesSent(peer, pending) } : heartbeat,
    );
  }

  private kilobytesSent(peer: Peer, pending: readonly PeerId[]): number {
    return Math.ceil(pending.reduce((sum, { id }) => sum + this.environment.bytesSent(peer, id), 0) / 1024);
  }

  private follow(order: RegionHeartbeatResponse): void {
    const { regionId, regionEpoch } = order;
    const request = toAdminRequest(order);
    if (request === undefined) return;
    const command = adminCommand({ regionId, regionEpoch, peer: undefined, term: 0 }, request);
    // Errors are ignored. The next report shows the scheduler whether its order was executed, and it repeats the order
    // if not.
    const { admits, execute, policies } = this.environment;
    const start = (): void => {
      const executed = admits?.(order).then((isAdmitted) => isAdmitted && execute(command)) ?? execute(command);
      executed.catch(() => undefined);
    };
    policies.orders.schedule(regionId, request, start);
  }
}

/** The command for an order; `undefined` if there is nothing to do. */
export function toAdminRequest({
  changePeer,
  changePeerV2,
  transferLeader,
}: Pick<RegionHeartbeatResponse, 'changePeer' | 'changePeerV2' | 'transferLeader'>): AdminRequest | undefined {
  if (changePeer !== undefined) return { cmdType: AdminCmdType.ChangePeer, changePeer: { ...changePeer } };
  if (changePeerV2 !== undefined) return { cmdType: AdminCmdType.ChangePeerV2, changePeerV2: { ...changePeerV2 } };
  return transferLeader && { cmdType: AdminCmdType.TransferLeader, transferLeader: { peer: transferLeader.peer } };
}

/** The peers that are too far behind to count as replicas. */
export function pendingPeers(peer: Peer): PeerId[] {
  return peer.region.peers.filter((other) => peer.isPending(other));
}
