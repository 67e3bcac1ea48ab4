/**
 * Goal: whatever a node receives, its state (term, role, vote and leader), its responses and its election timer follow
 * the contract. Method: give a node of each role random messages, ticks and restarts. After each input, compare
 * the node with a model.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { Draws } from '#grader/scenarios/draws';
import { APPEND_LIMITS, INDEX_OFFSET, TERM_OFFSET, TIMEOUTS } from '#grader/scenarios/raft/election-settings';
import { answersOldRequest } from '#grader/scenarios/raft/old-requests';
import { ID_OFFSET } from '#grader/scenarios/settings';
import { paper } from '#grader/suites/references';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import type { ScenarioContext } from '#harness/scenario/context';
import { chooseBetween, purpose } from '#harness/simulation/choices/choices';
import { forgetsVote } from '#harness/checkers/raft/harm';
import { describeMessage } from '#kit/raft/message';
import type { RaftStatus, Role } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

import { type LogEnd, storageWithOffsets, withOffsets } from './election-logs';
import { ElectionModel, type ExpectedResponse, isFromLeader, standingOf } from './election-model';
import {
  appendMessage,
  appendRejection,
  appendResponse,
  type Envelope,
  heartbeat,
  heartbeatResponse,
  snapshot,
  vote,
  voteRequest,
} from '#grader/scenarios/raft/fake-messages';
import { groupWith, ROLES } from './roles';
import type { ScriptedGroup } from '#grader/scenarios/raft/scripted-group';

const RULES = purpose('election rules');
const STEPS = 150;
/** The number of random choices that are reserved for each step. */
const STRIDE = 16;
/** How many recent inputs a failure message lists. */
const SHOWN = 8;

/** The terms of the node's entries. The last entry has index 4 and term 3. */
const LOG = [1, 1, 2, 3] as const;
const LAST_ENTRIES = [
  { index: 4, logTerm: 3 },
  { index: 5, logTerm: 3 },
  { index: 1, logTerm: 4 },
  { index: 3, logTerm: 3 },
  { index: 9, logTerm: 2 },
  { index: 0, logTerm: 0 },
] as const;

export const electionRules = gradedTest('lab2aa', 'election-rules', {
  title: 'A node follows the rules of elections in any sequence of messages, ticks and restarts',
  points: 1,
  seeds: 15,
  settings: [...TIMEOUTS, ID_OFFSET, INDEX_OFFSET, TERM_OFFSET, ...APPEND_LIMITS],
  references: paper('figure 2, RequestVote and rules for servers'),
  docsAnchor: 'votes',
  async run(context) {
    for (const role of ROLES) await context.part(() => randomInputs(context, role));
  },
});

async function randomInputs(context: ScenarioContext, role: Role): Promise<void> {
  const size = chooseBetween(context.simulation.choices, RULES, ROLES.indexOf(role), 0, 3, 6);
  const group = await groupWith(context, role, {
    size,
    idOffset: context.setting(ID_OFFSET),
    replicates: false,
    storage: () => storageWithOffsets(context, LOG),
  });
  const draws = new Draws(context, RULES, 1 + ROLES.indexOf(role));
  const run = new ElectionRun(draws, group);
  for (const _ of draws.steps('inputs', STEPS, STRIDE)) await run.step();
}

class ElectionRun {
  /** The node under test. */
  private readonly id: number;
  /** A non-member. If the ids are large, it can equal a member in its lower 32 bits. */
  private readonly stranger: number;
  /** The logs of the candidates. The first is equal to the node's own. */
  private readonly logEnds: readonly LogEnd[];
  private readonly model: ElectionModel;
  /** The leader of each term. */
  private readonly leaders = new Map<number, number>();
  /** The property that the last input checks. */
  private property: Property = 'elections';
  private readonly inputs: string[] = [];
  /** The node before the last input. */
  private before: RaftStatus;
  /** The vote that the node has granted in response to the last input. */
  private granted: Message | undefined;

  constructor(
    private readonly draws: Draws,
    private readonly group: ScriptedGroup,
  ) {
    this.id = group.ids[0]!;
    this.stranger = this.id === 1 ? 9 : 2;
    this.logEnds = LAST_ENTRIES.map((end) => withOffsets(group.context, end));
    const status = group.status(this.id);
    this.before = status;
    const { index, logTerm: term } = this.logEnds[0]!;
    this.model = new ElectionModel(status, { index, term }, group.electionTicks);
    if (status.leader !== 0) this.leaders.set(status.term, status.leader);
  }

