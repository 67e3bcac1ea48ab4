import { GroupWatcher } from '#harness/checkers/raft/group-watcher';
import type { RaftInvariant } from '#harness/checkers/raft/raft-invariant';
import type { ModuleScope } from '#harness/simulation/code-source';
import type { ScenarioContext } from '#harness/scenario/context';
import { RaftDisk } from '#harness/scenario/raft/raft-disk';
import { RaftGroup, type RaftMember } from '#harness/scenario/raft/raft-group';
import { type RaftHome, RaftHost } from '#harness/scenario/raft/raft-host';
import { RaftObservations } from '#harness/scenario/raft/raft-observations';
import type { SimulatedNode, NodeInterfaces } from '#harness/simulation/simulated-node';
import type { RaftConfig } from '#kit/raft/config';
import type { MemoryRaftStorage } from '#kit/raft/storage';

export interface SimulatedRaftOptions extends Pick<RaftHome, 'mode' | 'tickMs' | 'diskMs'> {
  readonly nodes: number;
  readonly config: Omit<RaftConfig, 'id' | 'members' | 'random'>;
  /** Returns the settings that override `config` for one node. */
  readonly configOf?: (node: number) => Partial<RaftConfig>;
  /**
   * Returns the initial storage of a node. If this is given, the node's `RaftConfig` lists no members. Default: all
   * nodes are members of a new group.
   */
  readonly storage?: (node: number) => MemoryRaftStorage;
  /** Checks to run besides the invariants of Raft: more invariants, and observers that report coverage. */
  readonly invariants: readonly RaftInvariant[];
}

export type RaftStore = SimulatedNode<RaftHost>;

/**
 * A Raft group that runs by itself in the simulation, with one store per node. All properties of Raft are checked at
 * every event.
 */
export class SimulatedRaftGroup extends RaftGroup<RaftMember> {
  readonly stores: readonly RaftStore[];
  private readonly homes: readonly RaftHome[];
  private readonly incarnations: number[];

  constructor(
    context: ScenarioContext,
    private readonly options: SimulatedRaftOptions,
  ) {
    super();
    const { simulation } = context;
    const disks = Array.from({ length: options.nodes }, (_, i) => new RaftDisk(options.storage?.(i + 1)));
    const observations = new RaftObservations(context.tactics);
    const watcher = new GroupWatcher((node) => this.disk(node), [...options.invariants, observations]);
    this.homes = disks.map((disk) => ({ ...options, simulation, watcher, disk }));
    this.incarnations = disks.map(() => 0);
    this.stores = disks.map(() =>
      context.store((interfaces, code) => this.boot(observations.reportingSends(interfaces), code)),
    );
    for (const store of this.stores) {
      store.ownData = this.disk(store.id);
      const name = `node ${store.id}`;
      simulation.names.set(store.actor, name);
      simulation.note(store.actor, 'subject', () => ({ name, kind: 'store' }));
      this.add({
        id: store.id,
        get driver() {
          return store.service?.driver;
        },
      });
    }
    simulation.invariant(() => watcher.checkTouched());
  }

  private async boot(interfaces: NodeInterfaces, code: ModuleScope): Promise<RaftHost> {
    const { RaftNode: Node } = code.load('#cluster/raft-node');
    const members = this.options.storage === undefined ? this.stores.map((store) => store.id) : [];
    const config = { ...this.options.config, ...this.options.configOf?.(interfaces.address), members };
    const incarnation = ++this.incarnations[interfaces.address - 1]!;
    const host = new RaftHost(this.homes[interfaces.address - 1]!, interfaces, { Node, config, incarnation });
    host.start();
    return host;
  }

  /** Whether the nodes apply committed entries. */
  get applies(): boolean {
    return this.options.mode === 'ready';
  }

  async start(): Promise<void> {
    for (const store of this.stores) await store.start();
  }

  /** The disk of a node, by its id. */
  disk(node: number): RaftDisk {
    return this.homes[node - 1]!.disk;
  }

  /** The store of the running leader with the highest term. */
  leadingStore(): RaftStore | undefined {
    const latest = Math.max(...this.leaders().map((id) => this.status(id).term));
    const leader = this.leaders().find((id) => this.status(id).term === latest);
    return leader === undefined ? undefined : this.stores[leader - 1];
  }
}
