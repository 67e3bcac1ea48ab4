import type { SchedulerMember } from '#cluster/assemble-store';
import { type RegionSource, regionsOf } from '#cluster/client/region-cache';
import type { RaftFeatures } from '#cluster/profiles';
import type * as CallClientFile from '#cluster/scheduler/scheduler-call-client';
import type { SchedulerConfig } from '#cluster/scheduler/scheduler-config';
import { groupRegion, groupSize } from '#cluster/scheduler-group/group-region';
import type * as SearchFile from '#cluster/scheduler-group/scheduler-search';
import type { ModuleScope } from '#harness/scenario/code-source';
import type { ScenarioContext } from '#harness/scenario/context';
import { CLUSTER_ID, type SchedulerClients } from '#harness/scenario/scheduler/scheduler-access';
import { TimestampOrder } from '#harness/scenario/scheduler/timestamp-order';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import type { CallNode, NodeInterfaces, SimulatedNode } from '#harness/simulation/simulated-node';
import type { Runtime } from '#kit/runtime';
import type { SchedulerClient } from '#kit/scheduler-client';
import { Unavailable } from '#kit/unavailable';
import type { Region } from '#kit/wire/meta';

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
}

/**
 * A scheduler that is replicated as in a real cluster: it is a Raft group that runs on the stores, and uses a second
 * disk on each. The invariants of Raft and of stores are checked for this group, too.
 */
export class ReplicatedScheduler implements SchedulerClients {
  readonly watched: WatchedRegions;
  /** The id of the store that was most recently elected leader of the scheduler's Raft group. */
  leader: number | undefined;
  /** The module instances from which the clients of the scheduler load their code. */
  private readonly code: ModuleScope;
  private readonly timestamps: TimestampOrder;

  constructor(
    private readonly context: ScenarioContext,
    private readonly stores: readonly SimulatedNode<unknown>[],
    private readonly options: ReplicatedSchedulerOptions,
  ) {
    const { founders } = options;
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
  memberOn(interfaces: NodeInterfaces): SchedulerMember {
    const { address, secondEngine, runtime, isAlive } = interfaces;
    const { founders, config, raft, lifetimeMs } = this.options;
    this.watched.checkDisk(address, `the scheduler's disk of store ${address} at its start`);
    return {
      founders,
      wasInitialized: false,
      scheduler: { ...config, clusterId: CLUSTER_ID },
      raft,
      lifetimeMs,
      engine: secondEngine!,
      wallClock: () => runtime.now(),
      observer: new IncarnationObserver(this.context.simulation, address, this.watched, true, isAlive),
      connect: () => connectionOf(interfaces),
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

  /** @param reconnected see `SchedulerSearchOptions` */
  clientOf({ call, runtime }: Pick<NodeInterfaces, 'call' | 'runtime'>, reconnected?: () => void): SchedulerClient {
    return this.search(call, runtime, reconnected);
  }

  clientFor(client: SimulatedClient): SchedulerClient {
    const call: CallNode = (to, method, request, timeoutMs) =>
      client.ask(this.stores[to - 1]!, method, method as never, request as never, timeoutMs);
    return this.search(call, clientRuntime(this.context.simulation, client.id));
  }

  regionsFor(client: SimulatedClient): RegionSource {
    return regionsOf(this.clientFor(client));
  }

  private search(
    call: CallNode,
    runtime: Pick<Runtime, 'now' | 'sleep' | 'random'>,
    reconnected?: () => void,
  ): SchedulerClient {
    const candidates = this.stores.map(({ id }) => candidate(id, call));
    const { SchedulerCallClient } = this.code.load<typeof CallClientFile>('#cluster/scheduler/scheduler-call-client');
    const { SchedulerSearch } = this.code.load<typeof SearchFile>('#cluster/scheduler-group/scheduler-search');
    const client = new SchedulerCallClient(CLUSTER_ID, new SchedulerSearch(candidates, runtime, { reconnected }).calls);
    client.timestamp = this.timestamps.checked(client.timestamp.bind(client));
    return client;
  }
}

function candidate(storeId: number, call: CallNode): SearchFile.Candidate {
  return {
    async call(method, request, timeoutMs) {
      const outcome = await call(storeId, method, request, timeoutMs);
      if (outcome.kind === 'answered' && outcome.response !== 'unknown') return outcome.response as object;
      throw new Unavailable(`${method}: store ${storeId} is not the scheduler, or does not answer`);
    },
  };
}
