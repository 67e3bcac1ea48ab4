import { AssembledStore, type AssemblyOptions } from '#cluster/assemble-store';
import type { RegionSource } from '#cluster/client/region-cache';
import { GROUP_REGION_ID } from '#cluster/scheduler-group/group-region';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import type { Store } from '#cluster/store/store';
import type { AssemblyConfig } from '#cluster/assemble-policies';
import type { ObservedPeer } from '#cluster/store/store-observer';
import { wholeRegion } from '#cluster/keys/whole-region';
import type { Coprocessor } from '#cluster/transactions/coprocessor';
import type { Engine, EngineSnapshot } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import type { RaftStatus } from '#kit/raft/state';
import { printRegion } from '#kit/store/region';
import type { Region } from '#kit/wire/meta';
import type { Message } from '#kit/wire/raft';
import type { RaftCmdRequest, RaftCmdResponse } from '#kit/wire/raft-command';
import type { RaftMessage } from '#kit/wire/raft-server';
import type { RaftInvariant } from '#harness/checkers/raft/raft-invariant';
import type { SchedulerClients, SimulatedScheduler } from '#harness/scenario/scheduler/scheduler-access';
import type { ModuleScope } from '#harness/simulation/code-source';
import type { ScenarioContext } from '#harness/scenario/context';
import type { NodeCode } from '#harness/scenario/node-code';
import { purpose } from '#harness/simulation/choices/choices';
import type { SimulatedNode, NodeInterfaces } from '#harness/simulation/simulated-node';
import { SimulatedTransport } from '#harness/scenario/store/simulated-transport';

import { IncarnationObserver } from './incarnation-observer';
import { addressOf, ReplicatedScheduler, type ReplicatedSchedulerOptions } from './replicated-scheduler';
import { type SimulatedCalls, ifUnknown, simulatedCalls, simulatedSchedulerCalls } from './simulated-calls';
import { StoreObservations } from './store-observations';
import { WatchedRegions } from './watched-regions';

/** The first id to allocate. It is greater than the ids of the initial regions and their peers. */
const FIRST_ID = 100;

const NOTICED = purpose('store: does it notice a closed connection');

/**
 * How long a store of the production profile collects work before it handles the work as one batch. In a real process,
 * this is one turn of the event loop.
 */
const COLLECT_BATCH_MS = 0.5;

/** A store that runs in the simulation, and its service for clients. */
export interface KvStoreService extends SimulatedCalls {
  readonly store: Store;
  readonly assembled: AssembledStore;
  /** Executes an admin command. @returns `undefined` if it is not known whether it took effect */
  admin(command: RaftCmdRequest): Promise<RaftCmdResponse | undefined>;
}

export type KvStore = SimulatedNode<KvStoreService>;

export interface StoreGroupOptions {
  readonly stores: number;
  readonly config?: Omit<Partial<AssemblyConfig>, 'storeId' | 'regions' | 'clusterId'>;
  /** The settings in which a store differs from `config`. It is called at each start. Default: none. */
  readonly configOf?: (storeId: number) => StoreGroupOptions['config'];
  /**
   * The initial regions. Default: one region that covers all keys and has a peer on every store. Each of these peers
   * has the same id as its store.
   */
  readonly regions?: readonly Region[];
  /**
   * Checks to run besides the invariants of Raft: more invariants, and observers that report which situations the run
   * has reached.
   */
  readonly invariants?: readonly RaftInvariant[];
  /** The machine that a store reports to the scheduler. Default: none. */
  readonly machineOf?: (storeId: number) => string;
  readonly onMessage?: MessageListener;
  /** The scheduler, which is needed only if regions can change. Default: none. */
  readonly scheduler?: SimulatedScheduler;
  /** Instead of `scheduler`: the stores replicate the scheduler, as those of a real cluster do. */
  readonly replicatedScheduler?: ReplicatedSchedulerOptions;
  /** Whether the stores answer the requests of transactions (lab4). Default: false. */
  readonly transactions?: boolean;
  /** Whether the stores also answer the requests of change feeds (lab6c). Default: false. */
  readonly changes?: boolean;
  readonly storage?: Pick<AssemblyOptions, 'readsLocally' | 'tableBytes' | 'limits'>;
  /** Loads the coprocessor of an incarnation. Default: the stores have none. */
  readonly coprocessor?: (code: ModuleScope) => Coprocessor;
  /** Is called with the data that a store has whenever it opens a reader. */
  readonly onReader?: (storeId: number, data: MemTree) => void;
}

