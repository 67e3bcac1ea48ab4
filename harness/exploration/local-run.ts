import { bytesOf } from '#kit/bytes';
import type { RaftConfig } from '#kit/raft/config';
import type { RaftState } from '#kit/raft/state';
import type { ConfChangeV2, HardState, Message } from '#kit/wire/raft';
import { RaftDisk } from '#harness/scenario/raft/raft-disk';
import { RaftDriver, type RaftNodeClass } from '#harness/scenario/raft/raft-driver';
import type { MessageTable } from '#harness/exploration/message-table';
import type { ModuleScope } from '#harness/simulation/code-source';

/** An input of a node. `message` is the number of a message in the `MessageTable`. */
export type Input =
  | { readonly kind: 'deliver'; readonly message: number }
  /** The node's election timeout expires. This is one input, instead of one per tick. */
  | { readonly kind: 'campaign' }
  | { readonly kind: 'propose' }
  /** A leader proposes the next one of `GroupCode.changes`. */
  | { readonly kind: 'change' }
  /** A leader's heartbeat is due. */
  | { readonly kind: 'heartbeat' }
  /** The node crashes, and restarts from its disk. */
  | { readonly kind: 'restart' };

export interface GroupCode {
  readonly members: readonly number[];
  /** Returns a new instance of the solution's code. It is called whenever a node starts, in every replay. */
  readonly code: (node: number) => { readonly RaftNode: RaftNodeClass } & Pick<ModuleScope, 'within'>;
  readonly replicates: boolean;
  /** Returns the configuration of a node. The default configuration enables only the features of lab2a. */
  readonly config?: (node: number) => Partial<RaftConfig>;
  /**
   * The membership changes that each leader proposes, in this order. If there are any, the nodes also apply committed
   * entries. Default: none.
   */
  readonly changes?: readonly ConfChangeV2[];
}

/** An election timeout that never expires. Elections begin only with the `campaign` input. */
const ELECTION_TICKS = 1_000_000;

/**
 * Runs one node on a sequence of inputs, and persists its state after each input. This class is kept minimal for speed:
 * an exploration cannot copy a node, so it replays every sequence from the start.
 */
export class LocalRun {
  incarnations = 0;
  private readonly disk = new RaftDisk();
  private driver: RaftDriver;
  private within!: NonNullable<ModuleScope['within']>;
  private proposals = 0;
  private changes = 0;

  constructor(
    private readonly group: GroupCode,
    private readonly id: number,
    private readonly messages: MessageTable,
  ) {
    this.driver = this.start();
  }

  private start(): RaftDriver {
    const { members, replicates, code, config: more } = this.group;
    const ticks = { electionTicks: ELECTION_TICKS, heartbeatTicks: 1 };
    const config: RaftConfig = { id: this.id, members, replicates, ...ticks, random: () => 0, ...more?.(this.id) };
    this.incarnations++;
    const { RaftNode, within } = code(this.id);
    this.within = within ?? ((call) => call());
    return this.within(() => new RaftDriver(RaftNode, config, this.disk));
  }

  /**
   * Gives the node one input.
   * @returns the messages that the node sends
   */
  take(input: Input): readonly Message[] {
    // A restart replaces `within`, so these are two calls.
    this.within(() => this.perform(input));
    return this.within(() => this.settle());
  }

  private settle(): readonly Message[] {
    if (this.group.changes !== undefined) return this.driver.settle().flatMap(({ messages }) => messages);
    this.driver.persistState();
    return this.driver.node.takeMessages();
  }

  private perform(input: Input): void {
    const { node } = this.driver;
    switch (input.kind) {
      case 'deliver':
        return node.step(this.messages.copy(input.message));
      case 'campaign':
        return node.campaign();
      case 'propose':
        return void node.propose(bytesOf(`${this.id}.${++this.proposals}`));
      case 'change':
        return this.proposeChange();
      case 'heartbeat':
        return node.tick();
      case 'restart':
        this.driver = this.start();
    }
  }

  /** Proposes the next membership change. If the node refuses it, the change is skipped. */
  private proposeChange(): void {
    const change = this.group.changes![this.changes++ % this.group.changes!.length]!;
    try {
      this.driver.node.proposeConfChangeV2(change);
    } catch (error) {
      if ((error as { code?: unknown }).code !== 'ConfChangeRefused') throw error;
    }
  }

  inspect(): Readonly<RaftState> {
    return this.driver.node.inspect();
  }

  persisted(): HardState {
    return this.disk.hardState();
  }
}
