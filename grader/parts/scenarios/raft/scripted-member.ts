import type { ScenarioContext } from '#harness/scenario/context';
import type { NodeCode } from '#harness/scenario/node-code';
import { RaftDisk } from '#harness/scenario/raft/raft-disk';
import { RaftDriver } from '#harness/scenario/raft/raft-driver';
import type { RaftMember } from '#harness/scenario/raft/raft-group';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import type { RaftConfig } from '#kit/raft/config';
import type { MemoryRaftStorage } from '#kit/raft/storage';

import { withLongQueue } from './long-queue';

/** The configuration of a member. `random` defaults to the store's random number generator. */
export type MemberConfig = Omit<RaftConfig, 'random'> & Partial<Pick<RaftConfig, 'random'>>;

export interface MemberService {
  readonly driver: RaftDriver;
  readonly code: NodeCode;
  /** Tells the debugger that no crash loses a part of the node's state. See `ScriptedMember.restart`. */
  readonly isAlwaysDurable: true;
}

/** One node of a group, on a store of its own, which has its own instance of the solution's code. */
export class ScriptedMember implements RaftMember {
  private constructor(
    readonly config: MemberConfig,
    readonly store: SimulatedNode<MemberService>,
  ) {}

  static async start(
    context: ScenarioContext,
    config: MemberConfig,
    storage?: MemoryRaftStorage,
  ): Promise<ScriptedMember> {
    const disk = new RaftDisk(storage);
    const store = context.store<MemberService>(async ({ runtime }, code) => {
      const Node = withLongQueue(context, code.load('#cluster/raft-node').RaftNode);
      const driver = new RaftDriver(Node, { random: (bound) => runtime.random(bound), ...config }, disk);
      return { driver, code, isAlwaysDurable: true };
    });
    await store.start();
    return new ScriptedMember(config, store);
  }

  get id(): number {
    return this.config.id;
  }

  /** The node's name in the trace. */
  get actor(): string {
    return this.store.actor;
  }

  get driver(): RaftDriver {
    return this.store.service!.driver;
  }

  /** The modules of the running node. A test must use them if it passes the node's state to a function directly. */
  get code(): NodeCode {
    return this.store.service!.code;
  }

  /** Persists the node's whole state, crashes the node, and restarts it from its disk. */
  async restart(): Promise<void> {
    this.driver.persistState();
    this.store.crash();
    await this.store.start();
  }
}
