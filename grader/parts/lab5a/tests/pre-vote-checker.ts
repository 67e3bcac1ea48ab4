/**
 * Delivers an input to a node, and checks its reaction against the rules of the lab page. To know which responses must
 * count, it keeps its own record of the node's pre-vote rounds. drawn-inputs.ts chooses the inputs.
 */
import type { Envelope } from '#grader/parts/scenarios/raft/fake-messages';
import { type NodeAmongFakes, describeContext } from '#grader/parts/scenarios/raft/node-among-fakes';
import { forgetsVote } from '#harness/checkers/raft/harm';
import { check, checkData, checkEqual, checkSame } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { TRANSFER_CONTEXT, contextOf, hasContext } from '#kit/raft/context';
import { makeMessage, messageName } from '#kit/raft/message';
import { EntryType, type Message, MessageType } from '#kit/wire/raft';
import { tickCall } from '#grader/parts/scenarios/raft/scripted-group';
import type { DescribeSubject } from '#harness/verdict/subject';
import { withArticle } from '#harness/verdict/with-article';
import { quantity } from '#kit/quantity';

import { noTo, ofType, preVote, receivers, withoutRefusals, yesTo } from './pre-vote-group';

export type Subject = 'answering' | 'counting' | 'ignoring' | 'transferring';

const PROPERTIES = {
  answering: 'answers to pre-votes',
  counting: 'rounds of pre-votes',
  ignoring: 'ignored vote requests',
  transferring: 'transfers with PreVote',
} as const satisfies Record<Subject, Property>;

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

export class PreVoteChecker {
  readonly property: Property;
  round: Round | undefined;
  /** The pre-vote requests of all rounds. */
  readonly asked: Message[] = [];

  constructor(
    private readonly node: NodeAmongFakes,
    subject: Subject,
  ) {
    this.property = PROPERTIES[subject];
  }

  /** From now on, no response to the current round may count. */
  endRound(): void {
    this.round = undefined;
  }

  tick(): void {
    const { node } = this;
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
    if (!mustAsk) return;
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

  expectIgnored(request: Message): void {
    const what = this.describeArrival(request);
    const { length } = withoutRefusals(this.withoutChange(request, what), this.node.state.term);
    check(length === 0, this.property, () => `${what}. Expected no response, found ${length}.`);
  }

  /** @param log the end of the sender's log */
  expectAnswer(envelope: Envelope, log: Pick<Message, 'index' | 'logTerm'>, context: Uint8Array): void {
    const own = this.lastEntry();
    const { term } = this.node.state;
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

  expectVote(request: Message): void {
    const what = `${this.describeArrival(request)}. The log of the sender is up to date`;
    this.node.receive(request, this.property);
    this.node.expect(this.node.id, { role: 'follower', term: request.term, vote: request.from }, this.property, what);
  }

  timeoutNow(envelope: Envelope): void {
    const { node } = this;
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

  /** @param wouldAgree the response, unless the receiver of the request has already responded in the current round */
  respond(request: Message, wouldAgree: boolean): void {
    const { round, node } = this;
    const isCurrent = round?.requests.includes(request) === true;
    const agrees = (isCurrent ? round.answers.get(request.to) : undefined) ?? wouldAgree;
    const isNew = isCurrent && !round.answers.has(request.to) && node.peers.includes(request.to);
    if (isCurrent) round.answers.set(request.to, agrees);
    this.noteLostRound();
    this.count(agrees ? yesTo(request) : noTo(request), isNew && agrees);
  }

  /** @param counts whether this is the member's first granted pre-vote in the current round */
  count(answer: Message, counts: boolean): void {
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

  refuseInLaterTerm(request: Message, term: number): void {
    const { node } = this;
    const refusal = { ...noTo(request), term };
    const what = `${this.describe()}. Node ${refusal.from} sends it the ${describeAnswer(refusal)}`;
    node.receive(refusal, this.property);
    node.expect(node.id, { role: 'follower', term: refusal.term, vote: 0, leader: 0 }, 'lower terms', what);
  }

  /** The subject of a check that the node has kept this term and this vote. */
  private aboutVote(term: number, voted: number): DescribeSubject {
    return () => ({ unsafe: forgetsVote({ term, vote: voted }, this.node.state) });
  }

  noteLostRound(): void {
    const { members } = this.node.state;
    const { round } = this;
    if (round === undefined) return;
    const refusing = members.filter((member) => round.answers.get(member) === false);
    round.isLost ||= 2 * refusing.length >= members.length || !this.mayCampaign();
  }

  /** The members that have granted a pre-vote in the current round. */
  agreeing(): readonly number[] {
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

  isMember(): boolean {
    return this.node.state.members.includes(this.node.id);
  }

  lastEntry(): { readonly index: number; readonly logTerm: number } {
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
