/**
 * Goal: whatever a node receives, its state (term, role, vote and leader), its responses and its election timer follow
 * the contract. Method: `ElectionRun.step` gives a node of each role random messages, ticks and restarts. After each
 * input, it compares the node with `ElectionModel` in election-model.ts, which has the rules: `receive` for a message,
 * and `mayStartElection` and `isOverdue` for the timer. No input may change the log.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { largeRunsCase } from '#grader/parts/scenarios/raft/drawn-padding';
import { APPEND_LIMITS, INDEX_OFFSET, TERM_OFFSET, TIMEOUTS } from '#grader/parts/scenarios/raft/election-settings';
import { returningLeadersCase } from '#grader/parts/scenarios/raft/returning-leaders';
import { CLUSTER_INPUTS, ID_OFFSET } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import { equalValues, printBoth } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import type { ScenarioContext } from '#harness/scenario/context';
import { purpose } from '#harness/simulation/choices/choices';
import { forgetsVote, harmsLog } from '#harness/checkers/raft/harm';
import { describeMessage, makeMessage } from '#kit/raft/message';
import type { LogState, RaftStatus, Role } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import {
  appendMessage,
  appendRejection,
  appendResponse,
  entriesOf,
  type Envelope,
  heartbeat,
  heartbeatResponse,
  repeated,
  snapshot,
  vote,
  voteRequest,
} from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { quantity } from '#kit/quantity';

import { answersOldRequest } from './scenarios/old-requests';
import {
  type LogEnd,
  compactedStorage,
  drawIndexes,
  endsAround,
  storageWithOffsets,
  withOffsets,
} from './election-logs';
import { ElectionModel, type ExpectedResponse, isResponse, provesLeader, standingOf } from './election-model';
import { ROLES, groupWith, groupWithLongLog, stayForLong, winElection } from './roles';

const RULES = purpose('election rules');
const STEPS = 150;
/** The number of random choices that are reserved for each step. */
const STRIDE = 16;
/** How many recent inputs a failure message lists. */
const SHOWN = 8;
/** The term of a message, relative to the node's term. */
const TERM_DISTANCES = { twoBehind: -2, oneBehind: -1, same: 0, oneAhead: 1, twoAhead: 2 };

/** The terms of the node's entries. The last entry has index 4 and term 3. */
const LOG = [1, 1, 2, 3] as const;
const LAST_ENTRIES: readonly LogEnd[] = [
  { index: 4, logTerm: 3 },
  { index: 5, logTerm: 3 },
  { index: 1, logTerm: 4 },
  { index: 3, logTerm: 3 },
  { index: 9, logTerm: 2 },
  { index: 0, logTerm: 0 },
];

/** In a cluster, a member can have any role with a wholly compacted log. A node can also be removed, or new. */
const SITUATIONS = [...ROLES, 'removed', 'new'] as const;
type Situation = (typeof SITUATIONS)[number];
const CLUSTER_STEPS = 40;
const LARGE_STEPS = 60;

/** The messages of later parts that reach `checkTerm`. Of the pre-votes, only a rejection does. */
const LATER_TYPES = [
  MessageType.MsgTimeoutNow,
  MessageType.MsgPreVoteResp,
  MessageType.MsgReadIndex,
  MessageType.MsgReadIndexResp,
];

export const electionRules = gradedTest('lab2aa', 'election-rules', {
  title: 'A node follows the rules of elections in any sequence of messages, ticks and restarts',
  points: 1,
  seeds: 15,
  settings: [...TIMEOUTS, ID_OFFSET, INDEX_OFFSET, TERM_OFFSET, ...APPEND_LIMITS, CLUSTER_INPUTS],
  references: paper('figure 2, RequestVote and rules for servers'),
  docsAnchor: 'votes',
  cases: () => [
    testCase('A node follows the rules of elections after any message, tick or restart', randomInputs, { each: ROLES }),
    testCase('A new or removed node, or one with a compacted log, follows the same rules', clusterInputs, {
      each: SITUATIONS,
      onlyWith: CLUSTER_INPUTS,
    }),
    returningLeadersCase('lab2aa', { sizes: [3, 2], rounds: 6 }),
    largeRunsCase('The rules hold with a huge log, and after a long time in any role', 16, largeInputs),
  ],
});

