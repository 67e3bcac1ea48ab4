import type { RaftNode } from '#cluster/raft-node';
import type { GroupWatcher, Watched } from '#harness/checkers/raft/group-watcher';
import { type Basis, basisOf, checkPersisted } from '#harness/checkers/raft/invariants/persisted-before-sent';
import { MessagesUnchanged } from '#harness/checkers/raft/invariants/messages-unchanged';
import { checkApplied, checkContents, checkEntries } from '#harness/checkers/raft/invariants/ready-order';
import type { RaftDisk } from '#harness/scenario/raft/raft-disk';
import { RaftDriver, isConfChange } from '#harness/scenario/raft/raft-driver';
import { describeState } from '#harness/trace/describe-state';
import { StateNotes } from '#harness/scenario/state-notes';
import { actorName } from '#harness/simulation/address';
import type { NodeInterfaces } from '#harness/simulation/simulated-node';
import type { Simulation } from '#harness/simulation/simulation';
import { bytesOf, equalBytes } from '#kit/bytes';
import type { RaftConfig } from '#kit/raft/config';
import { messageName } from '#kit/raft/message';
import type { Ready } from '#kit/raft/ready';
import { ConfChange, type ConfChangeV2, type Message, MessageType } from '#kit/wire/raft';
import { raftMessageNote } from '#harness/trace/describe-ready';

/** How the host takes the node's output. `messages` is for parts 2aa and 2ab, which have no `ready` yet. */
export type HostMode = 'messages' | 'ready';

/** The objects that all incarnations of one store share. */
export interface RaftHome {
  readonly simulation: Simulation;
  readonly watcher: GroupWatcher;
  readonly disk: RaftDisk;
  readonly mode: HostMode;
  readonly tickMs: number;
  /** Returns the duration of the next write in virtual milliseconds; 0 means that it completes immediately. */
  readonly diskMs: () => number;
}

export interface Started {
  readonly Node: typeof RaftNode;
  readonly config: Omit<RaftConfig, 'id' | 'random'>;
  readonly incarnation: number;
}

/**
 * Drives one incarnation of a node automatically, in the simulation: timers tick it, the network delivers its messages,
 * and the output of the node is handled after each event. A crash can happen between any two steps. During a write to
 * the disk, ticks, messages and proposals continue.
 */
export class RaftHost {
  readonly driver: RaftDriver;
  private readonly incarnation: number;
  private isWriting = false;
  private shown = '';
  /** The reads that are waiting until this node may answer them. */
  private readonly reads: { readonly context: Uint8Array; readonly resolve: (applied: number) => void }[] = [];
  private lastRead = 0;
  private readonly notes: StateNotes;

  constructor(
    private readonly home: RaftHome,
    private readonly interfaces: NodeInterfaces,
    { Node, config, incarnation }: Started,
  ) {
    const { address: storeId, runtime } = interfaces;
    this.driver = new RaftDriver(Node, { ...config, id: storeId, random: (bound) => runtime.random(bound) }, home.disk);
    this.incarnation = incarnation;
    this.notes = new StateNotes(home.simulation, actorName(storeId));
  }

  /**
   * Starts to deliver ticks and messages. The first tick comes after a random fraction of the interval, so that nodes
   * do not tick in lockstep.
   */
  start(): void {
    const { runtime, messages } = this.interfaces;
    messages.onMessage((_, __, message) => this.handle((node) => node.step(message as Message)));
    runtime.setTimer(runtime.random(this.home.tickMs) + 1, () => this.tick());
    this.handle(() => undefined);
  }

  private tick(): void {
    this.interfaces.runtime.setTimer(this.home.tickMs, () => this.tick());
    this.handle((node) => node.tick());
  }

  /** @returns `undefined` if this node does not lead */
  propose(data: Uint8Array): { index: number; term: number } | undefined {
    return this.handleProposal((node) => node.propose(data));
  }

  /** @returns `undefined` if this node does not lead, or refuses the change */
  proposeConfChange(change: ConfChange): { index: number; term: number } | undefined {
    return this.handleProposal((node) => node.proposeConfChange(change, ConfChange.encode(change).finish()));
  }

  /** @returns `undefined` if this node does not lead, or refuses the change */
  proposeConfChangeV2(change: ConfChangeV2): { index: number; term: number } | undefined {
    return this.handleProposal((node) => node.proposeConfChangeV2(change));
  }

  transferLeader(target: number): void {
    this.handle((node) => node.transferLeader(target));
  }

  /**
   * Starts a read that bypasses the log (part lab5b), and resolves when this node may answer it.
   * @returns the node's applied index at that time
   */
  read(): Promise<number> {
    const context = bytesOf(`${this.interfaces.address}.${this.incarnation}.${++this.lastRead}`);
    return new Promise((resolve) => {
      this.reads.push({ context, resolve });
      this.handle((node) => node.readIndex(context));
    });
  }

