/**
 * What each function of a leader may do with its reads. A solution may move them forward in any of these functions, so
 * all have the same rules of safety. Only `continueReads` must also make progress.
 */
import type { Call, Clause, Values } from '#grader/diagnosis/contracts/contract';
import { showList } from '#grader/diagnosis/contracts/values';
import { type Part, isMajority, onNode, otherMembers, showSent } from '#grader/parts/lab2a/contracts/node-call';
import { knownTerm, lastPosition } from '#grader/parts/scenarios/raft/log-facts';
import { readId } from '#grader/parts/scenarios/raft/node-among-fakes';
import { watchQueuedContexts } from '#grader/parts/scenarios/raft/queued-contexts';
import { printBytes } from '#kit/bytes';
import { ascending } from '#kit/raft/conf-state';
import { contextOf } from '#kit/raft/context';
import type { ReadRequest, ReadState } from '#kit/raft/reads';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

import { roundMs } from '../tests/durations';
import { expectLeaseFrom, isLeased } from './lease';

const ANSWERS_READER: Clause = {
  broken: 'gave an index to a read that this node had not started',
  hint: 'Which node asked for each read, and with which context? How does the index get to that node?',
};
const NEEDS_PROOF: Clause = {
  broken: 'gave a read its index, although neither a round nor a lease had confirmed the read',
  hint: 'Has a majority of the current members answered heartbeats that were sent after this read arrived?',
};
const NEEDS_OWN_TERM: Clause = {
  broken: "gave a read an index before the first entry of the leader's term",
  hint: 'A new leader has every committed entry. From which moment on does it know which entries those are?',
};
const COVERS_WRITES: Clause = {
  broken: 'gave a read an index that was never the commit index while the read waited',
  hint: 'Which writes must this read see, and for which entries must it not wait?',
};
const KEEPS_READS: Clause = {
  broken: 'lost a read that had no index yet',
  hint: 'In which list does each read wait until it has its index? Can two different reads look the same to your code?',
};
const FORGETS_ANSWERED: Clause = {
  broken: 'kept a read in `waiting` or `confirming` after it had got its index',
  hint: 'How does your next call know that this read is done, and that no round is in flight?',
};
const ONE_ROUND: Clause = {
  broken: 'began a round, or added reads to one, while a round was still in flight',
  hint: 'The heartbeats of the round in flight have already left. Which reads can their responses confirm?',
};
const NEW_ROUND: Clause = {
  broken: 'began a round with a wrong value in `round`, `answered` or `roundBeganAt`',
  hint: 'What keeps the responses to earlier heartbeats from counting for this round, and when did this round begin?',
};
const SHARES_ROUND: Clause = {
  broken: 'began a round without all the reads that were waiting',
  hint: 'How many reads can one round confirm?',
};
const ASKS_MEMBERS: Clause = {
  broken: 'began a round without a heartbeat to each of the other members',
  hint: 'Whose responses does the round need, and when would they come without new heartbeats?',
};
const NAMES_ROUND: Clause = {
  broken: 'sent a heartbeat without the context of the round in flight',
  hint: 'The first heartbeats of a round can be lost. How does a response show the round that it belongs to?',
};
const LEASE_NEEDS_ROUND: Clause = {
  broken: 'extended the lease, although no round had ended',
  hint: 'Whose promises does a lease rest on, and how many of them does it need?',
};
const KEEPS_START: Clause = {
  broken: 'changed `roundBeganAt` while the round was in flight',
  hint: 'What is the earliest moment at which a member can have made its promise for this round?',
};
const ENDS_ROUND: Clause = {
  broken: 'did not end the round, although a majority of the members had answered',
  hint: 'Who counts toward the majority, and how many are needed? Can the number of members change during a round?',
};
const READS_ALONE: Clause = {
  broken: 'left a read without an index, although this node is the only member',
  hint: 'No response will ever arrive in a group of one. When does its round have a majority, and who notices that?',
};
const USES_LEASE: Clause = {
  broken: 'left a read without an index, although the leader had a lease',
  hint: 'What does a lease prove, and which reads still need a round then?',
};
const BEGINS_ROUND: Clause = {
  broken: 'did not begin a round for the reads that were waiting',
  hint: 'Which are the only two reasons for a read to wait before its round begins?',
};

