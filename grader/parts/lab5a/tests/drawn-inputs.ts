/**
 * Goal: the rules of the lab page hold in every state of a node, not only in those of the scripted tests. Method: one
 * node of a random group gets random inputs: ticks, messages from members and non-members, entries, snapshots,
 * membership changes, transfers and restarts. Each test checks only the inputs of its own subject; the other inputs
 * drive the node into many states.
 */
import { awkwardKeys } from '#grader/parts/scenarios/awkward-data';
import { type Draws, drawnRuns } from '#grader/parts/scenarios/draws';
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { amongFillers, drawPadding } from '#grader/parts/scenarios/raft/drawn-padding';
import { changeEntry, commitBeforeChange, drawStorage } from '#grader/parts/scenarios/raft/drawn-storage';
import {
  type Envelope,
  appendMessage,
  entriesOf,
  heartbeat,
  possibleEnd,
  vote,
  voteRequest,
} from '#grader/parts/scenarios/raft/fake-messages';
import { NODE_IDS, NodeAmongFakes, STRANGER } from '#grader/parts/scenarios/raft/node-among-fakes';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { purpose } from '#harness/simulation/choices/choices';
import { EMPTY_BYTES, bytesOf, concatBytes } from '#kit/bytes';
import { ascending } from '#kit/raft/conf-state';
import { TRANSFER_CONTEXT } from '#kit/raft/context';
import { describeConfChange, makeMessage } from '#kit/raft/message';
import { type ConfChange, type Message, MessageType } from '#kit/wire/raft';

import { PreVoteChecker, type Subject } from './pre-vote-checker';
import { PRE_VOTE_CONFIG, isNearEndOfIgnoring, preVote, yesTo } from './pre-vote-group';

const INPUTS = purpose('pre-vote: drawn inputs');
const RUNS = 24;
const STEPS = 80;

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
    const node = await NodeAmongFakes.of(context, config, drawStorage(context, draws, members));
    const run = new DrawnInputs(node, draws, subject);
    for (const _ of draws.steps('inputs', STEPS)) {
      if (draws.oneIn(2 * STEPS)) await run.restart();
      run.step();
    }
  });
}

class DrawnInputs {
  private readonly checker: PreVoteChecker;
  private readonly property: Property;
  /** The nodes that have never been members. */
  private readonly unused: number[];
  /** The leader of each term, which the node itself can forget. */
  private readonly leaders = new Map<number, number>();

  constructor(
    private readonly node: NodeAmongFakes,
    private readonly draws: Draws,
    private readonly subject: Subject,
  ) {
    this.checker = new PreVoteChecker(node, subject);
    this.property = this.checker.property;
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
    if (drawPadding(node.context, draws, 'long phases', 60) > 0) this.waitForLong();
    const { term } = node.state;
    draws.oneOf([...common, ...ofSubject])();
    if (node.state.leader !== 0) this.leaders.set(node.state.term, node.state.leader);
    if (node.state.term !== term && this.checker.round?.requests[0]?.term !== node.state.term + 1)
      this.checker.endRound();
    if (draws.oneIn(2)) node.flush();
  }

  async restart(): Promise<void> {
    if (this.node.state.pendingSnapshot !== undefined) this.node.processReady();
    await this.node.restart(this.node.id);
    this.checker.endRound();
  }

  private ticks(count = this.draws.between(1, this.node.state.config.electionTicks)): void {
    for (let left = count; left > 0; left--) this.checker.tick();
  }

