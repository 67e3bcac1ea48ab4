import { wholeRegion } from '#cluster/keys/whole-region';
import { GroupWatcher } from '#harness/checkers/raft/group-watcher';
import type { RaftInvariant } from '#harness/checkers/raft/raft-invariant';
import { DurableDisk } from '#harness/checkers/store/durable-disk';
import type { ModuleScope } from '#harness/simulation/code-source';
import type { ScenarioContext } from '#harness/scenario/context';
import { describeStatus } from '#harness/scenario/raft/describe-status';
import { RaftObservations } from '#harness/scenario/raft/raft-observations';
import { Figures } from '#harness/scenario/replicator/figures';
import { LogWriter } from '#harness/scenario/replicator/log-writer';
import { ReplicatorChecks } from '#harness/scenario/replicator/replicator-checks';
import { type ReplicatorHome, ReplicatorStore, type StoreSpeed } from '#harness/scenario/replicator/replicator-store';
import { actorName } from '#harness/simulation/address';
import type { NodeInterfaces, SimulatedNode } from '#harness/simulation/simulated-node';
import { quantity } from '#kit/quantity';
import type { RaftConfig } from '#kit/raft/config';

export interface ReplicatorOptions {
  readonly stores: number;
  readonly speed: StoreSpeed;
  readonly config: Omit<RaftConfig, 'id' | 'members' | 'random'>;
  /** Observers that report coverage. They run besides the invariants of Raft. */
  readonly invariants: readonly RaftInvariant[];
}

export type ReplicatorNode = SimulatedNode<ReplicatorStore>;

/**
 * Stores with the solution's replicator (part lab5d) in the simulation. All properties of Raft and of the replicator
 * are checked during the run.
 */
export class ReplicatorGroup {
  readonly stores: readonly ReplicatorNode[];
  /** The performance counters since the last call of `count`. */
  figures = new Figures();
  /** The ids of the stores whose disks are stalled, and start no new write. */
  readonly stalledDisks = new Set<number>();
  private readonly home: ReplicatorHome;
  private readonly incarnations: number[];

  constructor(
    context: ScenarioContext,
    private readonly options: ReplicatorOptions,
  ) {
    const { simulation } = context;
    const region = wholeRegion(options.stores);
    const observations = new RaftObservations(context.tactics);
    this.stores = region.peers.map(() =>
      context.store((interfaces, code) => this.boot(observations.reportingSends(interfaces), code)),
    );
    this.incarnations = this.stores.map(() => 0);
    const checks = new ReplicatorChecks(this.stores.map(({ disk }) => new DurableDisk(disk, region.id)));
    const watcher = new GroupWatcher((node) => checks.durable(node), [...options.invariants, observations], actorName);
    this.home = {
      simulation,
      watcher,
      checks,
      figures: () => this.figures,
      speed: options.speed,
      stalledDisks: this.stalledDisks,
    };
    for (const store of this.stores)
      simulation.note(store.actor, 'subject', () => ({ name: store.actor, kind: 'store' }));
    simulation.invariant(() => watcher.checkTouched());
  }

  private async boot(interfaces: NodeInterfaces, code: ModuleScope): Promise<ReplicatorStore> {
    const { address: storeId, engine, runtime } = interfaces;
    const given = code.load('#cluster/store/disk/bootstrap');
    const loader = code.load('#cluster/store/disk/load-peers');
    const { RaftNode } = code.load('#cluster/raft-node');
    const { Replicator: ReplicatorClass } = code.load('#labs/lab5d/replicator');
    const incarnation = ++this.incarnations[storeId - 1]!;
    await engine.open();
    await given.bootstrap(engine, { clusterId: 1, storeId, regions: [wholeRegion(this.options.stores)] });
    const [peer] = await loader.loadPeers(engine);
    const { region, raftState, storage } = peer!;
    const members = region.peers.map(({ id }) => id);
    const node = new RaftNode(
      { ...this.options.config, id: storeId, members, random: (bound) => runtime.random(bound) },
      storage,
    );
    const log = new LogWriter(actorName(storeId), region.id, raftState);
    const store = new ReplicatorStore(this.home, interfaces, { node, log, incarnation, ReplicatorClass, code });
    store.start();
    return store;
  }

  async start(): Promise<void> {
    for (const store of this.stores) await store.start();
  }

  /** Starts new performance counters, and returns them. */
  count(): Figures {
    return (this.figures = new Figures());
  }

  /** The running store that leads the latest term. */
  leader(): ReplicatorNode | undefined {
    const termOf = ({ service }: ReplicatorNode): number => service!.node.status().term;
    return this.stores
      .filter(({ service }) => service?.node.status().role === 'leader')
      .reduce<ReplicatorNode | undefined>(
        (latest, store) => (latest === undefined || termOf(store) > termOf(latest) ? store : latest),
        undefined,
      );
  }

  /** Whether all stores are running, have applied all committed entries, and have no unanswered command. */
  isIdle(): boolean {
    const commit = this.leader()?.service?.node.status().commit;
    return (
      commit !== undefined &&
      this.stores.every(({ service }) => service?.unanswered === 0 && service.applied === commit)
    );
  }

  /** One line per store. */
  describe(): string {
    return this.stores
      .map(({ actor, service }) => {
        if (service === undefined) return `  ${actor} is down`;
        return (
          `  store ${describeStatus(service.node.status())}, ` +
          `${quantity(service.unanswered, 'command')} without an answer`
        );
      })
      .join('\n');
  }
}
