/**
 * The log of one key: one instance of Paxos per slot, and one slot at a time. Each server is acceptor, proposer and
 * learner. The owner of a slot proposes in ballot 0, which needs no first phase, because no ballot is lower. The others
 * wait, and start a higher ballot if they see no progress.
 */
import type { Node } from '#kit/design/replicated-store';
import type { Batch, Command, KeyState, Message, PeerMessage, Vote } from './messages';
import { applyBatch, initialState, isApplied } from './state';
import type { KeyRecord, Storage } from './storage';

const RESEND_MS = 100;
/** How long a server waits for another proposer, at least. It grows with the ballot, so that duels end. */
const PATIENCE_MS = [300, 600, 1000];

interface Proposal {
  readonly ballot: number;
  /** Undefined in the first phase. */
  readonly batch?: Batch;
  /** The acceptors that have answered in this phase. */
  readonly supporters: Set<number>;
  /** The vote with the highest ballot among the promises. */
  highest: Vote | null;
  sentAt: number;
}

export class KeyLog {
  /** The latest command of each client that is not known to be applied. */
  private readonly pending = new Map<number, Command>();
  private proposal: Proposal | undefined;
  /** A message for a later slot, which waits until this server has caught up. */
  private early: { from: number; message: PeerMessage } | undefined;
  /** The highest ballot of this slot that another acceptor has reported. */
  private rival = 0;
  private takeOverAt = 0;

  constructor(
    private readonly key: string,
    private readonly node: Node<Message>,
    private readonly storage: Storage,
    private readonly send: (to: number, message: Message) => void,
  ) {}

  get record(): KeyRecord {
    return this.storage.get(this.key) ?? { state: initialState(this.key, this.node.servers), promised: 0, vote: null };
  }

  get isBusy(): boolean {
    return this.pending.size > 0 || this.proposal !== undefined;
  }

  onRequest(command: Command): void {
    if (isApplied(this.record.state.sessions, command)) return this.reply(command);
    this.enqueue([command]);
    this.proposeAsOwner();
  }

  tick(): void {
    const now = this.node.runtime.now();
    if (this.proposal) {
      if (now - this.proposal.sentAt >= RESEND_MS) this.solicit(this.proposal);
    } else if (this.pending.size > 0 && now >= this.takeOverAt) {
      const { servers, id } = this.node;
      // The remainder of a ballot identifies its proposer.
      const rank = servers.filter((other) => other < id).length;
      this.startPhase((this.round + 1) * servers.length + rank);
    }
  }

  receive(from: number, message: PeerMessage): void {
    const { key } = this;
    const { state } = this.record;
    if (message.type === 'catchUp') {
      if (message.slot > state.slot) this.advance(message.state);
    } else if (message.slot > state.slot) {
      this.early = { from, message };
      this.send(from, { type: 'lagging', key, slot: state.slot });
    } else if (message.slot < state.slot) {
      const needsState = message.type === 'prepare' || message.type === 'accept' || message.type === 'lagging';
      if (needsState) this.send(from, { type: 'catchUp', key, slot: state.slot, state });
    } else this.receiveInSlot(from, message);
  }

  private receiveInSlot(from: number, message: PeerMessage): void {
    switch (message.type) {
      case 'prepare':
        return this.onPrepare(from, message.ballot);
      case 'accept':
        return this.onAccept(from, message.ballot, message.batch);
      case 'promise':
        this.enqueue(message.waiting);
        return this.onPromise(from, message.ballot, message.vote);
      case 'accepted':
        this.enqueue(message.waiting);
        return this.onAccepted(from, message.ballot);
      case 'rejected':
        this.rival = Math.max(this.rival, message.promised);
        if (this.proposal) this.yieldTo(message.promised);
        return;
      case 'chosen':
        return this.advance(applyBatch(this.record.state, message.batch));
      case 'catchUp':
      case 'lagging':
        // Both servers are at the same slot.
        return;
    }
  }

  private get address(): { key: string; slot: number } {
    return { key: this.key, slot: this.record.state.slot };
  }

  /** How often the servers have tried to take over in this slot. */
  private get round(): number {
    return Math.floor(Math.max(this.record.promised, this.rival) / this.node.servers.length);
  }

  private enqueue(commands: readonly Command[]): void {
    for (const command of commands) {
      if (isApplied(this.record.state.sessions, command)) continue;
      if (!this.isBusy) this.wait();
      if (command.sequence > (this.pending.get(command.client)?.sequence ?? 0)) {
        this.pending.set(command.client, command);
      }
    }
  }