/** The leader's term and commit index when a read arrived. A read is missing if the solution has copied it. */
const arrivals = new WeakMap<ReadRequest, { readonly term: number; readonly committed: number }>();

type IndexedRead = ReadRequest & ReadState;

/** The event that a function of the leader handles. */
export interface LeaderEvent {
  /** The sentence about the input. */
  readonly got?: () => string;
  /** The read that arrives. */
  readonly read?: ReadRequest;
  /** The node whose response to the round in flight arrives. */
  readonly answer?: number | undefined;
  /** The parts of the state that the function may change besides those of a round. */
  readonly changes?: readonly Part[];
  /** Whether all reads must move forward as far as they can. */
  readonly mustContinue?: boolean;
}

/** `"a" of node 2, "b" of node 1` */
function showReads(reads: readonly ReadRequest[]): string {
  return showList(reads.map(({ from, context }) => `${context ? printBytes(context) : 'no context'} of node ${from}`));
}

/** The reads of `reads` that are not among `others`. */
function without<Read extends ReadRequest>(reads: readonly Read[], others: readonly ReadRequest[]): Read[] {
  const ids = new Set(others.map(readId));
  return reads.filter((read) => !ids.has(readId(read)));
}

const copies = new WeakMap<readonly ReadRequest[], ReadRequest[]>();

/**
 * Returns a function that gives the reads that `list` has now. Thousands of calls can see the same long list, so they
 * share one copy while its last read stays in its place, and only the new reads are added to it.
 */
function remember(list: readonly ReadRequest[]): () => ReadRequest[] {
  const { length } = list;
  const known = copies.get(list) ?? [];
  const copy = known.at(-1) === list[known.length - 1] ? known : [];
  for (const read of list.slice(copy.length)) copy.push(read);
  copies.set(list, copy);
  return () => copy.slice(0, length);
}

/** Checks one call of a leader. The constructor runs before the function, and copies what the checks need. */
export class LeaderReads {
  private readonly before: Omit<RaftState['reads'], 'waiting' | 'confirming' | 'confirmed'>;
  /** The lengths of the lists before the call. `waiting` includes the read that arrives. */
  private readonly counts: Readonly<Record<'waiting' | 'confirming' | 'confirmed', number>>;
  private readonly confirming: () => ReadRequest[];
  /** The reads that wait for the next round, with the one that arrives. */
  private readonly waiting: () => ReadRequest[];
  private readonly isAlone: boolean;
  /** Whether a round is in flight, and a majority has answered it. */
  private readonly isAnswered: boolean;
  /** Whether a round is in flight, and must stay in flight. */
  private readonly isBlocked: boolean;

  constructor(
    private readonly call: Call,
    private readonly state: RaftState,
    private readonly event: LeaderEvent,
  ) {
    const [reads, ownId] = [state.reads, state.config.id];
    this.before = { ...reads, answered: new Set(reads.answered) };
    this.counts = {
      waiting: reads.waiting.length + (event.read ? 1 : 0),
      confirming: reads.confirming.length,
      confirmed: reads.confirmed.length,
    };
    this.confirming = remember(reads.confirming);
    const earlier = remember(reads.waiting);
    this.waiting = () => earlier().concat(event.read ?? []);
    this.isAlone = isMajority(state.members, (member) => member === ownId);
    const hasAnswered = (id: number): boolean => id === ownId || id === event.answer || reads.answered.has(id);
    this.isAnswered = reads.confirming.length > 0 && isMajority(state.members, hasAnswered);
    this.isBlocked = reads.confirming.length > 0 && !this.isAnswered;
  }

  watch(): void {
    const { call, state, event } = this;
    onNode(call, state, {
      got: () => `${event.got?.() ?? ''} ${this.describe()}`.trim(),
      changes: ['messages', 'heartbeat', ...(event.changes ?? [])],
      ensure: (_, sent) => {
        // A leader that has stepped down is about to drop its reads.
        if (state.role === 'leader') this.check(sent);
      },
    });
    const mayBeginRound = event.mustContinue && this.counts.waiting > 0 && !this.isBlocked;
    if (mayBeginRound && !this.isAlone && !isLeased(state)) watchQueuedContexts(call, state);
  }

