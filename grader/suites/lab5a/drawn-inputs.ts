/**
 * Goal: the rules of the lab page hold in every state of a node, not only in those of the scripted tests. Method: one
 * node of a random group gets random inputs: ticks, messages from members and non-members, entries, snapshots,
 * membership changes, transfers and restarts. Each test checks only the inputs of its own subject; the other inputs
 * drive the node into many states.
 */
import { awkwardKeys } from '#grader/scenarios/awkward-data';
import { type Draws, drawnRuns } from '#grader/scenarios/draws';
import { addNode, removeNode } from '#grader/scenarios/raft/changes';
import { changeEntry, commitBeforeChange, drawStorage } from '#grader/scenarios/raft/drawn-storage';
import {
  type Envelope,
  appendMessage,
  entriesOf,
  heartbeat,
  possibleEnd,
  vote,
  voteRequest,
} from '#grader/scenarios/raft/fake-messages';
import { NODE_IDS, NodeAmongFakes, STRANGER, describeContext } from '#grader/scenarios/raft/node-among-fakes';
import { forgetsVote } from '#harness/checkers/raft/harm';
import { check, checkData, checkEqual, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { purpose } from '#harness/simulation/choices/choices';
import { EMPTY_BYTES, bytesOf, concatBytes } from '#kit/bytes';
import { ascending } from '#kit/raft/conf-state';
import { TRANSFER_CONTEXT, contextOf, hasContext } from '#kit/raft/context';
import { describeConfChange, makeMessage, messageName } from '#kit/raft/message';
import { type ConfChange, EntryType, type Message, MessageType } from '#kit/wire/raft';
import { tickCall } from '#grader/scenarios/raft/scripted-group';
import type { DescribeSubject } from '#harness/verdict/subject';
import { withArticle } from '#harness/verdict/with-article';
import { quantity } from '#kit/quantity';

import { PRE_VOTE_CONFIG, noTo, ofType, preVote, receivers, withoutRefusals, yesTo } from './pre-vote-group';

const INPUTS = purpose('pre-vote: drawn inputs');
const RUNS = 24;
const STEPS = 80;

type Subject = 'answering' | 'counting' | 'ignoring' | 'transferring';

const PROPERTIES = {
  answering: 'answers to pre-votes',
  counting: 'rounds of pre-votes',
  ignoring: 'ignored vote requests',
  transferring: 'transfers with PreVote',
} as const satisfies Record<Subject, Property>;

export function checkDrawnInputs(context: ScenarioContext, subject: Subject): Promise<void> {
  return drawnRuns(context, INPUTS, RUNS, async (draws) => {
    const members = draws.some(NODE_IDS, draws.between(2, 6));
    // Whether the node requests pre-votes itself: always in the test of counting them, never in the test of ignoring
    // requests, and otherwise at random.
    const asks = subject === 'counting' || (subject !== 'ignoring' && draws.oneIn(2));
    const ticks = { electionTicks: draws.oneOf([3, 5, 12]), heartbeatTicks: draws.between(1, 2) };
    const config = {
      ...PRE_VOTE_CONFIG,
      ...ticks,
      id: members[0]!,
      members,
      preVote: asks ? 'asks' : 'answers',
    } as const;
    const node = await NodeAmongFakes.of(context, config, drawStorage(draws, members));
    const run = new DrawnInputs(node, draws, subject);
    for (const _ of draws.steps('inputs', STEPS)) {
      if (draws.oneIn(2 * STEPS)) await run.restart();
      run.step();
    }
  });
}

/** The current pre-vote round. Only its responses count. */
interface Round {
  readonly requests: readonly Message[];
  /** Whether each node has granted its pre-vote, including the requesting node. */
  readonly answers: Map<number, boolean>;
  /**
   * Whether the node may have given up the round: at some time a majority was out of reach, or the node was not allowed
   * to campaign.
   */
  isLost: boolean;
}

class DrawnInputs {
  private readonly property: Property;
  private round: Round | undefined;
  /** The pre-vote requests of all rounds. */
  private readonly asked: Message[] = [];
  /** The nodes that have never been members. */
  private readonly unused: number[];
  /** The leader of each term, which the node itself can forget. */
  private readonly leaders = new Map<number, number>();

  constructor(
    private readonly node: NodeAmongFakes,
    private readonly draws: Draws,
    private readonly subject: Subject,
  ) {
    this.property = PROPERTIES[subject];
    this.unused = NODE_IDS.filter((id) => !node.state.members.includes(id));
  }

  step(): void {
    const { draws, node } = this;
    const answer = (): void => this.answer();
    const request = (): void => this.request();
    const ofSubject = {
      answering: [request, request, request],
      counting: [answer, answer, answer, answer, answer, answer, request, () => this.changeNearQuorum()],
      ignoring: [request, request, request, () => this.hearLeader()],
      transferring: [request, () => this.timeoutNow(), () => this.requestOfTransfer(), () => this.hearLeader()],
    }[this.subject];
    const common = [
      () => this.ticks(),
      () => this.ticks(),
      () => this.hearLeader(),
      () => this.changeMembers(),
      () => this.lead(),
      () => this.giveVote(),
      () => (draws.oneIn(2) ? this.learnCommitted() : this.apply()),
      answer,
    ];
    const { term } = node.state;
    draws.oneOf([...common, ...ofSubject])();
    if (node.state.leader !== 0) this.leaders.set(node.state.term, node.state.leader);
    if (node.state.term !== term && this.round?.requests[0]?.term !== node.state.term + 1) this.round = undefined;
    if (draws.oneIn(2)) node.flush();
  }

  async restart(): Promise<void> {
    if (this.node.state.pendingSnapshot !== undefined) this.node.processReady();
    await this.node.restart(this.node.id);
    this.round = undefined;
  }

  private ticks(count = this.draws.between(1, this.node.state.config.electionTicks)): void {
    const { node } = this;
    for (let left = count; left > 0; left--) {
      this.noteLostRound();
      const { role, term, vote: voted, electionElapsed, electionTimeout, config } = node.state;
      const mustAsk =
        config.preVote === 'asks' && role !== 'leader' && this.mayCampaign() && electionElapsed + 1 >= electionTimeout;
      const context = contextOf(node.state.preVoteRound + 1);
      const what = `${this.describe()}. One more tick has passed`;
      const sent = node.handle(tickCall, this.property, (raft) => raft.tick());
      this.expectUnmarked(sent, what);
      const requests = ofType(sent, MessageType.MsgPreVote);
      check(
        requests.length === 0 || electionElapsed + 1 >= electionTimeout,
        'asking before an election',
        () =>
          `${what}: ${electionElapsed + 1} of the ${electionTimeout} ticks of its election timeout. ` +
          'Expected no MsgPreVote yet, found one.',
      );
      if (!mustAsk) continue;
      const [expected, found] = [node.peers.join(', '), receivers(requests)];
      check(
        found === expected,
        'asking before an election',
        () => `${what}. Expected a MsgPreVote to the nodes ${expected}, found receivers: ${found}.`,
      );
      node.expect(
        node.id,
        { role: 'follower', term, vote: voted, leader: 0 },
        'asking before an election',
        what,
        this.aboutVote(term, voted),
      );
      for (const request of requests) this.expectQuestion(request, context, what);
      const elapsed = node.state.electionElapsed;
      check(
        elapsed === 0,
        'asking before an election',
        () => `${what}, and it asks. Expected that its election timer restarts, found electionElapsed ${elapsed}.`,
      );
      this.round = { requests, answers: new Map([[node.id, true]]), isLost: false };
      this.asked.push(...requests);
    }
  }

  private expectQuestion(request: Message, context: Uint8Array, what: string): void {
    const { term, index, logTerm } = request;
    const last = this.lastEntry();
    const expected = { term: this.node.state.term + 1, index: last.index, logTerm: last.logTerm, context };
    checkSame<Partial<Message>>(
      { term, index, logTerm, context: request.context },
      expected,
      'asking before an election',
      {
        print: (each) => `term ${each.term}, the last entry ${each.index}@${each.logTerm} and ${describeContext(each)}`,
        message: (wanted, found) => `${what}. Expected a MsgPreVote with ${wanted}, found one with ${found}.`,
      },
    );
  }

  /** Delivers a snapshot, a heartbeat or an append. Each may commit entries, and the append may have a change. */
  private hearLeader(): void {
    const { node, draws } = this;
    const { term } = node.state;
    const leader = this.leaders.get(term) ?? 0;
    const isNew = leader === node.id || draws.oneIn(3);
    const envelope = {
      from: isNew || leader === 0 ? this.anySender() : leader,
      to: node.id,
      term: isNew ? term + 1 : term,
    };
    const last = this.lastEntry();
    const commit = draws.oneIn(3) ? last.index : 0;
    if (draws.oneIn(6)) this.snapshot(envelope);
    else if (draws.oneIn(2)) node.receive(heartbeat(envelope, commit), this.property);
    else {
      const added = draws.oneIn(2) ? this.unused.pop() : undefined;
      const entries =
        added === undefined
          ? entriesOf(draws.oneOf([[], [envelope.term]]), last.index + 1)
          : [changeEntry(envelope.term, last.index + 1, addNode(added))];
      const commitMin = added === undefined ? 0 : commitBeforeChange(node.state.log);
      node.receive(appendMessage(envelope, { ...last, entries, commit: Math.max(commit, commitMin) }), this.property);
    }
    this.round = undefined;
  }

  /** Delivers a snapshot, which may have one more member. It stays pending until the next ready. */
  private snapshot({ from, to, term }: Envelope): void {
    const { node, draws } = this;
    const added = draws.oneIn(3) ? this.unused.splice(-1) : [];
    const confState = { nodes: ascending([to, ...node.peers, ...added]) };
    const metadata = { index: this.lastEntry().index + draws.between(1, 3), term, confState };
    const snapshot = { data: EMPTY_BYTES, metadata };
    node.receive(makeMessage(MessageType.MsgSnapshot, to, { from, term, snapshot }), this.property);
  }

  /** The node learns, without a leader, that its whole log is committed. So this can happen during a round. */
  private learnCommitted(): void {
    const { index, logTerm: term } = this.lastEntry();
    this.node.handle(`learnCommitted: entry ${index}@${term}`, this.property, (raft) =>
      raft.learnCommitted({ index, term }),
    );
  }

  private apply(): void {
    this.node.processReady();
    this.noteLostRound();
  }

  /** Lets a node without a leader vote in the next term. Another node may then win that term. */
  private giveVote(): void {
    const { id, state } = this.node;
    if (state.leader !== 0 || this.draws.oneIn(2)) return;
    this.expectVote(voteRequest({ from: this.anySender(), to: id, term: state.term + 1 }, this.lastEntry()));
  }

  /**
   * Brings a round to one pre-vote short of a majority, changes the members, and delivers more pre-votes. The number of
   * pre-votes can so pass the quorum without ever being equal to it.
   */
  private changeNearQuorum(): void {
    const { node, draws } = this;
    if (this.round === undefined) this.ticks(Math.max(1, node.state.electionTimeout - node.state.electionElapsed));
    const { round } = this;
    if (round === undefined) return;
    const silent = draws.shuffled(round.requests.filter(({ to }) => node.peers.includes(to) && !round.answers.has(to)));
    while (silent.length > 0 && 2 * (this.agreeing().length + 1) <= node.state.members.length)
      this.respond(silent.pop()!, true);
    // Neither an invalid pre-vote nor the request of a rival may change the count.
    for (const request of silent) this.count(this.distorted(yesTo(request)), false);
    if (draws.oneIn(2)) this.request();
    if (draws.oneIn(4)) this.learnCommitted();
    for (let left = draws.between(1, 2); left > 0; left--) {
      if (silent.length > 1 && !draws.oneIn(3)) this.removePeer(silent.pop()!.to);
      else this.changeMembers();
    }
    for (const request of silent) if (request.term === node.state.term + 1) this.respond(request, true);
  }

  /** Applies a random membership change. A follower may apply its own removal or addition. */
  private changeMembers(): void {
    const { node, draws, unused } = this;
    if (!this.isMember() && draws.oneIn(2)) return this.applyChange(addNode(node.id));
    if (this.isMember() && node.state.role === 'follower' && draws.oneIn(6))
      return this.applyChange(removeNode(node.id));
    const added = node.peers.length < 2 || draws.oneIn(2) ? unused.pop() : undefined;
    if (added === undefined) this.removePeer(draws.oneOf(node.peers));
    else this.applyChange(addNode(added));
  }

  /** Removes a member, unless it is the last other one. */
  private removePeer(peer: number): void {
    const { peers } = this.node;
    if (peers.length > 1 && peers.includes(peer)) this.applyChange(removeNode(peer));
  }

  private applyChange(change: ConfChange): void {
    const { node } = this;
    node.handle(`applyConfChange: ${describeConfChange(change)}`, this.property, (raft) =>
      raft.applyConfChange(change),
    );
    this.noteLostRound();
  }

  /** Lets a candidate win its election. The leader may then begin a transfer, and gets a request. */
  private lead(): void {
    const { node, draws } = this;
    const { role, term } = node.state;
    const target = draws.oneOf(node.peers);
    if (role === 'follower') return;
    if (role === 'candidate')
      for (const from of node.peers) node.receive(vote({ from, to: node.id, term }), this.property);
    if (draws.oneIn(2))
      node.handle(`transferLeader to node ${target}`, this.property, (raft) => raft.transferLeader(target));
    this.request();
  }

  /** Sends a pre-vote request, or a vote request that is not caused by a transfer. */
  private request(): void {
    const { node, draws, subject } = this;
    const { role, term, leader, electionElapsed, config } = node.state;
    const isProtected = role === 'leader' || (leader !== 0 && electionElapsed < config.electionTicks);
    // The test of pre-vote responses runs before the student has written `ignoresCampaign`, so that function may still
    // return false.
    if (isProtected && subject !== 'ignoring' && subject !== 'transferring') return;
    const from = this.anySender();
    const context = draws.oneOf([
      EMPTY_BYTES,
      TRANSFER_CONTEXT.slice(0, -1),
      concatBytes(TRANSFER_CONTEXT, bytesOf('2')),
      ...awkwardKeys(),
    ]);
    const later = { from, to: node.id, term: term + draws.oneOf([1, 1, 2, 95]) };
    if (isProtected) {
      const plain = voteRequest(later, this.lastEntry());
      return this.expectIgnored(draws.oneOf([plain, { ...plain, context }, preVote(later, this.lastEntry(), context)]));
    }
    if (subject === 'ignoring' && draws.oneIn(3)) return this.expectVote(voteRequest(later, this.lastEntry()));
    // For the node's own term, the page accepts both answers if the node could still vote for the sender.
    const couldVote = node.state.vote === 0 || node.state.vote === from;
    const earlier = { ...later, term: term - draws.between(couldVote ? 1 : 0, 3) };
    this.expectAnswer(draws.oneIn(3) ? earlier : later, context);
  }

  private expectIgnored(request: Message): void {
    const what = this.describeArrival(request);
    const { length } = withoutRefusals(this.withoutChange(request, what), this.node.state.term);
    check(length === 0, this.property, () => `${what}. Expected no response, found ${length}.`);
  }

  private expectAnswer(envelope: Envelope, context: Uint8Array): void {
    const { draws, node } = this;
    const [own, { term }] = [this.lastEntry(), node.state];
    const index = own.index + draws.oneOf([-1, 0, 0, 9]);
    const log = possibleEnd({ index, logTerm: own.logTerm + draws.oneOf([-1, 0, 0, 1]) }, envelope.term);
    const agrees =
      envelope.term > term && (log.logTerm > own.logTerm || (log.logTerm === own.logTerm && log.index >= own.index));
    const request = preVote(envelope, log, context);
    const what =
      `${this.describeArrival(request)}. The log of the sender ends at ${log.index}@${log.logTerm}, its own at ` +
      `${own.index}@${own.logTerm}`;
    const expected = [agrees ? yesTo(request) : { ...noTo(request), term }].map(answerOf);
    const found = this.withoutChange(request, what).map(answerOf);
    checkData(
      found,
      expected,
      this.property,
      `${what}. Expected:`,
      (all) => all.map(describeAnswer).join('; ') || 'no response',
    );
  }

  private withoutChange(request: Message, what: string): readonly Message[] {
    const { node } = this;
    const { role, term, vote: voted, leader, electionElapsed } = node.state;
    const sent = node.receive(request, this.property);
    node.expect(
      node.id,
      { role, term, vote: voted, leader },
      this.property,
      `${what}. That must change nothing`,
      this.aboutVote(term, voted),
    );
    const found = node.state.electionElapsed;
    checkEqual(found, electionElapsed, this.property, `${what}. Expected that electionElapsed stays`);
    return sent;
  }

  /** Sends the vote request of a transfer, possibly from a node whose addition this node has not applied. */
  private requestOfTransfer(): void {
    const { id, state } = this.node;
    this.expectVote({
      ...voteRequest({ from: this.anySender(), to: id, term: state.term + 1 }, this.lastEntry()),
      context: TRANSFER_CONTEXT,
    });
  }

  private expectVote(request: Message): void {
    const what = `${this.describeArrival(request)}. The log of the sender is up to date`;
    this.node.receive(request, this.property);
    this.node.expect(this.node.id, { role: 'follower', term: request.term, vote: request.from }, this.property, what);
  }

  private timeoutNow(): void {
    const { node } = this;
    const { term } = node.state;
    const from = this.leaders.get(term) ?? this.anySender();
    if (from === node.id) return;
    const envelope = { from, to: node.id, term };
    const last = this.lastEntry();
    // The target of a transfer has the leader's whole log, and so an entry of its term.
    if (last.logTerm < term) {
      node.receive(appendMessage(envelope, { ...last, entries: entriesOf([term], last.index + 1) }), this.property);
      this.round = undefined;
    }
    this.leaders.set(term, from);
    // The message can be so late that the node has forgotten its leader, and asks for pre-votes.
    if (node.state.config.preVote === 'asks' && this.draws.oneIn(3)) this.ticks(node.state.electionTimeout);
    const order = makeMessage(MessageType.MsgTimeoutNow, node.id, envelope);
    const what = this.describeArrival(order);
    const expected = this.mayCampaign() ? node.peers.join(', ') : 'none';
    const sent = ofType(node.receive(order, this.property), MessageType.MsgRequestVote);
    const found = receivers(sent.filter((message) => hasContext(message, TRANSFER_CONTEXT)));
    check(
      found === expected,
      this.property,
      () => `${what}. Expected these receivers of vote requests with TRANSFER_CONTEXT: ${expected}; found: ${found}.`,
    );
  }

  /** Sends a response to a pre-vote request of the current round or of an earlier one. */
  private answer(): void {
    const { draws, round, asked } = this;
    if (asked.length === 0) return;
    const request = draws.oneOf(round === undefined || draws.oneIn(4) ? asked.slice(-12) : round.requests);
    if (draws.oneIn(10)) return this.refusalOfLaterTerm(request);
    if (draws.oneIn(4)) return this.count(this.distorted(yesTo(request)), false);
    this.respond(request, !draws.oneIn(5));
  }

  /** @param wouldAgree the response, unless the receiver of the request has already responded in the current round */
  private respond(request: Message, wouldAgree: boolean): void {
    const { round, node } = this;
    const isCurrent = round?.requests.includes(request) === true;
    const agrees = (isCurrent ? round.answers.get(request.to) : undefined) ?? wouldAgree;
    const isNew = isCurrent && !round.answers.has(request.to) && node.peers.includes(request.to);
    if (isCurrent) round.answers.set(request.to, agrees);
    this.noteLostRound();
    this.count(agrees ? yesTo(request) : noTo(request), isNew && agrees);
  }

  /** Alters a granted pre-vote so that it must not be counted. */
  private distorted(yes: Message): Message {
    const context = yes.context ?? EMPTY_BYTES;
    const contexts = [undefined, context.slice(0, -1), concatBytes(context, bytesOf('0'))].map((other) => ({
      context: other,
    }));
    return { ...yes, ...this.draws.oneOf([{ from: STRANGER }, { term: this.node.state.term + 2 }, ...contexts]) };
  }

  /** @param counts whether this is the member's first granted pre-vote in the current round */
  private count(answer: Message, counts: boolean): void {
    const { node, round } = this;
    const { role, term, vote: voted, leader, members } = node.state;
    const [agreeing, mayCampaign] = [this.agreeing(), this.mayCampaign()];
    this.noteLostRound();
    const count =
      round === undefined
        ? 'No round is in flight'
        : `With it, these members have agreed in the latest round: ${agreeing.join(', ') || 'none'}`;
    const what = `${this.describe()}. Node ${answer.from} sends it the ${describeAnswer(answer)}. ${count}`;
    this.expectUnmarked(node.receive(answer, this.property), what);
    if (!mayCampaign || 2 * agreeing.length <= members.length)
      node.expect(node.id, { role, term, vote: voted, leader }, PROPERTIES.counting, what, this.aboutVote(term, voted));
    // Removing a member can turn the granted pre-votes into a majority. The node may then campaign at any later
    // response.
    else if (counts && !round!.isLost)
      node.expect(node.id, { role: 'candidate', term: term + 1 }, PROPERTIES.counting, what);
  }

  private refusalOfLaterTerm(request: Message): void {
    const { node } = this;
    const refusal = { ...noTo(request), term: node.state.term + this.draws.between(1, 2) };
    const what = `${this.describe()}. Node ${refusal.from} sends it the ${describeAnswer(refusal)}`;
    node.receive(refusal, this.property);
    node.expect(node.id, { role: 'follower', term: refusal.term, vote: 0, leader: 0 }, 'lower terms', what);
  }

  /** The subject of a check that the node has kept this term and this vote. */
  private aboutVote(term: number, voted: number): DescribeSubject {
    return () => ({ unsafe: forgetsVote({ term, vote: voted }, this.node.state) });
  }

  private noteLostRound(): void {
    const { members } = this.node.state;
    const { round } = this;
    if (round === undefined) return;
    const refusing = members.filter((member) => round.answers.get(member) === false);
    round.isLost ||= 2 * refusing.length >= members.length || !this.mayCampaign();
  }

  /** The members that have granted a pre-vote in the current round. */
  private agreeing(): readonly number[] {
    return this.node.state.members.filter((member) => this.round?.answers.get(member) === true);
  }

  private expectUnmarked(sent: readonly Message[], what: string): void {
    const isMarked = sent.some((message) => hasContext(message, TRANSFER_CONTEXT));
    check(
      !isMarked,
      PROPERTIES.transferring,
      () => `${what}. This is no transfer. Expected no message with TRANSFER_CONTEXT, found one.`,
    );
  }

  /** Draws a sender. The node's leader and the candidate for which it has voted are more likely than the others. */
  private anySender(): number {
    const { draws, node } = this;
    const from = draws.oneOf([node.state.leader, node.state.vote, STRANGER, 0, 0]);
    return from === 0 || from === node.id ? draws.oneOf(node.peers) : from;
  }

  private mayCampaign(): boolean {
    const { node } = this;
    // Whether a pending snapshot delays an election is the decision of the solution's lab3a.
    if (node.state.pendingSnapshot !== undefined) return node.driver(node.id).node.mayCampaign();
    return this.isMember() && !this.hasUnappliedChange();
  }

  private hasUnappliedChange(): boolean {
    const { entries, applied, committed } = this.node.state.log;
    return entries.some(
      ({ index, entryType }) => applied < index && index <= committed && entryType === EntryType.EntryConfChange,
    );
  }

  private isMember(): boolean {
    return this.node.state.members.includes(this.node.id);
  }

  private lastEntry(): { readonly index: number; readonly logTerm: number } {
    return this.node.driver(this.node.id).node.lastEntry();
  }

  private describe(): string {
    const { role, term, vote: voted, leader, members, electionElapsed, transferTarget, config } = this.node.state;
    const heard =
      leader === 0
        ? 'knows no leader'
        : `heard from its leader, node ${leader}, ${quantity(electionElapsed, 'tick')} ago`;
    const doing =
      role !== 'leader' ? heard : transferTarget === 0 ? 'transfers nothing' : `transfers to node ${transferTarget}`;
    return (
      `The members are ${members.join(', ')}, and electionTicks is ${config.electionTicks}. ` +
      `Node ${config.id} is a ${role} in term ${term}, has voted for ${voted === 0 ? 'no node' : `node ${voted}`}, ` +
      `${this.node.state.pendingSnapshot === undefined ? '' : 'has not yet installed a snapshot, '}` +
      `${this.hasUnappliedChange() ? 'has not applied a committed change, ' : ''}and ${doing}`
    );
  }

  private describeArrival(message: Message): string {
    const { from, msgType, term } = message;
    return (
      `${this.describe()}. Node ${from} sends it ${withArticle(messageName(msgType))} message of term ${term} with ` +
      `${describeContext(message)}`
    );
  }
}

type Answer = Pick<Message, 'msgType' | 'reject' | 'to' | 'term' | 'context'>;

function answerOf({ msgType, reject, to, term, context }: Message): Answer {
  return { msgType, reject: Boolean(reject), to, term, context };
}

function describeAnswer(answer: Answer): string {
  const { msgType, reject, to, term } = answer;
  const kind = msgType === MessageType.MsgPreVoteResp ? `answer ${reject ? 'no' : 'yes'}` : messageName(msgType);
  return `${kind} to node ${to} in term ${term} with ${describeContext(answer)}`;
}
