import type { RaftNode } from '#cluster/raft-node';
import { makeMessage } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';

import type { Outbox } from './outbox';

/** The peer that asks and answers. */
export interface PreVoteHost {
  readonly raft: RaftNode;
  /** The ticks since a message from a leader arrived. 0 for a leader. */
  readonly ticksWithoutLeader: number;
  readonly outbox: Pick<Outbox, 'sendMarked'>;
}

export interface PreVoteConfig {
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
}

/**
 * PreVote (Raft thesis, section 9.6): a peer whose election timeout has elapsed first asks the members whether they
 * would vote for it, and campaigns only if a majority would. Otherwise a store that was paused, cut off or restarted
 * would end the term of a leader that works.
 *
 * - A member agrees if it does not hear from a leader either, and if the log of the sender is at least as up to date as
 *   its own.
 * - It then lets the sender go first for a moment, so that two peers seldom split the vote.
 * - If its own log is more up to date, the sender cannot win. Then the member asks at once itself.
 * - The target of a leader transfer asks the leader only. If the order has arrived late, the leader works again, and
 *   its log can be longer by now.
 *
 * No answer is a promise, so nothing is durable here. The election that follows has the rules of Raft.
 */
export class PreVote {
  /** The members that agree; undefined while this peer does not ask. */
  private supporters: Set<number> | undefined;
  private ticks = 0;
  /** The member that may go first, until a tick. */
  private first = { id: 0, until: 0 };
  /** The leader that wants to transfer its leadership to this peer. */
  private predecessor = 0;

  constructor(
    private readonly host: PreVoteHost,
    private readonly config: PreVoteConfig,
  ) {}

  /** Advances the time of the Raft node by one tick. */
  tick(): void {
    this.ticks++;
    // An election timeout is long, so that a busy leader stays. Without a leader, nothing is gained by waiting.
    const isOver = this.host.raft.tickWithoutCampaign();
    const isOverSooner =
      this.host.raft.inspect().leader === 0 && !this.isWaitingForVotes() && this.host.raft.tickWithoutCampaign();
    if (isOver || isOverSooner) this.start();
    else if (this.supporters === undefined) return;
    else if (this.hearsLeader() || !this.host.raft.mayCampaign()) this.supporters = undefined;
    else if (this.ticks % this.config.heartbeatTicks === 0) this.ask();
  }

  /**
   * Nobody has refused a vote yet. A vote must be durable, which takes long on a busy machine, and another election
   * would take as long again.
   */
  private isWaitingForVotes(): boolean {
    const { role, votes } = this.host.raft.inspect();
    return role === 'candidate' && [...votes.values()].every((isGranted) => isGranted);
  }

  /** There is no leader: asks the members until there is one, or until this peer campaigns. */
  start(): void {
    if (!this.host.raft.mayCampaign()) return;
    this.supporters ??= new Set([this.id]);
    this.ask();
  }

  /** Handles a message that is marked as a pre-vote. */
  receive(message: Message): void {
    if (message.msgType === MessageType.MsgRequestVote) this.answer(message);
    else if (!message.reject) this.count(message);
  }

  /** The leader tells this peer to campaign. */
  takeOver({ from }: Message): void {
    this.predecessor = from;
    this.send(MessageType.MsgRequestVote, from, this.host.raft.lastEntry());
  }

  /** The Raft node has handled a message. If it has given its vote, the candidate gets the time of an election. */
  handled({ msgType, from }: Message): void {
    if (msgType !== MessageType.MsgRequestVote || this.host.raft.inspect().vote !== from) return;
    this.supporters = undefined;
    this.first = { id: from, until: this.ticks + this.config.electionTicks };
  }

  private ask(): void {
    if (this.ticks < this.first.until) return;
    const { members } = this.host.raft.inspect();
    for (const member of members)
      if (member !== this.id) this.send(MessageType.MsgRequestVote, member, this.host.raft.lastEntry());
    this.maybeCampaign();
  }

  private answer(message: Message): void {
    const { from, index, logTerm } = message;
    // A new peer begins in the term of its group.
    if (this.term === 0) this.enterTermOf(message);
    const own = this.host.raft.lastEntry();
    const ahead = logTerm - own.logTerm || index - own.index;
    const isFree = !this.hearsLeader() && this.host.raft.inspect().role === 'follower' && this.mayGoFirst(from);
    // Of two peers with equal logs that ask each other, one must agree.
    const isNext = isFree && (ahead > 0 || (ahead === 0 && (this.supporters === undefined || from > this.id)));
    const agrees = isNext || (ahead === 0 && this.transfersTo(from));
    if (isNext) this.first = { id: from, until: this.ticks + 2 * this.config.heartbeatTicks };
    this.send(MessageType.MsgRequestVoteResponse, from, { reject: !agrees });
    if (isFree && ahead < 0 && this.supporters === undefined && this.host.raft.mayCampaign()) this.start();
  }

  /** Whether the transfer lasts long enough for an election. While it lasts, the log does not grow. */
  private transfersTo(id: number): boolean {
    const { role, transferTarget, transferElapsed } = this.host.raft.inspect();
    return role === 'leader' && transferTarget === id && 2 * transferElapsed <= this.config.electionTicks;
  }

  private mayGoFirst(id: number): boolean {
    return this.first.id === id || this.ticks >= this.first.until;
  }

  /**
   * The members time out one after the other. So silence counts a little earlier than the shortest election timeout:
   * half of it if there is no leader.
   */
  private hearsLeader(): boolean {
    const { electionTicks, heartbeatTicks } = this.config;
    const isWithout = this.host.raft.inspect().leader === 0;
    return (
      this.host.ticksWithoutLeader <
      (isWithout ? electionTicks / 2 - heartbeatTicks : electionTicks - 2 * heartbeatTicks)
    );
  }

  private count(message: Message): void {
    if (message.from === this.predecessor) return this.succeed(message);
    // After a long pause of the process, the timeout comes before the heartbeats that have arrived meanwhile.
    if (this.supporters === undefined || this.hearsLeader() || this.ticks < this.first.until) return;
    this.supporters.add(message.from);
    // In a term below that of a supporter, this peer would lose.
    if (message.term > this.term) this.enterTermOf(message);
    this.maybeCampaign();
  }

  private succeed({ term }: Message): void {
    this.predecessor = 0;
    if (term === this.term) this.host.raft.campaign();
  }

  /** A rejection has no other effect. */
  private enterTermOf(message: Message): void {
    this.host.raft.step({ ...message, msgType: MessageType.MsgRequestVoteResponse, reject: true });
  }

  private maybeCampaign(): void {
    if (!this.host.raft.hasMajority((member) => this.supporters?.has(member) === true)) return;
    this.supporters = undefined;
    this.host.raft.campaign();
  }

  /** The message does not wait for the disk, so it has the term that is durable. */
  private send(msgType: MessageType, to: number, fields: Partial<Message>): void {
    const { term } = this.host.raft.inspect().persisted;
    this.host.outbox.sendMarked(makeMessage(msgType, to, { ...fields, from: this.id, term }), { preVote: true });
  }

  private get term(): number {
    return this.host.raft.inspect().term;
  }

  private get id(): number {
    return this.host.raft.inspect().config.id;
  }
}