/** Is called for each message between stores: before it leaves a store, and before its peer receives it. */
export interface MessageListener {
  sending?(storeId: number, message: Message): void;
  receiving?(storeId: number, message: Message): void;
}

/**
 * Stores with replicated regions in the simulation. Regions may be split and moved during the run. All invariants of
 * Raft and of stores are checked during the run.
 */
export class StoreGroup {
  readonly stores: readonly KvStore[];
  readonly regions: readonly Region[];
  private readonly watched: WatchedRegions;
  /** `undefined` unless the stores replicate the scheduler. */
  readonly replicated: ReplicatedScheduler | undefined;
  /** The ids of the stores that have left the cluster, and never run again. */
  readonly removed = new Set<number>();
  private readonly observations: readonly StoreObservations[];
  private readonly incarnations: number[] = [];
  private lastId = FIRST_ID;

  constructor(
    private readonly context: ScenarioContext,
    private readonly options: StoreGroupOptions,
  ) {
    this.regions = options.regions ?? [wholeRegion(options.stores)];
    this.stores = Array.from({ length: options.stores }, () =>
      context.store((interfaces, code) => this.boot(interfaces, code)),
    );
    this.stores.forEach(({ actor }, i) =>
      context.simulation.note(actor, 'subject', () => ({ name: `store ${i + 1}`, kind: 'store' })),
    );
    this.observations = this.stores.map((store) => (store.callListener = new StoreObservations(context, store.id)));
    const { invariants = [], config } = options;
    this.watched = new WatchedRegions(
      context,
      this.stores,
      this.regions,
      config?.changesRegions ?? false,
      invariants,
      config?.profile ?? 'course',
    );
    this.replicated =
      options.replicatedScheduler && new ReplicatedScheduler(context, this.stores, options.replicatedScheduler);
    if (this.isProduction) for (const store of this.stores) store.onCrash(() => this.closeConnections(store));
    context.describeProgress = () => this.describe();
  }

  /** `undefined` if the stores have no scheduler. */
  get scheduler(): SchedulerClients | undefined {
    return this.replicated ?? this.options.scheduler;
  }

  /** The name of a store's machine; empty if the stores report none. */
  machineOf(storeId: number): string {
    return this.options.machineOf?.(storeId) ?? '';
  }

  private get isProduction(): boolean {
    return this.options.config?.profile === 'production';
  }

  private async boot(interfaces: NodeInterfaces, code: NodeCode): Promise<KvStoreService> {
    const { address: storeId, runtime } = interfaces;
    const observations = this.observations[storeId - 1]!;
    const { simulation } = this.context;
    const incarnation = (this.incarnations[storeId] = (this.incarnations[storeId] ?? 0) + 1);
    this.checkDisk(storeId, `store ${storeId} at its start`);
    const transport = new SimulatedTransport(interfaces.messages, runtime, incarnation, {
      receive: (messages) => {
        this.replicated?.hearSender(interfaces, messages);
        for (const message of messages) observations.received(message);
        this.receive(assembled, storeId, messages);
      },
      sending: (message) => {
        this.checkSending(storeId, message);
        observations.sent(message);
      },
      namesRegions: this.hasManyRegions,
    });
    const scheduler =
      this.replicated?.clientOfStore(interfaces, () => store.schedulerRestarted()) ??
      this.options.scheduler?.clientOf(interfaces);
    const prepare = (modules: ModuleScope): ModuleScope =>
      this.isProduction ? covered(this.context, modules) : modules;
    const assembled: AssembledStore = new AssembledStore(prepare(code), this.assemblyOptions(storeId, code), {
      engine: this.observed(storeId, observations.engine(interfaces)),
      runtime,
      transport: this.replicated?.toKnownStores(interfaces, transport.facade()) ?? transport.facade(),
      scheduler,
      failed: (error) => simulation.failWith(error),
      observer: new IncarnationObserver(this.context, storeId, this.watched, this.hasManyRegions, () =>
        interfaces.isAlive(),
      ),
      collectBatch: () => runtime.sleep(COLLECT_BATCH_MS),
      member: this.replicated?.memberOn(interfaces, prepare(code.fresh())),
    });
    const { store, schedulerCalls } = assembled;
    const calls = simulatedCalls(await assembled.start());
    if (interfaces.isAlive()) observations.started();
    const admin = (command: RaftCmdRequest) =>
      store.execute(command).then(({ response }) => response, ifUnknown(undefined));
    return { store, assembled, ...calls, ...(schedulerCalls && simulatedSchedulerCalls(schedulerCalls)), admin };
  }