  /** The reads that had no index before the call, with the one that arrives. */
  private unindexed(): ReadRequest[] {
    return [...this.confirming(), ...this.waiting()];
  }

  private describe(): string {
    const { round, answered, leaseEndsAt } = this.before;
    const { members, log, config } = this.state;
    const inFlight =
      this.counts.confirming === 0
        ? 'No round was in flight.'
        : `Round ${round} was in flight, and \`answered\` had ${showList(ascending(answered))}.`;
    const lease = config.lease
      ? ` The clock showed ${roundMs(config.lease.now())}, and \`leaseEndsAt\` was ${roundMs(leaseEndsAt)}.`
      : '';
    const commit = `The commit index was ${log.committed}, of term ${knownTerm(log, log.committed)}.`;
    return `The members were ${showList(members)}. ${inFlight} ${commit}${lease}`;
  }

  private check(sent: readonly Message[]): void {
    const { reads, config, log, term } = this.state;
    const own = reads.confirmed.slice(this.counts.confirmed).map((read) => ({ ...read, from: config.id }));
    const ofFollowers = sent
      .filter(({ msgType }) => msgType === MessageType.MsgReadIndexResp)
      .map(({ to, context, index }) => ({ from: to, context: context!, index }));
    const indexed = [...own, ...ofFollowers];
    const newest = reads.waiting.at(-1);
    if (this.event.read && newest && !arrivals.has(newest)) arrivals.set(newest, { term, committed: log.committed });
    if (indexed.length > 0) this.expectSafe(indexed);
    this.expectNoneLost(indexed);
    this.expectRound(indexed, sent);
    if (this.event.mustContinue && knownTerm(log, log.committed) === term) this.expectProgress(indexed);
  }

  private expectSafe(indexed: readonly IndexedRead[]): void {
    const { call } = this;
    const all = this.unindexed();
    const unknown = without(indexed, all);
    call.check(unknown.length === 0, ANSWERS_READER, () => ({
      'reads with an index': [`some of ${showReads(all)}`, showReads(unknown)],
    }));
    const ofRound = this.isAnswered ? this.confirming() : [];
    const proven = this.isAlone || isLeased(this.state) ? all : ofRound;
    call.check(without(indexed, proven).length === 0, NEEDS_PROOF, () => ({
      'reads with an index': [showReads(proven), showReads(indexed)],
    }));
    // If a request has arrived twice, the older one has the weaker bound.
    const requests = new Map(all.toReversed().map((read) => [readId(read), read]));
    for (const read of indexed) this.expectIndex(read, requests.get(readId(read)));
  }

  private expectIndex(read: IndexedRead, request: ReadRequest | undefined): void {
    const { log, term } = this.state;
    const isArriving = request !== undefined && request === this.event.read;
    const arrival = isArriving ? { term, committed: log.committed } : request && arrivals.get(request);
    // The read has outlived a term. Whether that was right is a question for `dropReads`.
    if (arrival !== undefined && arrival.term !== term) return;
    const { index } = read;
    const values = (expected: unknown) => (): Values => ({ [`index of ${showReads([read])}`]: [expected, index] });
    const isOwnTerm = (at: number): boolean => knownTerm(log, Math.max(at, log.snapshotIndex)) === term;
    if (index <= lastPosition(log).index && !isOwnTerm(log.committed)) {
      // The first entry of the term is a safe index even before it is committed.
      const clause = isOwnTerm(index) ? COVERS_WRITES : NEEDS_OWN_TERM;
      return this.call.check(isOwnTerm(index) && !isOwnTerm(index - 1), clause, values('none yet'));
    }
    const min = arrival?.committed ?? 0;
    const range = min === log.committed ? min : `${min} to ${log.committed}`;
    this.call.check(index >= min && index <= log.committed, COVERS_WRITES, values(range));
    this.call.check(isOwnTerm(index), NEEDS_OWN_TERM, values(log.committed));
  }

