/**
 * Goal: the rules of the lab page hold in every state of a node, not only in those of the scripted tests. Method: one
 * node of a random group gets random inputs: ticks, messages from members and non-members, membership changes and
 * transfers. Each test checks only the inputs of its own subject; the other inputs drive the node into many states.
 */
import { awkwardKeys } from '#grader/scenarios/awkward-data';
import type { Draws } from '#grader/scenarios/draws';
import { addNode, removeNode } from '#grader/scenarios/raft/changes';
import {
  type Envelope,
  appendMessage,
  compactTo,
  heartbeat,
  storageWith,
  vote,
  voteRequest,
} from '#grader/scenarios/raft/fake-messages';
import {
  NODE_IDS,
  NodeAmongFakes,
  STRANGER,
  describeContext,
  drawnRuns,
} from '#grader/scenarios/raft/node-among-fakes';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/scenario/property';
import { purpose } from '#harness/simulation/choices/choices';
import { EMPTY_BYTES, bytesOf, concatBytes } from '#kit/bytes';
import { TRANSFER_CONTEXT, hasContext } from '#kit/raft/context';
import { describeConfChange, makeMessage, messageName } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';

import { PRE_VOTE_CONFIG, noTo, ofType, preVote, receivers, yesTo } from './pre-vote-group';

const INPUTS = purpose('pre-vote: drawn inputs');
const RUNS = 24;
const STEPS = 60;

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
    const log = [1, 1, 2, 4].slice(0, draws.below(5));
    const commit = draws.below(log.length + 1);
    const storage = compactTo(storageWith(log, { term: draws.oneOf([4, 8]), commit }), draws.oneOf([0, commit]));
    const run = new DrawnInputs(await NodeAmongFakes.of(context, config, storage), draws, subject);
    for (let step = 0; step < STEPS; step++) run.step();
  });
}

/** The current pre-vote round. Only its responses count. */
interface Round {
  readonly requests: readonly Message[];
  /** Whether each node has granted its pre-vote, including the requesting node. */
  readonly answers: Map<number, boolean>;
  /** Whether a majority was out of reach at any time in this round. If so, the node may give up the round. */
  isLost: boolean;
}