async function randomInputs(context: ScenarioContext, role: Role): Promise<void> {
  const size = new Draws(context, RULES, ROLES.indexOf(role)).between(3, 6);
  const group = await groupWith(context, role, {
    size,
    idOffset: context.setting(ID_OFFSET),
    replicates: false,
    storage: () => storageWithOffsets(context, LOG),
  });
  const draws = new Draws(context, RULES, 1 + ROLES.indexOf(role));
  const run = new ElectionRun(draws, group);
  // Each step gives the node one input, and then compares it with `ElectionModel`.
  for (const _ of draws.steps('inputs', STEPS, STRIDE)) await run.step();
}

/** As in a store, the members come from the storage, and the configuration has none. */
async function clusterInputs(context: ScenarioContext, situation: Situation): Promise<void> {
  const idOffset = context.setting(ID_OFFSET);
  const members = (situation === 'removed' ? [2, 3] : [1, 2, 3]).map((id) => idOffset + id);
  const end = withOffsets(context, LAST_ENTRIES[0]!);
  const storage = situation === 'new' ? undefined : () => compactedStorage(end, members);
  const options = { size: 3, idOffset, replicates: false, members: [], storage };
  const isMember = situation !== 'removed' && situation !== 'new';
  const group = await (isMember ? groupWith(context, situation, options) : ScriptedGroup.start(context, options));
  const draws = new Draws(context, RULES, 1 + ROLES.length + SITUATIONS.indexOf(situation));
  const run = new ElectionRun(draws, group, situation);
  // Each step gives the node one input, and then compares it with `ElectionModel`.
  for (const _ of draws.steps('inputs', CLUSTER_STEPS, STRIDE)) await run.step();
}

/** Half of the runs begin with a long time in the node's role, and each has some timeouts without any message. */
async function largeInputs(context: ScenarioContext, draws: Draws): Promise<void> {
  const group = await groupWithLongLog(context, draws, { size: draws.between(3, 5), replicates: false });
  const role = draws.oneOf(ROLES);
  if (role === 'leader') winElection(group, 0);
  else if (role === 'candidate') group.becomeCandidate(1);
  else group.responsesTo(1, heartbeat({ from: 2, to: 1, term: group.status(1).term + 1 }));
  if (draws.oneIn(2)) stayForLong(group);
  const run = new ElectionRun(draws, group, 'large');
  for (const _ of draws.steps('inputs', LARGE_STEPS, STRIDE)) {
    if (draws.oneIn(15)) run.tickInSilence();
    else await run.step();
  }
}

class ElectionRun {
  /** The node under test. */
  private readonly id: number;
  /** A non-member. If the ids are large, it can equal a member in its lower 32 bits. */
  private readonly stranger: number;
  /** The logs of the candidates. The first is equal to the node's own, unless the node is new. */
  private logEnds: readonly LogEnd[];
  private readonly ownEnd: LogEnd;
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
  /** The log that the node must keep. */
  private log: LogState;

  constructor(
    private readonly draws: Draws,
    private readonly group: ScriptedGroup,
    private readonly situation?: Situation | 'large',
  ) {
    this.id = group.ids[0]!;
    this.stranger = this.id === 1 ? 9 : 2;
    // A compacted log is committed, so an entry of a later term comes after all of it.
    const ends = situation === undefined ? LAST_ENTRIES : LAST_ENTRIES.with(2, { index: 5, logTerm: 4 });
    this.logEnds = ends.map((end) => withOffsets(group.context, end));
    this.log = this.prepareLog();
    this.ownEnd = situation === 'new' ? { index: 0, logTerm: 0 } : this.logEnds[0]!;
    const status = group.status(this.id);
    this.before = status;
    const { index, logTerm: term } = this.ownEnd;
    this.model = new ElectionModel(status, { index, term }, group.electionTicks);
    if (status.leader !== 0) this.leaders.set(status.term, status.leader);
  }