  private expectNoneLost(indexed: readonly IndexedRead[]): void {
    const { call, counts } = this;
    const { reads } = this.state;
    const expected = counts.confirming + counts.waiting - indexed.length;
    const found = reads.confirming.length + reads.waiting.length;
    call.check(found <= expected, FORGETS_ANSWERED, () => ({ 'reads without an index': [expected, found] }));
    // A solution may drop a request that it already has, so the numbers alone prove no loss.
    const suspects = found < expected ? this.unindexed() : [];
    const { read } = this.event;
    const newest = reads.waiting.at(-1);
    if (read && (newest === undefined || readId(newest) !== readId(read))) suspects.push(read);
    if (suspects.length === 0) return;
    const lost = without(suspects, [...indexed, ...reads.confirming, ...reads.waiting]);
    call.check(lost.length === 0, KEEPS_READS, () => ({ 'lost reads': ['none', showReads([...new Set(lost)])] }));
  }

  private expectRound(indexed: readonly IndexedRead[], sent: readonly Message[]): void {
    const { call, state, before, counts } = this;
    const { reads, config } = state;
    const hasEnded = this.isAnswered && indexed.length > 0;
    const hasBegun = reads.confirming.length > (hasEnded ? 0 : counts.confirming);
    const heartbeats = sent.filter(({ msgType }) => msgType === MessageType.MsgHeartbeat);
    if (this.isBlocked) {
      call.expect(ONE_ROUND, {
        round: [before.round, reads.round],
        'reads in confirming': [counts.confirming, reads.confirming.length],
      });
      if (config.lease) call.expect(KEEPS_START, { roundBeganAt: [before.roundBeganAt, reads.roundBeganAt] });
    } else if (hasBegun) this.expectNewRound(heartbeats);
    if (reads.confirming.length > 0)
      for (const { to, context } of heartbeats)
        call.expect(NAMES_ROUND, { [`context of the heartbeat to ${to}`]: [contextOf(reads.round), context] });
    if (config.lease === null || this.isAlone) return;
    if (hasEnded) return expectLeaseFrom(call, state, before.roundBeganAt);
    call.check(this.isAnswered || reads.leaseEndsAt <= before.leaseEndsAt, LEASE_NEEDS_ROUND, () => ({
      leaseEndsAt: [roundMs(before.leaseEndsAt), roundMs(reads.leaseEndsAt)],
    }));
  }

  private expectNewRound(heartbeats: readonly Message[]): void {
    const { call, state, before } = this;
    const { reads, config } = state;
    call.check(reads.round > before.round, NEW_ROUND, () => ({ round: [`above ${before.round}`, reads.round] }));
    call.expect(NEW_ROUND, {
      'other ids in answered': [[], [...reads.answered].filter((id) => id !== config.id)],
      ...(config.lease && { roundBeganAt: [config.lease.now(), reads.roundBeganAt] }),
    });
    call.expect(SHARES_ROUND, { 'reads in waiting': [0, reads.waiting.length] });
    const others = otherMembers(state);
    const isAsked = (member: number): boolean => heartbeats.some(({ to }) => to === member);
    call.check(others.every(isAsked), ASKS_MEMBERS, () => ({
      sent: [showSent(others.map((to) => ({ msgType: MessageType.MsgHeartbeat, to }))), showSent(heartbeats)],
    }));
  }

  private expectProgress(indexed: readonly IndexedRead[]): void {
    const { call, state } = this;
    const expectIndexed = (clause: Clause, due: readonly ReadRequest[]): void =>
      call.check(without(due, indexed).length === 0, clause, () => ({
        'reads with an index': [showReads(due), showReads(indexed)],
      }));
    if (this.isAlone) return expectIndexed(READS_ALONE, this.unindexed());
    if (this.isAnswered) expectIndexed(ENDS_ROUND, this.confirming());
    if (isLeased(state)) return expectIndexed(USES_LEASE, this.waiting());
    const isIdle = state.reads.waiting.length > 0 && state.reads.confirming.length === 0;
    call.check(!isIdle, BEGINS_ROUND, () => ({ confirming: [showReads(this.waiting()), 'none'] }));
  }
}