class DrawnInputs {
  private readonly property: Property;
  private round: Round | undefined;
  /** The pre-vote requests of all rounds. */
  private readonly asked: Message[] = [];
  /** The nodes that have never been members. */
  private readonly unused: number[];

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
      counting: [answer, answer, answer, answer, answer, answer, request],
      ignoring: [request, request, request, () => this.hearLeader()],
      transferring: [request, () => this.timeoutNow(), () => this.requestOfTransfer(), () => this.hearLeader()],
    }[this.subject];
    const common = [
      () => this.ticks(),
      () => this.ticks(),
      () => this.hearLeader(),
      () => this.changeMembers(),
      () => this.lead(),
      answer,
    ];
    const { term } = node.state;
    draws.oneOf([...common, ...ofSubject])();
    if (node.state.term !== term && this.round?.requests[0]?.term !== node.state.term + 1) this.round = undefined;
    if (draws.oneIn(2)) node.flush();
  }

  private ticks(): void {
    const { node, draws } = this;
    for (let left = draws.between(1, node.state.config.electionTicks); left > 0; left--) {
      const { role, term, electionElapsed, electionTimeout, config } = node.state;
      const mustAsk =
        config.preVote === 'asks' && role !== 'leader' && this.isMember() && electionElapsed + 1 >= electionTimeout;
      const what = `${this.describe()}. One more tick has passed`;
      const sent = node.handle('tick', this.property, (raft) => raft.tick());
      this.expectUnmarked(sent, what);
      if (!mustAsk) continue;
      const requests = ofType(sent, MessageType.MsgPreVote);
      const [expected, found] = [node.peers.join(', '), receivers(requests)];
      check(
        found === expected,
        'asking before an election',
        () => `${what}. Expected a MsgPreVote to the nodes ${expected}, found receivers: ${found}.`,
      );
      node.expect(node.id, { role: 'follower', term, leader: 0 }, 'asking before an election', what);
      this.round = { requests, answers: new Map([[node.id, true]]), isLost: false };
      this.asked.push(...requests);
    }
  }

  private hearLeader(): void {
    const { node, draws } = this;
    const { role, term, leader } = node.state;
    const isNew = role === 'leader' || draws.oneIn(3);
    const envelope = {
      from: isNew || leader === 0 ? this.anySender() : leader,
      to: node.id,
      term: isNew ? term + 1 : term,
    };
    node.receive(draws.oneIn(2) ? heartbeat(envelope) : appendMessage(envelope, this.lastEntry()), this.property);
    this.round = undefined;
  }

  /**
   * Applies a random membership change that leaves at least two members. Occasionally a follower applies its own
   * removal.
   */
  private changeMembers(): void {
    const { node, draws, unused } = this;
    const removed =
      node.state.role === 'follower' && this.isMember() && draws.oneIn(12) ? node.id : draws.oneOf(node.peers);
    const added = node.peers.length < 2 || draws.oneIn(2) ? unused.pop() : undefined;
    if (added === undefined && node.peers.length < 2) return;
    const change = added === undefined ? removeNode(removed) : addNode(added);
    node.handle(`applyConfChange: ${describeConfChange(change)}`, this.property, (raft) =>
      raft.applyConfChange(change),
    );
    this.noteLostRound();
  }

  /** Lets a candidate win its election, or a leader begin a transfer. */
  private lead(): void {
    const { node, draws } = this;
    const { role, term } = node.state;
    const target = draws.oneOf(node.peers);
    if (role === 'leader')
      node.handle(`transferLeader to node ${target}`, this.property, (raft) => raft.transferLeader(target));
    if (role === 'candidate')
      for (const from of node.peers) node.receive(vote({ from, to: node.id, term }), this.property);
  }

  /** Sends a pre-vote request, or a vote request that is not caused by a transfer. */
  private request(): void {
    const { node, draws, subject } = this;
    const { role, term, leader, electionElapsed, config } = node.state;
    const isProtected = role === 'leader' || (leader !== 0 && electionElapsed < config.electionTicks);
    // The test of pre-vote responses runs before the student has written `ignoresCampaign`, so that function may still
    // return false.
    if (isProtected && subject !== 'ignoring' && subject !== 'transferring') return;
    const from = leader !== 0 && leader !== node.id && draws.oneIn(4) ? leader : this.anySender();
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
    this.expectAnswer(draws.oneIn(4) ? { ...later, term: term - draws.between(1, 3) } : later, context);
  }

  private expectIgnored(request: Message): void {
    const what = this.describeArrival(request);
    const { length } = this.withoutChange(request, what);
    check(length === 0, this.property, () => `${what}. Expected no response, found ${length}.`);
  }

  private expectAnswer(envelope: Envelope, context: Uint8Array): void {
    const { draws, node } = this;
    const [own, { term }] = [this.lastEntry(), node.state];
    const log = {
      index: Math.max(0, own.index + draws.oneOf([-1, 0, 0, 9])),
      logTerm: Math.max(0, own.logTerm + draws.oneOf([-1, 0, 0, 1])),
    };
    const agrees =
      envelope.term > term && (log.logTerm > own.logTerm || (log.logTerm === own.logTerm && log.index >= own.index));
    const request = preVote(envelope, log, context);
    const what =
      `${this.describeArrival(request)}. The log of the sender ends at ${log.index}@${log.logTerm}, its own at ` +
      `${own.index}@${own.logTerm}`;
    const expected = describeAnswer(agrees ? yesTo(request) : { ...noTo(request), term });
    const found = this.withoutChange(request, what).map(describeAnswer).join('; ') || 'no response';
    check(found === expected, this.property, () => `${what}. Expected: ${expected}; found: ${found}.`);
  }

  private withoutChange(request: Message, what: string): readonly Message[] {
    const { node } = this;
    const { role, term, vote: voted, leader, electionElapsed } = node.state;
    const sent = node.receive(request, this.property);
    node.expect(node.id, { role, term, vote: voted, leader }, this.property, `${what}. That must change nothing`);
    const found = node.state.electionElapsed;
    check(
      found === electionElapsed,
      this.property,
      () => `${what}. Expected that electionElapsed stays ${electionElapsed}, found ${found}.`,
    );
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
    const { role, term, leader } = node.state;
    if (role === 'leader') return;
    const order = makeMessage(MessageType.MsgTimeoutNow, node.id, { from: leader || this.anySender(), term });
    const what = this.describeArrival(order);
    const expected = this.isMember() ? node.peers.join(', ') : 'none';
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
    const { draws, round, asked, node } = this;
    if (asked.length === 0) return;
    const request = draws.oneOf(round === undefined || draws.oneIn(4) ? asked.slice(-12) : round.requests);
    const isCurrent = round?.requests.includes(request) === true;
    if (draws.oneIn(10)) return this.refusalOfLaterTerm(request);
    if (draws.oneIn(4)) return this.count(this.distorted(yesTo(request)), false);
    // Within a round, a node always gives the same response.
    const agrees = (isCurrent ? round.answers.get(request.to) : undefined) ?? !draws.oneIn(5);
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
    const { role, term, members } = node.state;
    const agreeing = members.filter((member) => round?.answers.get(member) === true);
    const count =
      round === undefined
        ? 'No round is in flight'
        : `With it, these members have agreed in the latest round: ${agreeing.join(', ')}`;
    const what = `${this.describe()}. Node ${answer.from} sends it the ${describeAnswer(answer)}. ${count}`;
    this.expectUnmarked(node.receive(answer, this.property), what);
    if (!this.isMember() || 2 * agreeing.length <= members.length)
      node.expect(node.id, { role, term }, PROPERTIES.counting, what);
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

  private noteLostRound(): void {
    const { members } = this.node.state;
    const { round } = this;
    if (round !== undefined)
      round.isLost ||= 2 * members.filter((member) => round.answers.get(member) === false).length >= members.length;
  }

  private expectUnmarked(sent: readonly Message[], what: string): void {
    const isMarked = sent.some((message) => hasContext(message, TRANSFER_CONTEXT));
    check(
      !isMarked,
      PROPERTIES.transferring,
      () => `${what}. This is no transfer. Expected no message with TRANSFER_CONTEXT, found one.`,
    );
  }

  private anySender(): number {
    return this.draws.oneIn(4) ? STRANGER : this.draws.oneOf(this.node.peers);
  }

  private isMember(): boolean {
    return this.node.state.members.includes(this.node.id);
  }

  private lastEntry(): { readonly index: number; readonly logTerm: number } {
    return this.node.driver(this.node.id).node.lastEntry();
  }

  private describe(): string {
    const { role, term, leader, members, electionElapsed, transferTarget, config } = this.node.state;
    const heard =
      leader === 0 ? 'knows no leader' : `heard from its leader, node ${leader}, ${electionElapsed} ticks ago`;
    const doing =
      role !== 'leader' ? heard : transferTarget === 0 ? 'transfers nothing' : `transfers to node ${transferTarget}`;
    return (
      `The members are ${members.join(', ')}, and electionTicks is ${config.electionTicks}. ` +
      `Node ${config.id} is a ${role} in term ${term}, and ${doing}`
    );
  }

  private describeArrival(message: Message): string {
    const { from, msgType, term } = message;
    return (
      `${this.describe()}. Node ${from} sends it a ${messageName(msgType)} message of term ${term} with ` +
      `${describeContext(message)}`
    );
  }
}

function describeAnswer(answer: Message): string {
  const { msgType, reject, to, term } = answer;
  const kind = msgType === MessageType.MsgPreVoteResp ? `answer ${reject ? 'no' : 'yes'}` : messageName(msgType);
  return `${kind} to node ${to} in term ${term} with ${describeContext(answer)}`;
}
