import type { RegionOrder } from '#cluster/scheduler/operator';
import type { Scheduler } from '#cluster/scheduler/scheduler';
import type { SchedulerConfig } from '#cluster/scheduler/scheduler-config';
import type { ClusterTimes } from '#cluster/scheduler/times-in-data';
import { methodNames } from '#cluster/services/method-table';
import { SCHEDULER_METHODS, type SchedulerCalls } from '#cluster/services/scheduler-methods';
import { pendingPeers, toAdminRequest } from '#cluster/store/regions/scheduler-reports';
import type { Store, StoreEnvironment } from '#cluster/store/store';
import type { StoreConfig } from '#cluster/store/store-config';
import { type ObservedPeer, observers } from '#cluster/store/store-observer';
import { Unavailable } from '#kit/unavailable';
import type { Peer as PeerId, Store as StoreRecord } from '#kit/wire/meta';
import type { RaftMessage } from '#kit/wire/raft-server';

import { adminCommand } from '#kit/store/command';
import { isInitialized } from '#kit/store/region';

import { agreeOnIdentity } from './agree-on-identity';
import { GroupEngine } from './group-engine';
import { FIRST_ALLOCATED_ID, GROUP_REGION_ID, groupRegion } from './group-region';
import { LeadershipCheck, type LeaseOptions } from './leadership-check';
import { memberOrder } from './member-order';

export interface SchedulerGroupOptions extends LeaseOptions {
  readonly storeId: number;
  /** The ids of the stores that start the group. All members must name the same ones. */
  readonly founders: readonly number[];
  /** Whether this member has run before, so that its disk must not be empty. See `StoreConfig`. */
  readonly wasInitialized: boolean;
  readonly scheduler: Omit<SchedulerConfig, 'firstId'>;
}

/** The code that depends on a solution. The caller loads it, linked with that solution. */
export interface SchedulerGroupCode {
  /** Creates the store that replicates the group's region. It may add settings and policies. */
  readonly createStore: (config: StoreConfig, environment: StoreEnvironment) => Store;
  readonly Scheduler: typeof Scheduler;
}

export interface SchedulerGroupEnvironment extends Pick<
  StoreEnvironment,
  'engine' | 'runtime' | 'transport' | 'failed' | 'observer' | 'ticker'
> {
  /** The time in milliseconds since 1970, for timestamps. */
  readonly wallClock: () => number;
  /** See `Scheduler.start`. */
  readonly timesInData?: () => Promise<ClusterTimes>;
  /** Called when this member becomes the scheduler. It returns a function that is called when the member steps down. */
  readonly elected?: () => () => void;
  /** Whether an order may change the members of the group now. See `Membership.admits`. */
  readonly admits: (order: RegionOrder) => Promise<boolean>;
  /** Default: the cluster has no identity. */
  readonly identity?: IdentityAgreement | undefined;
}

/** How a member takes part in `agreeOnIdentity` when it becomes the scheduler. */
export interface IdentityAgreement {
  /** The identity that this store knows, or else a random one that stays the same. */
  proposal(): string;
  /** Called with the committed identity, before the scheduler answers a call. If it throws, the store fails. */
  agreed(identity: string): void;
}

/** How long a scheduler that could not read its state waits before it tries again, in milliseconds. */
const RETRY_MS = 50;

/** The interval at which the scheduler checks that its replicas are on healthy stores, in milliseconds. */
const MEMBERS_INTERVAL_MS = 500;

/** How long `inspect` waits for the scheduler, in milliseconds. */
const INSPECT_TIMEOUT_MS = 1_000;

/**
 * Timestamps and the safe point need a `LeadershipCheck`: neither may be behind what any leader has returned before.
 * The other methods write through Raft, or return regions with an epoch, by which stale answers are detected.
 */
const CHECKED_METHODS: ReadonlySet<keyof SchedulerCalls> = new Set(['tso', 'getGCSafePoint', 'updateGCSafePoint']);

/** The state that a member has while it leads the group, and so is the scheduler. It lasts for one Raft term. */
interface LeadershipTerm {
  readonly term: number;
  readonly check: LeadershipCheck;
  readonly scheduler: Promise<Scheduler>;
  readonly end: () => void;
}