  private assemblyOptions(storeId: number, code: ModuleScope): AssemblyOptions {
    const { config, transactions = false, changes = false, storage, coprocessor } = this.options;
    return {
      config: {
        ...config,
        ...this.options.configOf?.(storeId),
        clusterId: 1,
        storeId,
        machine: this.machineOf(storeId),
        regions: structuredClone(this.regions),
        ...(this.replicated && { address: addressOf(storeId) }),
      },
      serves: transactions ? (changes ? 'changes' : 'transactions') : 'raw',
      coprocessor: coprocessor?.(code),
      ...storage,
    };
  }

  /**
   * Tells the other stores that this store's connections are closed. The operating system does that when a process
   * exits, but not after a power failure.
   */
  private closeConnections({ id, incarnations }: KvStore): void {
    if (this.context.simulation.choices.choose(NOTICED, id, incarnations, 2) === 0) return;
    for (const other of this.stores) other.notify((service) => service.assembled.disconnected(id));
  }

  private observed(storeId: number, engine: Engine): Engine {
    const { onReader } = this.options;
    if (onReader === undefined) return engine;
    const snapshot = (): EngineSnapshot => {
      onReader(storeId, this.stores[storeId - 1]!.disk.tree);
      return engine.snapshot();
    };
    return Object.freeze({ ...engine, snapshot });
  }

  /** The region lookup for a client: the scheduler, or the newest states of the regions if there is no scheduler. */
  regionsFor(client: SimulatedClient): RegionSource {
    return this.scheduler?.regionsFor(client) ?? ((key) => Promise.resolve(this.regionOf(key)));
  }

  private get hasManyRegions(): boolean {
    return this.watched.map.changesRegions || this.regions.length > 1;
  }

  private receive(store: AssembledStore, storeId: number, messages: readonly RaftMessage[]): void {
    for (const { message } of messages)
      if (message !== undefined) this.options.onMessage?.receiving?.(storeId, message);
    store.receive(messages);
  }

  private checkSending(storeId: number, message: RaftMessage): void {
    if (message.message !== undefined) this.options.onMessage?.sending?.(storeId, message.message);
    const { store, group } = this.stores[storeId - 1]!.service?.assembled ?? {};
    const isOfScheduler = this.replicated !== undefined && message.regionId === GROUP_REGION_ID;
    const [watched, peer] = isOfScheduler
      ? [this.replicated.watched, group?.peer]
      : [this.watched, store?.peer(message.regionId)];
    if (this.isProduction && peer !== undefined) watched.sendsEarly(peer, message);
    watched.checkSending(peer, message);
    if (this.isProduction && peer !== undefined) watched.checkCommitIndex(peer, message);
  }

  /** Checks that a store's disk agrees with the committed entries. @param who names the store in messages */
  checkDisk(storeId: number, who: string): void {
    this.watched.checkDisk(storeId, who);
  }

  /** The newest state of each region, in ascending order of their keys. */
  newestRegions(): Region[] {
    return this.watched.map.regions();
  }