  /** The node stays in its role for a long time, or asks in vain again and again. A leader also gets proposals. */
  private waitForLong(): void {
    const { node, draws } = this;
    const { role, term, leader, members } = node.state;
    this.checker.endRound();
    if (role === 'leader') {
      node.leadForLong(draws, 1);
      if (node.state.transferTarget === 0) node.proposeMany(draws, 2);
    } else if (leader !== 0 && draws.oneIn(2)) {
      node.followForLong(draws, { from: leader, to: node.id, term });
    } else if (members.length > 1) {
      node.timeOutOften(draws);
      // The checker must see the round that is open afterwards.
      this.ticks(node.state.electionTimeout);
    }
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
    const last = this.checker.lastEntry();
    const commit = draws.oneIn(3) ? last.index : 0;
    if (draws.oneIn(6)) this.snapshot(envelope);
    else if (draws.oneIn(2)) node.receive(heartbeat(envelope, commit), this.property);
    else {
      const added = draws.oneIn(2) ? this.unused.pop() : undefined;
      const [entry] =
        added === undefined
          ? entriesOf(draws.oneOf([[], [envelope.term]]), last.index + 1)
          : [changeEntry(envelope.term, last.index + 1, addNode(added))];
      const drawCount = (): number => drawPadding(node.context, draws, 'entries of an append', 8);
      const entries = entry === undefined ? [] : amongFillers(entry, drawCount).entries;
      const commitMin = added === undefined ? 0 : commitBeforeChange(node.state.log);
      node.receive(appendMessage(envelope, { ...last, entries, commit: Math.max(commit, commitMin) }), this.property);
    }
    this.checker.endRound();
  }

  /** Delivers a snapshot, which may have one more member. It stays pending until the next ready. */
  private snapshot({ from, to, term }: Envelope): void {
    const { node, draws } = this;
    const added = draws.oneIn(3) ? this.unused.splice(-1) : [];
    const confState = { nodes: ascending([to, ...node.peers, ...added]) };
    const metadata = { index: this.checker.lastEntry().index + draws.between(1, 3), term, confState };
    const snapshot = { data: EMPTY_BYTES, metadata };
    node.receive(makeMessage(MessageType.MsgSnapshot, to, { from, term, snapshot }), this.property);
  }

  /** The node learns, without a leader, that its whole log is committed. So this can happen during a round. */
  private learnCommitted(): void {
    const { index, logTerm: term } = this.checker.lastEntry();
    this.node.handle(`learnCommitted: entry ${index}@${term}`, this.property, (raft) =>
      raft.learnCommitted({ index, term }),
    );
  }

  private apply(): void {
    this.node.processReady();
    this.checker.noteLostRound();
  }

  /** Lets a node without a leader vote in the next term. Another node may then win that term. */
  private giveVote(): void {
    const { id, state } = this.node;
    if (state.leader !== 0 || this.draws.oneIn(2)) return;
    this.checker.expectVote(
      voteRequest({ from: this.anySender(), to: id, term: state.term + 1 }, this.checker.lastEntry()),
    );
  }

  /**
   * Brings a round to one pre-vote short of a majority, changes the members, and delivers more pre-votes. The number of
   * pre-votes can so pass the quorum without ever being equal to it.
   */
  private changeNearQuorum(): void {
    const { node, draws } = this;
    if (this.checker.round === undefined)
      this.ticks(Math.max(1, node.state.electionTimeout - node.state.electionElapsed));
    const { round } = this.checker;
    if (round === undefined) return;
    const silent = draws.shuffled(round.requests.filter(({ to }) => node.peers.includes(to) && !round.answers.has(to)));
    while (silent.length > 0 && 2 * (this.checker.agreeing().length + 1) <= node.state.members.length)
      this.checker.respond(silent.pop()!, true);
    // Neither an invalid pre-vote nor the request of a rival may change the count.
    for (const request of silent) this.checker.count(this.distorted(yesTo(request)), false);
    if (draws.oneIn(2)) this.request();
    if (draws.oneIn(4)) this.learnCommitted();
    for (let left = draws.between(1, 2); left > 0; left--) {
      if (silent.length > 1 && !draws.oneIn(3)) this.removePeer(silent.pop()!.to);
      else this.changeMembers();
    }
    for (const request of silent) if (request.term === node.state.term + 1) this.checker.respond(request, true);
  }