/**
 * One member of the group that replicates the scheduler. The members elect a leader as every region does, and the
 * leader is the scheduler. Its state is the data of the group's only region, so it survives the death of any process,
 * as long as a majority of the members runs.
 */
export class SchedulerGroup {
  /** The methods of the scheduler. They reject with `Unavailable` on a member that is not the leader. */
  readonly calls: SchedulerCalls;
  private readonly store: Store;
  private leadership: LeadershipTerm | undefined;

  constructor(
    private readonly options: SchedulerGroupOptions,
    private readonly code: SchedulerGroupCode,
    private readonly environment: SchedulerGroupEnvironment,
  ) {
    const { storeId, founders, wasInitialized, scheduler } = options;
    const { engine, runtime, transport, failed } = environment;
    const observer = {
      changed: (peer: ObservedPeer) => this.changed(peer),
      removed: () => this.stepDown(),
      acknowledged: () => undefined,
    };
    this.store = code.createStore(
      {
        clusterId: scheduler.clusterId,
        storeId,
        regions: [groupRegion(founders)],
        wasInitialized,
        changesRegions: true,
      },
      {
        engine,
        runtime,
        transport,
        failed,
        ticker: environment.ticker,
        observer: environment.observer ? observers(environment.observer, observer) : observer,
      },
    );
    const names = methodNames(SCHEDULER_METHODS);
    this.calls = Object.fromEntries(
      names.map((name) => [name, (request: never) => this.call(name, request)]),
    ) as unknown as SchedulerCalls;
  }

  /** Opens the disk and starts the Raft peer of this member. */
  start(): Promise<void> {
    return this.store.start();
  }

  /** Passes Raft messages of the group to this member. */
  receive(messages: readonly RaftMessage[]): void {
    this.store.receive(messages);
  }

  /** This store's peer of the group; `undefined` if this store is not a member. */
  get peer(): ObservedPeer | undefined {
    return this.store.peer(GROUP_REGION_ID);
  }

  /**
   * The stores of the cluster, and those that replicate the scheduler. `undefined` if this member is not the scheduler.
   */
  async inspect(): Promise<
    { readonly stores: readonly StoreRecord[]; readonly members: readonly number[] } | undefined
  > {
    const { clusterId } = this.options.scheduler;
    const members = this.store.peer(GROUP_REGION_ID)?.region.peers.map(({ storeId }) => storeId) ?? [];
    const request = { header: { clusterId }, excludeTombstoneStores: false };
    const asked = this.calls.getAllStores(request).then(
      ({ stores }) => ({ stores, members }),
      () => undefined,
    );
    // The call needs a timeout, because a newly elected scheduler may still be loading its state.
    return Promise.race([asked, this.environment.runtime.sleep(INSPECT_TIMEOUT_MS).then(() => undefined)]);
  }

  /** The latest term of the group that this store knows; `undefined` if it is not a member. */
  raftTerm(): number | undefined {
    return this.store.peer(GROUP_REGION_ID)?.inspect().term;
  }

  /** This member's view of the group's peers and leader; `undefined` if this store is not a member. */
  members(): { readonly peers: readonly PeerId[]; readonly leader: number } | undefined {
    const peer = this.store.peer(GROUP_REGION_ID);
    return peer && isInitialized(peer.region) ? { peers: peer.region.peers, leader: peer.inspect().leader } : undefined;
  }

  async stop(): Promise<void> {
    this.stepDown();
    await this.store.stop();
  }

  private changed(peer: ObservedPeer): void {
    const { role, term } = peer.inspect();
    const isScheduler = role === 'leader';
    if (isScheduler && this.leadership?.term === term) return;
    this.stepDown();
    if (isScheduler) this.leadership = this.becomeScheduler(term, peer.region.regionEpoch);
  }

  private stepDown(): void {
    this.leadership?.end();
    this.leadership = undefined;
  }