  /** A new id, for a region or a peer. Ids ascend. */
  allocateId(): number {
    return ++this.lastId;
  }

  /** Whether each store has exactly the peers that the regions list for it, so that every removed peer is gone. */
  hasOnlyMembers(): boolean {
    return this.stores.every(({ id }) => {
      const own = this.newestRegions().filter(({ peers }) => peers.some(({ storeId }) => storeId === id));
      const found = this.watched.regionsOn(id);
      return found.length === own.length && found.every((region) => own.some((other) => other.id === region.id));
    });
  }

  /** The newest state of the region that contains `key`. */
  regionOf(key: Uint8Array): Region {
    return this.watched.map.find(key);
  }

  /** All nodes that faults can hit: the stores and the scheduler. */
  get nodes(): readonly SimulatedNode<unknown>[] {
    return [...this.stores, ...(this.options.scheduler === undefined ? [] : [this.options.scheduler.node])];
  }

  async start(stores = this.stores): Promise<void> {
    for (const store of stores) await store.start();
  }

  /** The status of each running peer of a region, in the order of the stores. */
  statuses(regionId = this.regions[0]!.id): readonly RaftStatus[] {
    return this.stores.flatMap((store) => store.service?.store.peer(regionId)?.status() ?? []);
  }

  /** The running store whose peer is the region's leader. If there are several leaders, the one of the highest term. */
  leader(regionId = this.regions[0]!.id): KvStore | undefined {
    let latest: { readonly store: KvStore; readonly term: number } | undefined;
    for (const store of this.stores) {
      const status = store.service?.store.peer(regionId)?.status();
      if (status?.role === 'leader' && status.term > (latest?.term ?? 0)) latest = { store, term: status.term };
    }
    return latest?.store;
  }

  /** Whether all stores run, and every peer of every region has applied all entries that its leader has committed. */
  isCaughtUp(): boolean {
    return (
      this.stores.every(({ id, service }) => service !== undefined || this.removed.has(id)) &&
      this.newestRegions().every((region) => this.hasApplied(region))
    );
  }

  private hasApplied({ id, peers }: Region): boolean {
    const leader = this.leader(id)?.service?.store.peer(id);
    if (leader === undefined) return false;
    const { commit } = leader.status();
    return peers.every((peer) => {
      const own = this.stores[peer.storeId - 1]!.service!.store.peer(id);
      return own?.self.id === peer.id && own.status().applied >= commit;
    });
  }

  /** One line per peer. The scheduler's group comes first, because no region can change without it. */
  describe(): string {
    const regions = this.newestRegions().map(
      (region) =>
        (this.hasManyRegions ? `region ${region.id}, ${printRegion(region)}\n` : '') +
        this.describePeers(({ store }) => store.peer(region.id)),
    );
    if (this.replicated === undefined) return regions.join('\n');
    const members = this.describePeers(({ assembled }) => assembled.group?.peer);
    return [`the scheduler's group, ${printRegion(this.replicated.region)}`, members, ...regions].join('\n');
  }

  private describePeers(peerOf: (service: KvStoreService) => ObservedPeer | undefined): string {
    const lines = this.stores.flatMap((store) => {
      if (store.service === undefined) return `${store.actor}: down`;
      const peer = peerOf(store.service);
      if (peer === undefined) return [];
      const { role, term, leader, commit, applied, lastIndex } = peer.raft.status();
      const knownLeader = leader === 0 ? 'no known leader' : `leader ${leader}`;
      return (
        `${store.actor}: ${role} in term ${term}, ${knownLeader}; ` +
        `log from ${peer.applyState.truncatedIndex + 1} to ${lastIndex}, committed ${commit}, applied ${applied}`
      );
    });
    return lines.join('\n');
  }
}

/** Reports the coverage points of these modules to the run. */
export function covered(context: ScenarioContext, code: ModuleScope): ModuleScope {
  code.load('#cluster/coverage').onCover((point) => context.cover(point));
  return code;
}
