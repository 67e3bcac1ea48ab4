import type { Description, Node } from '#kit/design/replicated-store';

import type { RecordDisk, StoredRecord } from './disk';
import { BallotLeader } from './leader';
import type { Message, MessageOf, Send, Vote } from './messages';
import { PaxosSlots } from './slots';

const TICK_MS = 50;
/** A server that has not heard a leader for one to two times as long tries to lead. */
const SILENCE_MS = 300;
/** How far an acceptor votes ahead of what it has applied. This bounds its disk. */
const VOTES_MAX = 64;
/** The last digit of a ballot is the position of its server. */
const BALLOTS_PER_ROUND = 10;

/** One server of Multi-Paxos: the acceptor, and the election of a leader. */
export class PaxosReplica {
  private readonly slots: PaxosSlots;
  private readonly majority: number;
  private promised: number;
  /** The greatest ballot that another server has reported. */
  private highest = 0;
  private leaderId: number | undefined;
  private leaderHeardAt = -Infinity;
  private lastPingApplied = 0;
  private deadline = 0;
  private canvass: { readonly nonce: number; readonly supporters: Set<number> } | undefined;
  private campaign: { readonly ballot: number; readonly promises: Map<number, Vote[]> } | undefined;
  private leader: BallotLeader | undefined;

  constructor(
    private readonly node: Node<Message>,
    private readonly disk: RecordDisk,
    records: readonly StoredRecord[],
  ) {
    this.slots = new PaxosSlots(disk, records);
    this.majority = (node.servers.length >> 1) + 1;
    this.promised = (records.find(([name]) => name[0] === 'promised')?.[1] ?? 0) as number;
    this.postponeElection();
    this.tick();
  }

  describe(): Description {
    const role = this.leader ? 'leader' : this.campaign ? 'candidate' : 'follower';
    return { role, term: this.promised, applied: this.slots.applied };
  }

  receive(from: number, message: Message): void {
    const { leader, slots } = this;
    switch (message.type) {
      case 'request':
        if (leader !== undefined) leader.serve(message.command, from);
        else if (this.leaderId !== undefined) this.send(this.leaderId, { type: 'forward', command: message.command });
        return;
      case 'forward':
        return leader?.serve(message.command, from);
      case 'reply':
        return this.send(message.client, message);
      case 'canvass':
        return this.handleCanvass(from, message);
      case 'support':
        return this.handleSupport(from, message);
      case 'prepare':
        return this.handlePrepare(from, message);
      case 'promise':
        return this.handlePromise(from, message);
      case 'accept':
        return this.handleAccept(from, message);
      case 'ping':
        return this.handlePing(from, message);
      case 'reject':
        return this.handleReject(message);
      case 'accepted':
        if (leader?.ballot === message.ballot) leader.handleAccepted(from, message);
        return;
      case 'pong':
        if (leader?.ballot === message.ballot) leader.handlePong(from, message);
        return;
      // A leader learns only from its own ballot, because `learnVotes` relies on that.
      case 'decrees':
        if (leader === undefined) slots.learnDecrees(message.first, message.decrees);
        return;
      case 'snapshot':
        if (leader === undefined) slots.install(message.snapshot);
    }
  }

  private readonly send: Send = (to, message) => {
    if (to === this.node.id) void Promise.resolve().then(() => this.receive(to, message));
    else this.node.send(to, message);
  };

  private broadcast(message: Message): void {
    for (const server of this.node.servers) this.send(server, message);
  }

  private tick(): void {
    const { runtime } = this.node;
    const now = runtime.now();
    runtime.setTimer(TICK_MS, () => this.tick());
    if (this.leader === undefined) {
      if (now >= this.deadline) this.startCanvass();
    } else if (this.leader.hasHeardMajoritySince(now - 2 * SILENCE_MS)) this.leader.repeat(now - TICK_MS);
    else this.resign();
  }

  private postponeElection(): void {
    const { runtime } = this.node;
    this.deadline = runtime.now() + SILENCE_MS + runtime.random(SILENCE_MS);
  }

  private resign(): void {
    this.leader = this.campaign = this.canvass = this.leaderId = undefined;
    this.postponeElection();
  }