  private becomeScheduler(term: number, regionEpoch: ObservedPeer['region']['regionEpoch']): LeadershipTerm {
    const { runtime, failed, elected } = this.environment;
    const engine = new GroupEngine(this.store, { regionId: GROUP_REGION_ID, peer: undefined, regionEpoch, term });
    const scheduler = this.startScheduler(engine, term);
    scheduler
      .then((started) => this.keepMembers(started, term))
      .catch((error: unknown) => !(error instanceof Unavailable) && failed(error));
    return {
      term,
      check: new LeadershipCheck(runtime, () => engine.confirm(), this.options),
      scheduler,
      end: elected?.() ?? (() => undefined),
    };
  }

  /**
   * While this member leads in `term`, periodically moves replicas of the group away from stores that are down or
   * leaving.
   */
  private async keepMembers(scheduler: Scheduler, term: number): Promise<void> {
    while (this.leadership?.term === term) {
      try {
        await this.orderMembers(scheduler, term);
      } catch (error) {
        // An error from a change of leadership can be ignored. The next round computes its order from the current
        // state.
        if (this.leadership?.term === term && !isLeadershipError(error)) throw error;
      }
      await this.environment.runtime.sleep(MEMBERS_INTERVAL_MS);
    }
  }

  private async orderMembers(scheduler: Scheduler, term: number): Promise<void> {
    const peer = this.store.peer(GROUP_REGION_ID)!;
    const { region, self: leader } = peer;
    const info = { region, leader, term, pendingPeers: pendingPeers(peer), approximateSize: 1 };
    const order = await memberOrder(info, scheduler.stores, () => this.allocateId(scheduler));
    const request = toAdminRequest(order);
    const header = { regionId: GROUP_REGION_ID, peer: undefined, regionEpoch: region.regionEpoch, term };
    if (request !== undefined && (await this.environment.admits(order)) && this.leadership?.term === term)
      await this.store.execute(adminCommand(header, request));
  }

  private async allocateId(scheduler: Scheduler): Promise<number> {
    return (await scheduler.allocID({ header: { clusterId: this.options.scheduler.clusterId } })).id;
  }

  /**
   * Loads the scheduler's state from the group, with retries.
   * @throws Unavailable if this member loses the leadership first
   */
  private async startScheduler(engine: GroupEngine, term: number): Promise<Scheduler> {
    const { runtime, wallClock, identity, timesInData } = this.environment;
    const config = { ...this.options.scheduler, firstId: FIRST_ALLOCATED_ID };
    for (;;) {
      // Yield even before the first attempt. The caller is an observer callback of the store, and must not re-enter the
      // store.
      await runtime.sleep(0);
      if (this.leadership?.term !== term) throw new Unavailable('this store is the scheduler no more');
      try {
        if (identity !== undefined) identity.agreed(await agreeOnIdentity(engine, identity.proposal()));
        return await this.code.Scheduler.start(config, { engine, runtime: { now: wallClock }, timesInData });
      } catch (error) {
        if (!isLeadershipError(error)) throw error;
        await runtime.sleep(RETRY_MS);
      }
    }
  }

  /**
   * Passes a call to the scheduler on this member.
   * @throws Unavailable if this member is not the leader
   */
  private async call(method: keyof SchedulerCalls, request: never): Promise<unknown> {
    const { leadership } = this;
    if (leadership === undefined) throw new Unavailable('this store is not the scheduler');
    try {
      const scheduler = await leadership.scheduler;
      if (CHECKED_METHODS.has(method)) await leadership.check.pass();
      if (this.leadership !== leadership) throw new Unavailable('this store is the scheduler no more');
      return await (scheduler[method] as (request: never) => Promise<unknown>)(request);
    } catch (error) {
      throw isLeadershipError(error)
        ? new Unavailable(`this store is the scheduler no more: ${(error as Error).message}`)
        : error;
    }
  }
}

/**
 * Whether the error means that another leader was elected, or that this one cannot reach a quorum. It compares the name
 * instead of using `instanceof`, because a solution is loaded with its own copy of the class.
 */
function isLeadershipError(error: unknown): boolean {
  return error instanceof Unavailable || (error instanceof Error && error.name === 'RegionRefusal');
}
