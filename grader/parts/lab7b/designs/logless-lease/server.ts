/**
 * A store without a log. A leader replicates whole states, and a follower keeps the newest that it has seen. Only a
 * server whose state is as new as those of a majority is elected. This file has the follower and the election.
 */
import type { Node } from '#kit/design/replicated-store';
import type { Engine } from '#kit/engine';
import { broadcast, majorityOf } from './group';
import { Leader } from './leader';
import { compareStamps, type Message, type MessageOf, type Stamp } from './messages';
import { Replica } from './replica';
import { ELECTION_MS, ELECTION_SPREAD_MS, HEARTBEAT_MS, LOYALTY_MS } from './timing';

export async function startServer(node: Node<Message>, engine: Engine): Promise<void> {
  new Server(node, await Replica.load(engine)).start();
}

type Role =
  | { readonly name: 'follower' }
  | { readonly name: 'pollster'; readonly nonce: number; readonly supporters: Set<number> }
  | { readonly name: 'candidate'; readonly supporters: Set<number> }
  | { readonly name: 'leader'; readonly leader: Leader };

class Server {
  private role: Role = { name: 'follower' };
  /** The sender and the time of the latest push of the current term. */
  private lastPush: { readonly from: number; readonly sentAt: number } | undefined;
  private loyalUntil = -Infinity;
  private pollAt = 0;

  constructor(
    private readonly node: Node<Message>,
    private readonly replica: Replica,
  ) {}

  start(): void {
    // A leader may still rely on a push that was answered just before a crash.
    this.loyalUntil = this.node.runtime.now() + LOYALTY_MS;
    this.postponePoll();
    this.node.onMessage((from, message) => this.receive(from, message));
    this.node.onDescribe(() => ({ role: this.role.name, term: this.term }));
    this.tick();
  }

  private get term(): number {
    return this.replica.current.term;
  }

  private tick(): void {
    this.node.runtime.setTimer(HEARTBEAT_MS, () => this.tick());
    if (this.role.name === 'leader') {
      if (this.role.leader.hasLostMajority()) this.becomeFollower();
      else this.role.leader.push();
      return;
    }
    if (this.node.runtime.now() >= this.pollAt) {
      this.role = { name: 'pollster', nonce: this.node.runtime.random(2 ** 32), supporters: new Set([this.node.id]) };
      this.postponePoll();
    }
    this.canvass();
  }

  /** Asks for support. It is repeated at each tick, because messages get lost. */
  private canvass(): void {
    const { term, stamp } = this.replica.current;
    if (this.role.name === 'pollster') broadcast(this.node, { type: 'poll', term, stamp, nonce: this.role.nonce });
    if (this.role.name === 'candidate') {
      this.replica.whenSynced(() => broadcast(this.node, { type: 'elect', term, stamp }));
    }
  }

  private receive(from: number, message: Message): void {
    if (message.type === 'request') return this.onRequest(from, message);
    if (message.type === 'reply') return this.node.send(message.client, message);
    if ((message.type === 'poll' || message.type === 'elect') && this.isLoyal()) return;
    if (message.term > this.term) this.enterTerm(message.term, null);
    switch (message.type) {
      case 'poll':
        return this.onPoll(from, message);
      case 'opinion':
        return this.onOpinion(from, message);
      case 'elect':
        return this.onElect(from, message);
      case 'vote':
        return this.onVote(from, message);
      case 'push':
        return this.onPush(from, message);
      case 'stored':
        if (this.role.name === 'leader') this.role.leader.onStored(from, message);
        return;
      case 'outdated':
        // Only its term matters.
        return;
    }
  }

  /** A follower relays a request once: the client may be unable to reach the leader. */
  private onRequest(from: number, request: MessageOf<'request'>): void {
    if (this.role.name === 'leader') return this.role.leader.onRequest(from, request.command);
    if (from === request.command.client && this.lastPush !== undefined) this.node.send(this.lastPush.from, request);
  }

  private onPoll(from: number, { stamp, nonce }: MessageOf<'poll'>): void {
    this.node.send(from, { type: 'opinion', term: this.term, nonce, isInFavor: this.isUpToDate(stamp) });
  }

  private onOpinion(from: number, { nonce, isInFavor }: MessageOf<'opinion'>): void {
    if (this.role.name !== 'pollster' || nonce !== this.role.nonce || !isInFavor) return;
    if (this.role.supporters.add(from).size < majorityOf(this.node)) return;
    this.enterTerm(this.term + 1, this.node.id);
    this.role = { name: 'candidate', supporters: new Set([this.node.id]) };
    this.canvass();
  }

  private onElect(from: number, { term, stamp }: MessageOf<'elect'>): void {
    const { votedFor } = this.replica.current;
    if (term !== this.term || (votedFor !== null && votedFor !== from) || !this.isUpToDate(stamp)) return;
    if (votedFor === null) {
      this.replica.update({ votedFor: from });
      this.becomeFollower();
    }
    this.replica.whenSynced(() => this.node.send(from, { type: 'vote', term }));
  }

  private onVote(from: number, { term }: MessageOf<'vote'>): void {
    if (this.role.name !== 'candidate' || term !== this.term) return;
    if (this.role.supporters.add(from).size < majorityOf(this.node)) return;
    this.role = { name: 'leader', leader: new Leader(this.node, this.replica) };
  }

  private onPush(from: number, { term, version, state, sentAt }: MessageOf<'push'>): void {
    if (term < this.term) return this.node.send(from, { type: 'outdated', term: this.term });
    // An old push is no sign of life, and the loyalty that a later one has started covers it.
    if (this.lastPush === undefined || sentAt > this.lastPush.sentAt) {
      this.lastPush = { from, sentAt };
      this.loyalUntil = this.node.runtime.now() + LOYALTY_MS;
      this.becomeFollower();
    }
    if (state !== null && compareStamps({ term, version }, this.replica.current.stamp) > 0) {
      this.replica.update({ stamp: { term, version }, state });
    }
    const { stamp } = this.replica.current;
    this.replica.whenSynced(() => this.node.send(from, { type: 'stored', term, stamp, sentAt }));
  }

  private isLoyal(): boolean {
    return this.role.name === 'leader' || this.node.runtime.now() < this.loyalUntil;
  }

  private isUpToDate(stamp: Stamp): boolean {
    return compareStamps(stamp, this.replica.current.stamp) >= 0;
  }

  private enterTerm(term: number, votedFor: number | null): void {
    this.becomeFollower();
    this.lastPush = undefined;
    this.replica.update({ term, votedFor });
  }

  private becomeFollower(): void {
    if (this.role.name === 'leader') this.role.leader.retire();
    this.role = { name: 'follower' };
    this.postponePoll();
  }

  /** The wait is longer than the loyalty, so a loyal server does not vote for itself either. */
  private postponePoll(): void {
    this.pollAt = this.node.runtime.now() + ELECTION_MS + this.node.runtime.random(ELECTION_SPREAD_MS);
  }
}