  /** In a cluster, the end of a log can be unstable, and a part of it is committed or applied. @returns a copy */
  private prepareLog(): LogState {
    const { draws, group, id } = this;
    const { log } = group.driver(id).node.inspect();
    const isLarge = this.situation === 'large';
    if ((isLarge || group.context.setting(CLUSTER_INPUTS)) && log.entries.length > 0)
      this.inputs.push(drawIndexes(draws, group, id));
    if (isLarge) this.logEnds = endsAround(log);
    return { ...log, entries: [...log.entries] };
  }

  async step(): Promise<void> {
    const what = this.draws.weighted({ restart: 1, campaign: 1, tick: 14, message: 24 });
    // In a cluster, lab3a handles the ticks of a node that is not a member.
    const isMember = this.before.members.includes(this.id);
    if (what === 'restart') await this.restart();
    else if (what === 'campaign' && isMember) this.campaign();
    else if (what === 'tick' && isMember) this.tick();
    else this.receive(this.withContents(this.anyMessage()));
    this.expectSameLog();
  }

  tickInSilence(): void {
    for (let left = 2 * this.group.electionTicks; left > 0; left--) this.tick();
    this.expectSameLog();
  }

  private async restart(): Promise<void> {
    this.input('a restart');
    await this.group.restart(this.id);
    this.model.restart();
    this.log = this.prepareLog();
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
      const found = `none after ${quantity(this.model.ticksMax, 'tick')} without a reason to restart the timer`;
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
    const isPreVote = term === this.model.term && role !== 'leader' && sent.length > 0;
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
      .map((to) => ({ to, ...this.ownEnd }));
    const [expected, found] = printBoth(
      wanted,
      requests,
      (all) => all.map(({ to, index, logTerm }) => `${to}: ${index}@${logTerm}`).join(', ') || 'none',
    );
    this.check(equalValues(wanted, requests), () => `vote requests to ${expected}`, found);
  }

  /** Draws a random message that is possible in Raft: each term has at most one leader. */
  private anyMessage(): Message {
    const from = this.draws.oneIn(12) ? this.stranger : this.draws.oneOf(this.group.ids.slice(1));
    // A new node begins in term 0, but its group does not.
    const termMin = this.situation === 'new' ? this.logEnds[0]!.logTerm + 4 : 0;
    const distance = this.draws.weighted({ twoBehind: 1, oneBehind: 1, same: 8, oneAhead: 1, twoAhead: 1 });
    const term = Math.max(this.model.term, termMin) + TERM_DISTANCES[distance];
    // Prefer vote responses for a candidate. Otherwise it would rarely receive enough to win.
    const isCandidate = this.model.role === 'candidate';
    const envelope = { from, to: this.id, term };
    const prefersVote = isCandidate && this.draws.oneIn(2);
    const message = prefersVote ? vote(envelope, this.draws.oneIn(2)) : this.anyOf(envelope);
    // In this part, a candidate stays one after an append. It must not win the sender's term.
    if (isCandidate && message.msgType === MessageType.MsgRequestVoteResponse && term === this.model.term)
      return vote(envelope, message.reject || this.leaders.has(term));
    if (!provesLeader(message)) return message;
    const leader = this.leaders.get(term) ?? from;
    if (leader === this.id) return heartbeatResponse({ from, to: this.id, term });
    this.leaders.set(term, leader);
    return { ...message, from: leader };
  }

