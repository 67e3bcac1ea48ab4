import type { SchedulerMember } from '#cluster/assemble-store';
import { type RegionSource, leaderFirstRegionsOf } from '#cluster/client/region-cache';
import type { Discovery, DiscoveryOptions } from '#cluster/members/discovery';
import type { StoreDirectory } from '#cluster/members/store-directory';
import type { RaftFeatures } from '#cluster/profiles';
import type { SchedulerConfig } from '#cluster/scheduler/scheduler-config';
import { groupRegion, groupSize } from '#cluster/scheduler-group/group-region';
import type { ModuleScope } from '#harness/simulation/code-source';
import type { ScenarioContext } from '#harness/scenario/context';
import { CLUSTER_ID, type SchedulerClients } from '#harness/scenario/scheduler/scheduler-access';
import { TimestampOrder } from '#harness/scenario/scheduler/timestamp-order';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import type { CallNode, NodeInterfaces, SimulatedNode } from '#harness/simulation/simulated-node';
import type { Runtime } from '#kit/runtime';
import type { SchedulerClient } from '#kit/scheduler-client';
import type { Transport } from '#kit/transport';
import { Unavailable } from '#kit/unavailable';
import type { Region } from '#kit/wire/meta';
import type { RaftMessage } from '#kit/wire/raft-server';

import { clientRuntime } from './client-runtime';
import { IncarnationObserver } from './incarnation-observer';
import { connectionOf } from './simulated-connection';
import { WatchedRegions } from './watched-regions';

export interface ReplicatedSchedulerOptions {
  /** The ids of the stores with which the cluster is created. */
  readonly founders: readonly number[];
  readonly config: Omit<SchedulerConfig, 'clusterId' | 'firstId'>;
  readonly raft: RaftFeatures;
  /** See `TransactionOptions`. */
  readonly lifetimeMs: number;
  /** See `SchedulerCallClient`. */
  readonly heartbeatsMax?: number | undefined;
}

type Caller = Pick<NodeInterfaces, 'call' | 'runtime'>;

/**
 * A scheduler that is replicated as in a real cluster: it is a Raft group that runs on the stores, and uses a second
 * disk on each. The invariants of Raft and of stores are checked for this group, too.
 *
 * As in a real cluster, a node or a client reaches only the stores whose addresses it has learned.
 */
export class ReplicatedScheduler implements SchedulerClients {
  readonly watched: WatchedRegions;
  /** The id of the store that was most recently elected leader of the scheduler's Raft group. */
  leader: number | undefined;
  /** The stores whose addresses a new store or client is given. A store gets the same ones at each of its starts. */
  seeds: readonly number[];
  private readonly seedsOfStores = new Map<number, readonly number[]>();
  /** One per client, and one per incarnation of a node. */
  private readonly discoveries = new WeakMap<Caller | SimulatedClient, Discovery>();
  /** The module instances from which the clients of the scheduler load their code. */
  private readonly code: ModuleScope;
  private readonly timestamps: TimestampOrder;

  constructor(
    private readonly context: ScenarioContext,
    private readonly stores: readonly SimulatedNode<unknown>[],
    private readonly options: ReplicatedSchedulerOptions,
  ) {
    const { founders } = options;
    this.seeds = founders;
    this.code = context.clientCode();
    this.timestamps = new TimestampOrder(context.simulation);
    const disks = stores.map((store) => ({ id: store.id, actor: store.actor, disk: store.addSecondDisk() }));
    this.watched = new WatchedRegions(
      context,
      disks,
      [groupRegion(founders.slice(0, groupSize(founders.length)))],
      true,
      [],
      'production',
    );
  }

  /** Creates the scheduler member for one incarnation of a store. */
  memberOn(interfaces: NodeInterfaces, code: SchedulerMember['code']): SchedulerMember {
    const { address, secondEngine, runtime, isAlive } = interfaces;
    const { founders, config, raft, lifetimeMs } = this.options;
    this.watched.checkDisk(address, `the scheduler's disk of store ${address} at its start`);
    return {
      code,
      founders,
      wasInitialized: false,
      scheduler: { ...config, clusterId: CLUSTER_ID },
      raft,
      lifetimeMs,
      engine: secondEngine!,
      wallClock: () => runtime.now(),
      observer: new IncarnationObserver(this.context, address, this.watched, true, isAlive),
      connect: () => connectionOf(interfaces, this.directoryOf(interfaces)),
      discovery: this.discoveryOf(interfaces),
      elected: () => {
        this.noteLeader(address);
        return () => undefined;
      },
    };
  }

  private noteLeader(storeId: number): void {
    if ((this.leader ?? storeId) !== storeId) this.context.cover('another store became the scheduler');
    this.leader = storeId;
  }

  /** Checks that each disk of the scheduler agrees with the committed entries. */
  checkDisks(): void {
    for (const { id } of this.stores) this.watched.checkDisk(id, `the scheduler's disk of store ${id} at the end`);
  }