  async step(): Promise<void> {
    const what = this.draws.below(40);
    if (what === 0) await this.restart();
    else if (what === 1) this.campaign();
    else if (what < 16) this.tick();
    else this.receive(this.anyMessage());
  }

  private async restart(): Promise<void> {
    this.input('a restart');
    await this.group.restart(this.id);
    this.model.restart();
    this.expectStatus();
  }

  private campaign(): void {
    if (this.model.role === 'leader') return;
    this.input('a campaign');
    this.group.campaign(this.id);
    this.expectElection(this.group.takeInFlight());
  }

  private tick(): void {
    this.input('a tick');
    this.group.tick(this.id);
    const sent = this.group.takeInFlight();
    if (this.model.role === 'leader') return this.expectStatus();
    this.model.tick();
    if (sent.length === 0 || this.areRepeated(sent)) {
      this.expectRequests(sent, (id) => sent.some(({ to }) => to === id));
      const found = `none after ${this.model.ticksMax} ticks without a reason to restart the timer`;
      this.check(!this.model.isOverdue(), () => `an election within ${2 * this.group.electionTicks - 1} ticks`, found);
      return this.expectStatus();
    }
    this.check(
      this.model.mayStartElection(),
      () => `no election within ${this.group.electionTicks} ticks of the last restart of the timer`,
      'an election',
    );
    this.expectElection(sent);
  }

  /** A candidate may ask for votes again, without starting a new election. */
  private areRepeated(sent: readonly Message[]): boolean {
    const { term, role } = this.group.status(this.id);
    const isSameElection = this.model.role === 'candidate' && role === 'candidate' && term === this.model.term;
    return isSameElection && sent.every(({ msgType }) => msgType === MessageType.MsgRequestVote);
  }

  /** With pre-vote, a node may ask the others before it enters a new term. */
  private expectElection(sent: readonly Message[]): void {
    const { term, role } = this.group.status(this.id);
    if (role === 'candidate' && term > this.model.term) {
      this.model.startElection();
      this.expectRequests(sent);
      return this.expectStatus();
    }
    const isPreVote = term === this.model.term && role !== 'leader';
    this.check(isPreVote, () => `a candidate of term ${this.model.term + 1}`, `a ${role} in term ${term}`);
    this.model.startPreVote(this.group.status(this.id));
    this.expectStatus();
  }

  private expectRequests(sent: readonly Message[], isAsked = (_id: number): boolean => true): void {
    const requests = sent
      .filter(({ msgType }) => msgType === MessageType.MsgRequestVote)
      .map(({ to, index, logTerm }) => ({ to, index, logTerm }))
      .sort((one, other) => one.to - other.to);
    const wanted = this.group.ids
      .slice(1)
      .filter(isAsked)
      .map((to) => ({ to, ...this.logEnds[0]! }));
    const [expected, found] = printBoth(
      wanted,
      requests,
      (all) => all.map(({ to, index, logTerm }) => `${to}: ${index}@${logTerm}`).join(', ') || 'none',
    );
    this.check(equalValues(wanted, requests), () => `vote requests to ${expected}`, found);
  }

  /** Draws a random message that is possible in Raft: each term has at most one leader. */
  private anyMessage(): Message {
    const from = this.draws.below(12) === 0 ? this.stranger : this.id + 1 + this.draws.below(this.group.ids.length - 1);
    const term = this.model.term + [-2, -1, 0, 0, 0, 0, 0, 0, 0, 0, 1, 2][this.draws.below(12)]!;
    // Prefer vote responses for a candidate. Otherwise it would rarely receive enough to win.
    if (this.model.role === 'candidate' && this.draws.below(2) === 0)
      return vote({ from, to: this.id, term }, this.draws.below(2) === 0);
    const message = this.anyOf({ from, to: this.id, term });
    if (!isFromLeader(message)) return message;
    const leader = this.leaders.get(term) ?? from;
    if (leader === this.id) return heartbeatResponse({ from, to: this.id, term });
    this.leaders.set(term, leader);
    return { ...message, from: leader };
  }