  private anyOf(envelope: Envelope): Message {
    const makers: readonly (() => Message)[] = [
      () => voteRequest(envelope, this.draws.oneOf(this.logEnds)),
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
    if (this.situation !== undefined && this.situation !== 'new' && this.draws.oneIn(3)) {
      const msgType = this.draws.oneOf(LATER_TYPES);
      return makeMessage(msgType, this.id, { ...envelope, reject: msgType === MessageType.MsgPreVoteResp });
    }
    const message = this.draws.oneOf(makers)();
    // A new node has sent no request, so it gets no response.
    return this.situation === 'new' && isResponse(message) ? heartbeat(envelope) : message;
  }

  /** In a cluster, `checkTerm` also sees entries, commit indexes, and snapshots that end in an earlier term. */
  private withContents(message: Message): Message {
    const { draws, group } = this;
    if (!group.context.setting(CLUSTER_INPUTS)) return message;
    const { msgType, term } = message;
    if (msgType !== MessageType.MsgAppend && msgType !== MessageType.MsgSnapshot) return message;
    const end = this.logEnds[0]!;
    const { index, logTerm } = draws.oneOf([end, { index: end.index + 1, logTerm: term }]);
    if (msgType === MessageType.MsgSnapshot) return snapshot(message, index, logTerm);
    const entries = entriesOf(repeated(term, draws.below(3)), index + 1);
    return appendMessage(message, { index, logTerm, entries, commit: index + draws.between(-2, 2) });
  }

  private responsesTo(message: Message): readonly Message[] {
    if (message.msgType !== MessageType.MsgPreVoteResp) return this.group.responsesTo(this.id, message);
    // Without lab5a, the host drops this type.
    this.group.onState(this.id, `checkTerm: ${describeMessage(message)}`, (state, code) =>
      code.load('#labs/lab2a/election').checkTerm(state, { ...message }),
    );
    return this.group.takeInFlight();
  }

  private receive(message: Message): void {
    this.input(describeMessage(message), message.term < this.model.term ? 'terms' : 'elections');
    const { role } = this.model;
    const sent = this.responsesTo(message);
    this.granted = sent.find(({ msgType, reject }) => msgType === MessageType.MsgRequestVoteResponse && !reject);
    // If the contract allows two outcomes, the model takes the one that the node has chosen.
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

  private expectSameLog(): void {
    const { log } = this.group.driver(this.id).node.inspect();
    const expectSame = (name: string, before: number, now: number): void =>
      this.check(now === before, () => `${name} to stay ${before}`, `${now}`);
    expectSame('the number of entries', this.log.entries.length, log.entries.length);
    for (const field of ['committed', 'applied', 'stable'] as const) expectSame(field, this.log[field], log[field]);
  }

  private input(what: string, property: Property = 'elections'): void {
    this.inputs.push(what);
    this.property = property;
    this.before = this.group.status(this.id);
    this.granted = undefined;
  }

  /** Whether the last input has made two leaders in one term possible, or a leader whose log is behind. */
  private allowsWrongLeader(): boolean {
    const { before, granted, model } = this;
    const now = this.group.status(this.id);
    const isNewLeader = now.role === 'leader' && (before.role !== 'leader' || before.term !== now.term);
    const isWrongGrant = granted !== undefined && (granted.to !== model.vote || granted.to !== now.vote);
    return forgetsVote(before, now) || isWrongGrant || (isNewLeader && model.role !== 'leader');
  }

  private hasHarmedLog(): boolean {
    return harmsLog(this.group.driver(this.id).node.inspect().log, this.log);
  }

  private check(isRight: boolean, expected: () => string, found: string): void {
    check(
      isRight,
      this.property,
      () => {
        const recent = this.inputs.slice(-SHOWN).map((input) => `  ${input}`);
        const { index, logTerm } = this.ownEnd;
        const { members, term } = this.before;
        const place = members.includes(this.id) ? `of ${members.length}` : `(members: ${members.join(', ') || 'none'})`;
        return (
          `Node ${this.id} ${place}, whose log ends with ${index}@${logTerm}, was in term ${term} ` +
          `before its last input. Expected ${expected()}, found ${found}. Its last inputs:\n` +
          `${recent.join('\n')}`
        );
      },
      () => ({ actors: [`node ${this.id}`], unsafe: this.allowsWrongLeader() || this.hasHarmedLog() }),
    );
  }
}
