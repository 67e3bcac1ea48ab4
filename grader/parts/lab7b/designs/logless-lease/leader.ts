/**
 * The leader of one term. It works in rounds: it executes all waiting commands, pushes the resulting state, and answers
 * when a majority has stored it. While it has a lease, it answers reads alone.
 */
import type { Node } from '#kit/design/replicated-store';
import { majorityOf, peersOf } from './group';
import type { Message, MessageOf } from './messages';
import type { Replica } from './replica';
import { execute, resultOf, type Command, type State } from './state';
import { LEASE_MS, RESIGN_MS } from './timing';

/** A command that waits for its result. `via` is its client, or the server that has relayed it. */
interface Waiting {
  readonly command: Command;
  readonly via: number;
}

export class Leader {
  private readonly term: number;
  private readonly electedAt: number;
  /** The latest state of this term that a majority has stored. */
  private committed: State | undefined;
  /** The commands of the round that runs, if any, and those of the next one. */
  private round: Waiting[] | undefined;
  private queue: Waiting[] = [];
  /** The servers that have the latest state on disk. */
  private readonly holders = new Set<number>();
  /** Per follower: when the latest push that it has answered was sent. */
  private readonly contacts = new Map<number, number>();
  private isRetired = false;

  constructor(
    private readonly node: Node<Message>,
    private readonly replica: Replica,
  ) {
    this.term = replica.current.term;
    this.electedAt = node.runtime.now();
    // The first round has no commands. It commits the inherited state under a stamp of this term.
    this.startRound();
  }

  retire(): void {
    this.isRetired = true;
  }

  hasLostMajority(): boolean {
    return this.node.runtime.now() > Math.max(this.electedAt, this.lastMajorityContact()) + RESIGN_MS;
  }

  /** Sends the heartbeats, and the state to all that lack it. */
  push(): void {
    const { stamp, state } = this.replica.current;
    const sentAt = this.node.runtime.now();
    for (const peer of peersOf(this.node)) {
      const missing = this.holders.has(peer) ? null : state;
      this.node.send(peer, { type: 'push', term: this.term, version: stamp.version, state: missing, sentAt });
    }
  }

  onRequest(via: number, command: Command): void {
    if (command.operation.kind === 'get' && this.committed !== undefined && this.hasLease()) {
      return this.reply({ command, via }, this.committed);
    }
    // A read without a lease goes through a round, as does a repeated update.
    this.queue.push({ command, via });
    if (this.round === undefined) this.startRound();
  }

  onStored(from: number, { term, stamp, sentAt }: MessageOf<'stored'>): void {
    if (term !== this.term) return;
    // The follower's loyalty began after the push was sent, however long the answer took.
    this.contacts.set(from, Math.max(sentAt, this.contacts.get(from) ?? -Infinity));
    if (stamp.term === this.term) this.countHolder(from, stamp.version);
  }

  private startRound(): void {
    this.round = this.queue;
    this.queue = [];
    const state = this.round.reduce((before, { command }) => execute(before, command), this.replica.current.state);
    const version = this.replica.current.stamp.version + 1;
    this.holders.clear();
    this.replica.update({ stamp: { term: this.term, version }, state });
    this.push();
    this.replica.whenSynced(() => this.countHolder(this.node.id, version));
  }

  private countHolder(server: number, version: number): void {
    if (this.isRetired || version !== this.replica.current.stamp.version) return;
    this.holders.add(server);
    if (this.round === undefined || this.holders.size < majorityOf(this.node)) return;
    this.committed = this.replica.current.state;
    for (const waiting of this.round) this.reply(waiting, this.committed);
    this.round = undefined;
    if (this.queue.length > 0) this.startRound();
  }

  private hasLease(): boolean {
    return this.node.runtime.now() < this.lastMajorityContact() + LEASE_MS;
  }

  /** The leader itself completes the majority. */
  private lastMajorityContact(): number {
    return [...this.contacts.values()].sort((a, b) => b - a)[majorityOf(this.node) - 2] ?? -Infinity;
  }

  private reply({ command, via }: Waiting, state: State): void {
    const result = resultOf(state, command);
    if (result === undefined) return;
    this.node.send(via, { type: 'reply', client: command.client, sequence: command.sequence, result });
  }
}