  /** Applies a random membership change. A follower may apply its own removal or addition. */
  private changeMembers(): void {
    const { node, draws, unused } = this;
    if (!this.checker.isMember() && draws.oneIn(2)) return this.applyChange(addNode(node.id));
    if (this.checker.isMember() && node.state.role === 'follower' && draws.oneIn(6))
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
    this.checker.noteLostRound();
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
    if (isNearEndOfIgnoring(node.state)) return;
    const from = this.anySender();
    const context = draws.oneOf([
      EMPTY_BYTES,
      TRANSFER_CONTEXT.slice(0, -1),
      concatBytes(TRANSFER_CONTEXT, bytesOf('2')),
      ...awkwardKeys(),
    ]);
    const gap = draws.oneOf([1, 1, 2, 95]) + drawPadding(node.context, draws, 'terms in between', 6);
    const later = { from, to: node.id, term: term + gap };
    if (isProtected) {
      const plain = voteRequest(later, this.checker.lastEntry());
      return this.checker.expectIgnored(
        draws.oneOf([plain, { ...plain, context }, preVote(later, this.checker.lastEntry(), context)]),
      );
    }
    if (subject === 'ignoring' && draws.oneIn(3))
      return this.checker.expectVote(voteRequest(later, this.checker.lastEntry()));
    // For the node's own term, the page accepts both answers if the node could still vote for the sender.
    const couldVote = node.state.vote === 0 || node.state.vote === from;
    const earlier = { ...later, term: term - draws.between(couldVote ? 1 : 0, 3) };
    this.requestPreVote(draws.oneIn(3) ? earlier : later, context);
  }

  /** Sends a pre-vote request from a node whose log ends near that of the receiver. */
  private requestPreVote(envelope: Envelope, context: Uint8Array): void {
    const { draws } = this;
    const own = this.checker.lastEntry();
    const distance = 1 + drawPadding(this.node.context, draws, 'entries between two logs', 3);
    const index = own.index + distance * draws.oneOf([-1, 0, 0, 9]);
    const log = possibleEnd({ index, logTerm: own.logTerm + draws.oneOf([-1, 0, 0, 1]) }, envelope.term);
    this.checker.expectAnswer(envelope, log, context);
  }

  /** Sends the vote request of a transfer, possibly from a node whose addition this node has not applied. */
  private requestOfTransfer(): void {
    const { id, state } = this.node;
    this.checker.expectVote({
      ...voteRequest({ from: this.anySender(), to: id, term: state.term + 1 }, this.checker.lastEntry()),
      context: TRANSFER_CONTEXT,
    });
  }

  private timeoutNow(): void {
    const { node } = this;
    const { term } = node.state;
    const from = this.leaders.get(term) ?? this.anySender();
    if (from === node.id) return;
    const envelope = { from, to: node.id, term };
    const last = this.checker.lastEntry();
    // The target of a transfer has the leader's whole log, and so an entry of its term.
    if (last.logTerm < term) {
      node.receive(appendMessage(envelope, { ...last, entries: entriesOf([term], last.index + 1) }), this.property);
      this.checker.endRound();
    }
    this.leaders.set(term, from);
    // The message can be so late that the node has forgotten its leader, and asks for pre-votes.
    if (node.state.config.preVote === 'asks' && this.draws.oneIn(3)) this.ticks(node.state.electionTimeout);
    this.checker.timeoutNow(envelope);
  }

  /** Sends a response to a pre-vote request of the current round or of an earlier one. */
  private answer(): void {
    const { draws, node } = this;
    const { round, asked } = this.checker;
    if (asked.length === 0) return;
    const request = draws.oneOf(round === undefined || draws.oneIn(4) ? asked.slice(-12) : round.requests);
    if (draws.oneIn(10)) return this.checker.refuseInLaterTerm(request, node.state.term + draws.between(1, 2));
    if (draws.oneIn(4)) return this.checker.count(this.distorted(yesTo(request)), false);
    this.checker.respond(request, !draws.oneIn(5));
  }

  /** Alters a granted pre-vote so that it must not be counted. */
  private distorted(yes: Message): Message {
    const context = yes.context ?? EMPTY_BYTES;
    const contexts = [undefined, context.slice(0, -1), concatBytes(context, bytesOf('0'))].map((other) => ({
      context: other,
    }));
    return { ...yes, ...this.draws.oneOf([{ from: STRANGER }, { term: this.node.state.term + 2 }, ...contexts]) };
  }

  /** Draws a sender. The node's leader and the candidate for which it has voted are more likely than the others. */
  private anySender(): number {
    const { draws, node } = this;
    const from = draws.oneOf([node.state.leader, node.state.vote, STRANGER, 0, 0]);
    return from === 0 || from === node.id ? draws.oneOf(node.peers) : from;
  }
}