  private wait(): void {
    const patience = PATIENCE_MS[Math.min(this.round, PATIENCE_MS.length - 1)]!;
    this.takeOverAt = this.node.runtime.now() + patience + this.node.runtime.random(patience);
  }

  // The acceptor. A repeated message gets the same answer, but is no sign of progress.

  private onPrepare(from: number, ballot: number): void {
    const { state, promised, vote } = this.record;
    if (ballot < promised) return this.send(from, { type: 'rejected', ...this.address, promised });
    if (ballot > promised) {
      this.storage.set(this.key, { state, promised: ballot, vote });
      this.yieldTo(ballot);
    }
    this.send(from, { type: 'promise', ...this.address, ballot, vote, waiting: [...this.pending.values()] });
  }

  private onAccept(from: number, ballot: number, batch: Batch): void {
    const { state, promised, vote } = this.record;
    if (ballot < promised) return this.send(from, { type: 'rejected', ...this.address, promised });
    if (vote?.ballot !== ballot) {
      this.storage.set(this.key, { state, promised: ballot, vote: { ballot, batch } });
      this.yieldTo(ballot);
    }
    this.send(from, { type: 'accepted', ...this.address, ballot, waiting: [...this.pending.values()] });
  }

  // The proposer.

  private yieldTo(ballot: number): void {
    if (this.proposal && this.proposal.ballot < ballot) this.proposal = undefined;
    this.wait();
  }

  private proposeAsOwner(): void {
    const { state, promised, vote } = this.record;
    if (state.owner !== this.node.id || this.proposal || this.pending.size === 0) return;
    if (promised === 0 && vote === null) this.startPhase(0, this.newBatch());
  }

  private newBatch(): Batch {
    return { author: this.node.id, commands: [...this.pending.values()] };
  }

  /** The local acceptor goes first. So the ballot is on disk before anybody hears of it, and is never used again. */
  private startPhase(ballot: number, batch?: Batch): void {
    const proposal: Proposal = { ballot, batch, supporters: new Set(), highest: null, sentAt: 0 };
    this.proposal = proposal;
    if (batch) this.onAccept(this.node.id, ballot, batch);
    else this.onPrepare(this.node.id, ballot);
    this.solicit(proposal);
  }

  private solicit(proposal: Proposal): void {
    const { ballot, batch } = proposal;
    const { address } = this;
    proposal.sentAt = this.node.runtime.now();
    for (const id of this.node.servers) {
      if (id === this.node.id || proposal.supporters.has(id)) continue;
      this.send(id, batch ? { type: 'accept', ...address, ballot, batch } : { type: 'prepare', ...address, ballot });
    }
  }

  private onPromise(from: number, ballot: number, vote: Vote | null): void {
    const { proposal } = this;
    if (!proposal || proposal.batch || proposal.ballot !== ballot) return;
    if (vote && vote.ballot > (proposal.highest?.ballot ?? -1)) proposal.highest = vote;
    if (!this.reachesMajority(proposal, from)) return;
    this.startPhase(proposal.ballot, proposal.highest?.batch ?? this.newBatch());
  }

  private onAccepted(from: number, ballot: number): void {
    const { proposal } = this;
    if (!proposal?.batch || proposal.ballot !== ballot || !this.reachesMajority(proposal, from)) return;
    const { batch } = proposal;
    for (const id of this.node.servers) {
      if (id !== this.node.id) this.send(id, { type: 'chosen', ...this.address, batch });
    }
    this.advance(applyBatch(this.record.state, batch));
  }

  private reachesMajority(proposal: Proposal, supporter: number): boolean {
    return proposal.supporters.add(supporter).size > this.node.servers.length / 2;
  }

  // The learner.

  /** Opens a later slot. The old vote can go, because `state` includes the outcome of its slot. */
  private advance(state: KeyState): void {
    this.storage.set(this.key, { state, promised: 0, vote: null });
    this.proposal = undefined;
    this.rival = 0;
    this.wait();
    for (const command of this.pending.values()) {
      if (!isApplied(state.sessions, command)) continue;
      this.pending.delete(command.client);
      this.reply(command);
    }
    const { early } = this;
    if (early && early.message.slot <= state.slot) {
      this.early = undefined;
      this.receive(early.from, early.message);
    }
    this.proposeAsOwner();
  }

  /** A `get` may return any value from its own slot on: each of them was current at some time after its call. */
  private reply({ client, sequence, operation }: Command): void {
    const { value, sessions } = this.record.state;
    const session = sessions[client];
    if (session?.sequence !== sequence) return;
    this.send(client, { type: 'reply', sequence, result: operation.kind === 'get' ? value : session.result });
  }
}