  private anyOf(envelope: Envelope): Message {
    const makers: readonly (() => Message)[] = [
      () => voteRequest(envelope, this.logEnds[this.draws.below(this.logEnds.length)]),
      () => voteRequest(envelope, this.logEnds[0]),
      () => vote(envelope),
      () => vote(envelope, true),
      () => heartbeat(envelope),
      () => heartbeatResponse(envelope),
      () => appendMessage(envelope, { index: 0, logTerm: 0 }),
      () => appendResponse(envelope, 0),
      () => appendRejection(envelope, 0),
      () => snapshot(envelope, 9),
    ];
    return makers[this.draws.below(makers.length)]!();
  }

  private receive(message: Message): void {
    this.input(describeMessage(message), message.term < this.model.term ? 'terms' : 'elections');
    const { role } = this.model;
    const sent = this.group.responsesTo(this.id, message);
    this.granted = sent.find(({ msgType, reject }) => msgType === MessageType.MsgRequestVoteResponse && !reject);
    if (this.model.isFreeToRefuse(message)) {
      this.expectResponse(this.model.decide(message, this.granted !== undefined), sent, message);
    } else this.expectResponse(this.model.receive(message, this.group.status(this.id)), sent, message);
    this.expectStatus();
    if (role !== 'leader' && this.model.role === 'leader') this.expectFirstHeartbeats(sent);
  }

  private expectFirstHeartbeats(sent: readonly Message[]): void {
    this.leaders.set(this.model.term, this.id);
    for (const id of this.group.ids.slice(1)) {
      const isSent = sent.some(({ msgType, to }) => msgType === MessageType.MsgHeartbeat && to === id);
      this.check(isSent, () => `a heartbeat to node ${id} as soon as the election is won`, 'none');
    }
  }

  private expectResponse(expected: ExpectedResponse | undefined, sent: readonly Message[], request: Message): void {
    const found = sent.filter(isResponse);
    if (expected === undefined) {
      return this.check(
        found.length === 0,
        () => 'no response',
        found.map((message) => describeMessage(message)).join(', '),
      );
    }
    const { msgType, reject } = expected;
    const to = request.from;
    const hasRightContent = (message: Message): boolean =>
      request.term < this.model.term
        ? answersOldRequest(request, message)
        : message.msgType === msgType && message.reject === reject;
    const isRight = (message: Message): boolean =>
      hasRightContent(message) && message.to === to && message.term === this.model.term;
    this.check(
      found.length > 0 && found.every(isRight),
      () => `a response ${MessageType[msgType]} of term ${this.model.term} to node ${to}, with reject ${reject}`,
      found.map((message) => describeMessage(message)).join(', ') || 'none',
    );
  }

  private expectStatus(): void {
    const [wanted, actual] = [standingOf(this.model), standingOf(this.group.status(this.id))];
    const [expected, found] = printBoth(
      wanted,
      actual,
      ({ role, term, vote: voted, leader }) => `${role}, term ${term}, vote ${voted}, leader ${leader}`,
    );
    this.check(equalValues(wanted, actual), () => expected, found);
  }

  private input(what: string, property: Property = 'elections'): void {
    this.inputs.push(what);
    this.property = property;
    this.before = this.group.status(this.id);
    this.granted = undefined;
  }

  /** Whether the last input has made two leaders in one term possible, or a leader whose log is behind. */
  private isHarmed(): boolean {
    const { before, granted, model } = this;
    const now = this.group.status(this.id);
    const isNewLeader = now.role === 'leader' && (before.role !== 'leader' || before.term !== now.term);
    const isWrongGrant = granted !== undefined && (granted.to !== model.vote || granted.to !== now.vote);
    return forgetsVote(before, now) || isWrongGrant || (isNewLeader && model.role !== 'leader');
  }

  private check(isRight: boolean, expected: () => string, found: string): void {
    check(
      isRight,
      this.property,
      () => {
        const recent = this.inputs.slice(-SHOWN).map((input) => `  ${input}`);
        const { index, logTerm } = this.logEnds[0]!;
        return (
          `Node ${this.id} of ${this.group.ids.length}, in term ${this.model.term}, whose log ends with ` +
          `${index}@${logTerm}. Expected ${expected()}, found ${found}. Its last inputs:\n` +
          `${recent.join('\n')}`
        );
      },
      () => ({ actors: [`node ${this.id}`], unsafe: this.isHarmed() }),
    );
  }
}

function isResponse({ msgType }: Message): boolean {
  return (
    msgType === MessageType.MsgRequestVoteResponse ||
    msgType === MessageType.MsgHeartbeatResponse ||
    msgType === MessageType.MsgAppendResponse
  );
}