  /** The newest state of the scheduler's Raft group. */
  get region(): Region {
    return this.watched.map.regions()[0]!;
  }

  /**
   * The scheduler client for one incarnation of a store. Call it before the other methods that take this incarnation.
   * @param reconnected see `SchedulerSearchOptions`
   */
  clientOfStore(store: NodeInterfaces, reconnected: () => void): SchedulerClient {
    const { address: storeId, call, runtime } = store;
    const seeds = this.seedsOfStores.get(storeId) ?? [...this.seeds, storeId];
    this.seedsOfStores.set(storeId, seeds);
    return this.clientWith(this.discover(store, { call, runtime, seeds }, { storeId, reconnected }));
  }

  clientOf(node: Caller): SchedulerClient {
    return this.clientWith(this.discoveryOf(node));
  }

  clientFor(client: SimulatedClient): SchedulerClient {
    return this.clientWith(this.discoveryFor(client));
  }

  regionsFor(client: SimulatedClient): RegionSource {
    return leaderFirstRegionsOf(this.clientFor(client));
  }

  directoryOf(node: Caller): StoreDirectory {
    return this.discoveryOf(node).directory;
  }

  directoryFor(client: SimulatedClient): StoreDirectory {
    return this.discoveryFor(client).directory;
  }

  /** A transport that drops the messages to stores whose addresses the sender does not know. */
  toKnownStores(sender: Caller, transport: Transport): Transport {
    const directory = this.directoryOf(sender);
    const isKnown = ({ toPeer }: RaftMessage): boolean =>
      toPeer === undefined || directory.get(toPeer.storeId) !== undefined;
    return {
      send: (message) => void (isKnown(message) && transport.send(message)),
      async sendSnapshot(message, chunks) {
        if (isKnown(message)) return transport.sendSnapshot(message, chunks);
        const iterator = chunks[Symbol.asyncIterator]();
        await iterator.next();
        await iterator.return?.();
        throw new Unavailable(`the address of store ${message.toPeer!.storeId} is not known`);
      },
    };
  }

  /** Tells a store the address of the sender of these messages, as the header of a real stream does. */
  hearSender(receiver: Caller, messages: readonly RaftMessage[]): void {
    const storeId = messages[0]?.fromPeer?.storeId ?? 0;
    if (storeId !== 0) this.directoryOf(receiver).hear(storeId, addressOf(storeId));
  }

  private discoveryOf(node: Caller): Discovery {
    return this.discoveries.get(node) ?? this.discover(node, { ...node, seeds: this.seeds });
  }

  private discoveryFor(client: SimulatedClient): Discovery {
    const known = this.discoveries.get(client);
    if (known !== undefined) return known;
    const call: CallNode = (to, method, request, timeoutMs) =>
      client.ask(this.stores[to - 1]!, method, method as never, request as never, timeoutMs);
    const runtime = clientRuntime(this.context.simulation, client.id);
    return this.discover(client, { call, runtime, seeds: this.seeds });
  }

  private discover(
    owner: Caller | SimulatedClient,
    { call, runtime, seeds }: DiscoveryStart,
    options: Partial<DiscoveryOptions> = {},
  ): Discovery {
    const { StoreDirectory } = this.code.load('#cluster/members/store-directory');
    const { Discovery, REFRESH_MS } = this.code.load('#cluster/members/discovery');
    const directory = new StoreDirectory(new Map(seeds.map((id) => [id, addressOf(id)])));
    const ask = async (storeId: number, method: string, request: object, timeoutMs: number): Promise<object> => {
      const isKnown = directory.ids().includes(storeId);
      const outcome = isKnown ? await call(storeId, method, request, timeoutMs) : undefined;
      if (outcome?.kind === 'answered' && outcome.response !== 'unknown') return outcome.response as object;
      throw new Unavailable(`${method}: store ${storeId} is not the scheduler, or does not answer`);
    };
    const discovery = new Discovery({ directory, runtime, call: ask }, { ...options, clusterId: CLUSTER_ID });
    this.discoveries.set(owner, discovery);
    const refresh = async (): Promise<never> => {
      for (;;) {
        await runtime.sleep(REFRESH_MS);
        void discovery.refresh();
      }
    };
    void refresh();
    return discovery;
  }

  private clientWith({ search }: Discovery): SchedulerClient {
    const { SchedulerCallClient } = this.code.load('#cluster/scheduler/scheduler-call-client');
    const client = new SchedulerCallClient(CLUSTER_ID, search.calls, this.options.heartbeatsMax);
    // The prototype of a shared class is frozen, so an assignment could not override its method.
    const value = this.timestamps.checked(client.timestamp.bind(client));
    return Object.defineProperty(client, 'timestamp', { value });
  }
}

interface DiscoveryStart {
  readonly call: CallNode;
  readonly runtime: Pick<Runtime, 'now' | 'sleep' | 'random'>;
  readonly seeds: readonly number[];
}

/** The simulated network delivers by id, so an address only shows that a store is known. */
export function addressOf(storeId: number): string {
  return `store-${storeId}`;
}