  private startCanvass(): void {
    this.postponeElection();
    this.campaign = undefined;
    this.canvass = { nonce: this.node.runtime.random(2 ** 32), supporters: new Set() };
    this.broadcast({ type: 'canvass', nonce: this.canvass.nonce });
  }

  private handleCanvass(from: number, { nonce }: MessageOf<'canvass'>): void {
    if (this.leader === undefined && this.node.runtime.now() - this.leaderHeardAt >= SILENCE_MS * 0.8)
      this.send(from, { type: 'support', nonce, promised: this.promised });
  }

  private handleSupport(from: number, { nonce, promised }: MessageOf<'support'>): void {
    const { canvass } = this;
    this.highest = Math.max(this.highest, promised);
    if (canvass?.nonce === nonce && canvass.supporters.add(from).size >= this.majority) this.startBallot();
  }

  private startBallot(): void {
    const { servers, id } = this.node;
    const round = Math.floor(Math.max(this.highest, this.promised) / BALLOTS_PER_ROUND) + 1;
    const ballot = round * BALLOTS_PER_ROUND + servers.indexOf(id);
    this.promise(ballot);
    this.campaign = { ballot, promises: new Map() };
    // A ballot is used only once, so it is on disk before anybody hears of it.
    this.disk.afterSync(() => this.broadcast({ type: 'prepare', ballot, applied: this.slots.applied }));
  }

  private promise(ballot: number): void {
    if (ballot <= this.promised) return;
    this.promised = ballot;
    this.disk.put(['promised'], ballot);
    this.resign();
  }

  /** Refuses a ballot that is smaller than the promised one. @returns whether it was refused */
  private refuses(from: number, ballot: number): boolean {
    if (ballot < this.promised) this.send(from, { type: 'reject', promised: this.promised });
    return ballot < this.promised;
  }

  private handleReject({ promised }: MessageOf<'reject'>): void {
    this.highest = Math.max(this.highest, promised);
    if (promised > (this.leader?.ballot ?? this.campaign?.ballot ?? Infinity)) this.resign();
  }

  private handlePrepare(from: number, { ballot, applied }: MessageOf<'prepare'>): void {
    if (this.refuses(from, ballot)) return;
    this.promise(ballot);
    const snapshot = this.slots.applied > applied ? this.slots.snapshot() : null;
    const promise: Message = { type: 'promise', ballot, votes: [...this.slots.votes.values()], snapshot };
    this.disk.afterSync(() => this.send(from, promise));
  }

  private handlePromise(from: number, { ballot, votes, snapshot }: MessageOf<'promise'>): void {
    const { campaign } = this;
    if (campaign?.ballot !== ballot) return;
    if (snapshot !== null) this.slots.install(snapshot);
    campaign.promises.set(from, votes);
    if (campaign.promises.size < this.majority) return;
    this.campaign = undefined;
    this.leader = new BallotLeader(this.node, this.send, this.slots, campaign.ballot, campaign.promises);
  }

  private handleAccept(from: number, { ballot, slot, decree, applied }: MessageOf<'accept'>): void {
    if (this.refuses(from, ballot)) return;
    this.follow(from, ballot, applied);
    if (slot > this.slots.applied + VOTES_MAX) return;
    this.slots.vote({ slot, ballot, decree });
    this.disk.afterSync(() => this.send(from, { type: 'accepted', ballot, slot }));
  }

  private handlePing(from: number, { ballot, round, applied }: MessageOf<'ping'>): void {
    if (this.refuses(from, ballot)) return;
    this.follow(from, ballot, applied);
    const isBehind = this.slots.applied < Math.min(applied, this.lastPingApplied);
    this.lastPingApplied = applied;
    this.send(from, { type: 'pong', ballot, round, applied: this.slots.applied, isBehind });
  }

  /** The prepare of this ballot may have been lost, so its later messages raise the promise, too. */
  private follow(leaderId: number, ballot: number, applied: number): void {
    this.promise(ballot);
    if (leaderId === this.node.id) return;
    this.leaderId = leaderId;
    this.leaderHeardAt = this.node.runtime.now();
    this.canvass = undefined;
    this.postponeElection();
    this.slots.learnVotes(ballot, applied);
  }
}
