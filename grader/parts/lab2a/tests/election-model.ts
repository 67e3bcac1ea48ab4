import type { RaftStatus, Role } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';

export interface ExpectedResponse {
  readonly msgType: MessageType;
  readonly reject: boolean;
}

/** Whether only the leader of the message's term can have sent it. */
export function isFromLeader({ msgType }: Message): boolean {
  return (
    msgType === MessageType.MsgAppend || msgType === MessageType.MsgHeartbeat || msgType === MessageType.MsgSnapshot
  );
}

/** Like `isFromLeader`, but includes the messages of later parts, which a node need not know. */
export function provesLeader(message: Message): boolean {
  const { msgType } = message;
  return isFromLeader(message) || msgType === MessageType.MsgTimeoutNow || msgType === MessageType.MsgReadIndexResp;
}

export function isResponse({ msgType }: Message): boolean {
  return (
    msgType === MessageType.MsgRequestVoteResponse ||
    msgType === MessageType.MsgHeartbeatResponse ||
    msgType === MessageType.MsgAppendResponse
  );
}

export type Standing = Pick<RaftStatus, 'role' | 'term' | 'vote' | 'leader'>;

export function standingOf({ role, term, vote, leader }: Standing): Standing {
  return { role, term, vote, leader };
}

/** A model of the election state of one node, as the contract of lab2aa defines it. */
export class ElectionModel {
  term: number;
  role: Role;
  vote: number;
  leader: number;
  private readonly id: number;
  private readonly members: readonly number[];
  private readonly votes = new Map<number, boolean>();
  /**
   * Ticks since the last mandatory reset of the election timer; `undefined` if unknown. Decides if an election may
   * start.
   */
  private ticksMin: number | undefined;
  /** Ticks since the last mandatory or optional reset of the election timer. Decides if an election must start. */
  ticksMax = 0;

  constructor(
    { id, term, role, vote, leader, members }: RaftStatus,
    private readonly lastEntry: { readonly index: number; readonly term: number },
    private readonly electionTicks = ELECTION_TICKS,
  ) {
    [this.term, this.role, this.vote, this.leader] = [term, role, vote, leader];
    this.id = id;
    this.members = members;
    this.votes.set(id, true);
  }

  private get quorum(): number {
    return Math.floor(this.members.length / 2) + 1;
  }

  tick(): void {
    if (this.ticksMin !== undefined) this.ticksMin++;
    this.ticksMax++;
  }

  mayStartElection(): boolean {
    return this.ticksMin === undefined || this.ticksMin >= this.electionTicks;
  }

  isOverdue(): boolean {
    return this.ticksMax >= 2 * this.electionTicks - 1;
  }

  /** What the messages since the last tick mean for the election timer. */
  get timer(): 'restarts' | 'may restart' | 'keeps running' {
    if (this.ticksMin === 0) return 'restarts';
    return this.ticksMax === 0 ? 'may restart' : 'keeps running';
  }

  private restartTimer(): void {
    this.ticksMin = 0;
    this.ticksMax = 0;
  }

  /** Models a crash and restart. Term and vote survive it. */
  restart(): void {
    this.become('follower', 0);
  }

  startElection(): void {
    this.enterTerm(this.term + 1);
    this.become('candidate', 0);
    this.vote = this.id;
    this.votes.set(this.id, true);
  }

  /** A pre-vote changes neither term nor vote. */
  startPreVote({ role, leader }: RaftStatus): void {
    this.become(role, leader);
  }

  private enterTerm(term: number): void {
    if (term !== this.term) this.vote = 0;
    this.term = term;
  }

  private become(role: Role, leader: number): void {
    this.role = role;
    this.leader = leader;
    this.votes.clear();
    this.restartTimer();
  }

  /** A follower or candidate becomes a follower, and may keep its timer running. */
  private follow(leader: number): void {
    const { ticksMin } = this;
    this.become('follower', leader);
    this.ticksMin = ticksMin;
  }

  /**
   * @param found the node's state after the message. If the contract leaves a choice, the model chooses as the node did
   * @returns the expected response, or `undefined` if the node must not respond
   */
  receive(message: Message, found?: Standing): ExpectedResponse | undefined {
    if (message.term < this.term) return refusalOf(message);
    this.observeTerm(message, found);
    switch (message.msgType) {
      case MessageType.MsgRequestVote:
        return this.decide(message, this.isFree(message) && this.isUpToDate(message));
      case MessageType.MsgRequestVoteResponse:
        return this.count(message, found);
      case MessageType.MsgHeartbeat:
        this.recognize(message.from);
        return { msgType: MessageType.MsgHeartbeatResponse, reject: false };
      default:
        return undefined;
    }
  }

  private observeTerm(message: Message, found?: Standing): void {
    if (message.term === this.term) return;
    this.enterTerm(message.term);
    // `checkTerm` may leave it to the message's handler to set the leader.
    const leader = provesLeader(message) && found?.leader !== 0 ? message.from : 0;
    if (this.role === 'leader') this.become('follower', leader);
    else this.follow(leader);
  }

  private isFree({ from }: Message): boolean {
    return this.vote === 0 || this.vote === from;
  }

  private isUpToDate({ index, logTerm }: Message): boolean {
    return logTerm > this.lastEntry.term || (logTerm === this.lastEntry.term && index >= this.lastEntry.index);
  }

  /**
   * Whether the node may reject this vote request although it has not voted. As in etcd's raft, it may if it knows the
   * leader of its term.
   */
  isFreeToRefuse(message: Message): boolean {
    const isOver = message.term === this.term && this.vote === 0 && this.leader !== 0;
    return message.msgType === MessageType.MsgRequestVote && isOver && this.isUpToDate(message);
  }

  decide({ from }: Message, grants: boolean): ExpectedResponse {
    // Granting the same vote again must restart the timer too. The model leaves that check to `election-timer`.
    if (grants && this.vote === from) this.ticksMax = 0;
    else if (grants) this.restartTimer();
    if (grants) this.vote = from;
    return { msgType: MessageType.MsgRequestVoteResponse, reject: !grants };
  }

  private count({ from, reject }: Message, found?: Standing): undefined {
    if (this.role !== 'candidate' || !this.members.includes(from)) return;
    this.votes.set(from, !reject || this.votes.get(from) === true);
    if (!reject) this.ticksMax = 0;
    const granted = [...this.votes.values()].filter((isGranted) => isGranted).length;
    const canWin = this.members.length - (this.votes.size - granted) >= this.quorum;
    if (granted >= this.quorum) this.become('leader', this.id);
    else if (!canWin && found?.role !== 'candidate') this.follow(0);
  }

  private recognize(leader: number): void {
    if (this.role === 'candidate') this.become('follower', leader);
    this.leader = leader;
    this.restartTimer();
  }
}

/** A request of an earlier term is rejected, so that its sender learns the term. A response gets no response. */
function refusalOf(message: Message): ExpectedResponse | undefined {
  if (message.msgType === MessageType.MsgRequestVote)
    return { msgType: MessageType.MsgRequestVoteResponse, reject: true };
  return isFromLeader(message) ? { msgType: MessageType.MsgAppendResponse, reject: true } : undefined;
}