  private answerReads(): void {
    for (const readable of this.driver.node.takeReadable()) {
      const i = this.reads.findIndex(({ context }) => equalBytes(context, readable));
      if (i >= 0) this.reads.splice(i, 1)[0]!.resolve(this.home.disk.appliedIndex);
    }
  }

  /** Discards the applied entries from memory. The disk keeps them. */
  compact(): void {
    this.handle((node) => node.compact(node.status().applied));
  }

  private handleProposal<Result>(proposal: (node: RaftNode) => Result): Result | undefined {
    try {
      return this.handle(proposal);
    } catch (error) {
      const { code } = error as { code?: unknown };
      if (code === 'NotLeader' || code === 'ConfChangeRefused') return undefined;
      throw error;
    }
  }

  private handle<Result>(event: (node: RaftNode) => Result): Result {
    const result = event(this.driver.node);
    this.answerReads();
    this.settle();
    this.answerReads();
    this.show();
    return result;
  }

  private settle(): void {
    if (this.home.mode === 'messages') this.persistAndSend();
    else if (!this.isWriting) this.driver.settle((ready) => this.take(ready));
  }

  private persistAndSend(): void {
    const messages = this.driver.node.takeMessages();
    const unpersisted = this.driver.unpersisted();
    if (unpersisted !== undefined) {
      if (!this.interfaces.step()) return;
      this.home.disk.persist(unpersisted);
      if (!this.interfaces.step()) return;
    }
    this.send(messages, this.basesOf(messages));
  }

  /**
   * Handles a `Ready`, either immediately or after the delay of the disk.
   * @returns whether the caller can handle the next `Ready` now
   */
  private take(ready: Ready): boolean {
    checkContents(this.interfaces.address, ready, this.driver.node.inspect().log);
    const bases = this.basesOf(ready.messages);
    if (!this.interfaces.step()) return false;
    const delay = this.home.diskMs();
    if (delay === 0) return this.finish(ready, bases);
    this.isWriting = true;
    const handedOut = new MessagesUnchanged(ready.messages);
    this.interfaces.runtime.setTimer(delay, () => {
      handedOut.check(this.interfaces.address);
      if (!this.finish(ready, bases)) return;
      this.isWriting = false;
      this.handle(() => undefined);
    });
    return false;
  }

  /**
   * Completes a `Ready`: persists its state, sends its messages, applies its committed entries, and calls `advance`.
   * @returns false if the store crashed during these steps
   */
  private finish(ready: Ready, bases: readonly Basis[]): boolean {
    const { disk } = this.home;
    const { address: storeId } = this.interfaces;
    disk.install(ready.snapshot);
    checkEntries(storeId, ready.entries, disk);
    disk.persist(ready);
    if (!this.interfaces.step()) return false;
    this.send(ready.messages, bases);
    checkApplied(storeId, ready.committedEntries, disk);
    if (!this.interfaces.step()) return false;
    // Check the state before a membership change is applied: the commits so far were made under the old configuration.
    if (ready.committedEntries.some(isConfChange)) this.home.watcher.check(this.watched());
    this.driver.apply(ready.committedEntries);
    if (!this.interfaces.step()) return false;
    this.driver.node.advance(ready);
    return true;
  }

  /**
   * Sends messages, and checks that the state that each depends on is durable. The node can crash after each message.
   */
  private send(messages: readonly Message[], bases: readonly Basis[]): void {
    messages.forEach((message, i) => {
      if (!this.interfaces.isAlive()) return;
      if (message.msgType === MessageType.MsgRequestVoteResponse && !message.reject)
        this.home.watcher.grantsVote(message);
      this.interfaces.messages.send(message.to, messageName(message.msgType), message, {
        summary: () => raftMessageNote(message),
        sending: () => checkPersisted(message, bases[i]!, this.home.disk),
      });
    });
  }

  private basesOf(messages: readonly Message[]): readonly Basis[] {
    return messages.map((message) => basisOf(message, this.driver.node.inspect()));
  }

  private watched(): Watched {
    return {
      state: this.driver.node.inspect(),
      incarnation: this.incarnation,
      isAlive: () => this.interfaces.isAlive(),
    };
  }

  /** Checks the invariants on the node's current state, and records the state in the trace if it changed. */
  private show(): void {
    if (!this.interfaces.isAlive()) return;
    const { node } = this.driver;
    this.home.watcher.touch(this.watched());
    const { role, term, commit, applied, leader } = node.status();
    const shown = `${role} ${term} ${commit} ${applied} ${leader}`;
    if (shown !== this.shown) {
      this.shown = shown;
      this.home.simulation.record(actorName(this.interfaces.address), 'status', {
        role,
        term,
        commit,
        applied,
        leader,
      });
    }
    // Hide the stable index in the lab parts that have no `Ready` yet, because it never advances there.
    const hidden = this.home.mode === 'messages' ? { stable: '' } : {};
    this.notes.show(() => ({ ...describeState(node.inspect()), ...hidden }));
  }
}
