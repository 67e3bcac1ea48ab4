/**
 * Goal: all appends, heartbeats and responses, and all commit indexes, follow the contract. Method: a leader
 * replicates its log to followers with random logs, over a network that loses, duplicates and reorders messages. After
 * each step the nodes that took part are compared with a model.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { largeRunsCase } from '#grader/parts/scenarios/raft/drawn-padding';
import { returningLeadersCase } from '#grader/parts/scenarios/raft/returning-leaders';
import { APPEND_BYTES, CLUSTER_INPUTS, HEARTBEAT_INTERVAL, INFLIGHT_APPENDS } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { chooseBetween, purpose } from '#harness/simulation/choices/choices';
import { hasWrongEntry, lacksEntry } from '#harness/checkers/raft/harm';
import { withSubject } from '#harness/verdict/subject';
import { describeMessage, makeEntry } from '#kit/raft/message';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { type Entry, EntryType, type Message, MessageType } from '#kit/wire/raft';
import { quantity } from '#kit/quantity';
import { ELECTION_TICKS, type ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { MANY, padding } from '#harness/scenario/padding';

import { ID_OFFSET, LOG_SETTINGS, NO_ENTRY, drawnEntry, logOrigin } from './log-settings';
import { changeMembers, proposeEntry, startDrawnGroup } from './drawn-group';
import { largeLogs, mostUpToDate, randomLogs, storageOf } from './random-logs';
import { areSameEntries, copyEntries, isSameEntry, printEntries, printEntry, printPosition } from './read-log';
import { ReplicationChecks } from './replication-checks';
import { keepsStaleEntriesUncommitted } from './replication-commit';
import { resumesWhileBusy } from './replication-losses';
import { FollowerModel, LeaderModel, describeResponse, summarizeResponse } from './replication-model';

const RULES = purpose('replication rules');
const STEPS = 200;
const CLUSTER_STEPS = 150;
/** The number of random choices that are reserved for each step. */
const STRIDE = 16;
const STEP_WEIGHTS = { propose: 1, tick: 2, lose: 1, duplicate: 1, deliver: 7 };
const LARGE_WEIGHTS = { stepInCluster: 100, tick: 20, deliverOld: 20, leaveBehind: 2, loseMany: 1 };
const CATCH_UP_MESSAGES = 40;
const REPLICATION_TYPES = [MessageType.MsgAppend, MessageType.MsgAppendResponse, MessageType.MsgHeartbeat];
/** A few entries fit into an append, with or without the prefix of their data. */
const BATCH_BYTES = { ...APPEND_BYTES, default: 12, values: [100, 700] };

export const replicationRules = gradedTest('lab2ab', 'replication-rules', {
  title: 'After each message, all nodes follow the rules for appends, heartbeats, responses and commits',
  points: 1,
  seeds: 20,
  settings: [HEARTBEAT_INTERVAL, BATCH_BYTES, INFLIGHT_APPENDS, ...LOG_SETTINGS, ID_OFFSET, CLUSTER_INPUTS],
  references: paper('figure 2, AppendEntries and rules for servers'),
  docsAnchor: 'appends',
  cases: () => [
    testCase('After each random input, all nodes agree with their models', randomInputs, { isPart: false }),
    testCase('The rules hold when logs are compacted and members change', clusterInputs, { onlyWith: CLUSTER_INPUTS }),
    returningLeadersCase('lab2ab', { sizes: [5, 2], rounds: 6 }),
    testCase('A leader resends lost entries even while other messages are queued', resumesWhileBusy, {
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase("A short append does not commit a follower's entries of an old leader", keepsStaleEntriesUncommitted, {
      onlyWith: CLUSTER_INPUTS,
    }),
    largeRunsCase('The rules hold for huge logs, conflicts, appends and lags', 5, largeInputs),
  ],
});

/**
 * One leader has up to four followers. Each step is a proposal, a tick of the leader, or a message that is delivered,
 * lost or duplicated. The models in replication-model.ts follow figure 2 of the Raft paper: `LeaderModel` knows the
 * leader's log, match indexes and commit index, and `FollowerModel` knows a follower's log and its correct response.
 * The rules are in `expectLeaderRules` and `expectHandled` for the leader, and in `expectResponse` for a follower.
 * A follower has two choices. It may answer an append that begins before its commit index with that index, and it may
 * delete its last entry as soon as a rejected append shows that the entry conflicts. With `clusterInputs`, the nodes
 * also apply entries. That changes no rule, because an applied entry stays in the log until it is compacted.
 */
async function randomInputs(context: ScenarioContext): Promise<void> {
  const draws = new Draws(context, RULES, 1);
  const run = await ReplicationRun.start(context, draws);
  for (const _ of draws.steps('inputs', STEPS, STRIDE)) {
    run.step();
    if (context.setting(CLUSTER_INPUTS)) run.maybeApply();
  }
  await run.converge();
}

/**
 * As `randomInputs`, but the nodes also compact their logs and change their members. A follower's list of members can
 * be out of date, so it must answer a leader that is not in it. Without snapshots, such a group need not converge.
 */
async function clusterInputs(context: ScenarioContext): Promise<void> {
  const draws = new Draws(context, RULES, 2);
  const run = await ReplicationRun.startInCluster(context, draws);
  for (const _ of draws.steps('inputs', CLUSTER_STEPS, STRIDE)) run.stepInCluster();
}

/** As `clusterInputs`, with long logs. Followers fall far behind, and old messages arrive very late. */
async function largeInputs(context: ScenarioContext, draws: Draws): Promise<void> {
  const logs = largeLogs(context, draws, draws.between(3, 5));
  const run = await ReplicationRun.startWith(context, draws, logs, draws.oneOf([300, 2 ** 20, 2 ** 20]));
  for (const _ of draws.steps('inputs', CLUSTER_STEPS, STRIDE)) run[draws.weighted(LARGE_WEIGHTS)]();
}

/** lab3a does this when a node becomes leader. It must not hold back ordinary proposals. */
function setPendingConfIndex(group: ScriptedGroup, id: number, index: number): void {
  group.onState(id, `the test sets pendingConfIndex to ${index}`, (state) => (state.pendingConfIndex = index));
}

class ReplicationRun extends ReplicationChecks {
  private readonly followers: ReadonlyMap<number, FollowerModel>;
  private readonly isInCluster: boolean;
  private ticks = 0;
  /** The node that has no log, and has not been added yet. */
  private newNode: number | undefined;

  private constructor(
    private readonly draws: Draws,
    private readonly group: ScriptedGroup,
    leader: LeaderModel,
    logs: readonly (readonly Entry[])[],
  ) {
    super(leader);
    const all = group.ids.map(
      (id, i) => [id, new FollowerModel(logs[i] ?? [], i < logs.length ? leader.origin : NO_ENTRY)] as const,
    );
    this.followers = new Map(all.filter(([id]) => id !== leader.id));
    this.newNode = group.ids[logs.length];
    this.isInCluster = this.newNode !== undefined;
  }

  static async start(context: ScenarioContext, draws: Draws): Promise<ReplicationRun> {
    const size = chooseBetween(context.simulation.choices, RULES, 0, 0, 2, 5);
    const logs = randomLogs(context, size);
    const storages = logs.map((log) => storageOf(copyEntries(log), logOrigin(context)));
    const group = await startDrawnGroup(context, storages, { maxAppendBytes: context.setting(BATCH_BYTES) });
    return ReplicationRun.elect(draws, group, logs);
  }

  /**
   * The logs may be wholly compacted, and a follower's members may lack the leader or the follower itself. One more
   * node is new: it has neither a log nor members.
   */
  static async startInCluster(context: ScenarioContext, draws: Draws): Promise<ReplicationRun> {
    const isCompacted = draws.oneIn(2);
    const logs = randomLogs(context, draws.between(3, 4)).map((log) => (isCompacted ? [] : log));
    return ReplicationRun.startWith(context, draws, logs, context.setting(BATCH_BYTES));
  }

  static async startWith(
    context: ScenarioContext,
    draws: Draws,
    logs: readonly Entry[][],
    maxAppendBytes: number,
  ): Promise<ReplicationRun> {
    const lastTerm = Math.max(...logs.map((log) => log.at(-1)?.term ?? 0));
    const ids = logs.map((_, i) => context.setting(ID_OFFSET) + i + 1);
    const leader = ids[mostUpToDate(logs) - 1]!;
    const storages = ids.map((id, i) => {
      const storage = storageOf(copyEntries(logs[i]!), logOrigin(context), lastTerm);
      const missing = id === leader ? 0 : draws.oneOf([0, leader, id]);
      storage.setMembers(ids.filter((member) => member !== missing));
      return storage;
    });
    const options = { members: [], maxAppendBytes };
    const group = await startDrawnGroup(context, [...storages, new MemoryRaftStorage()], options);
    return ReplicationRun.elect(draws, group, logs);
  }

  /** All appends are dropped during the election, so that each follower keeps its log. */
  private static async elect(draws: Draws, group: ScriptedGroup, logs: readonly Entry[][]): Promise<ReplicationRun> {
    const [best, origin] = [mostUpToDate(logs) - 1, logOrigin(group.context)];
    const id = group.ids[best]!;
    group.isDropped = ({ msgType }) => msgType === MessageType.MsgAppend;
    await group.elect(id);
    group.heal();
    const { term } = group.status(id);
    if (group.context.setting(CLUSTER_INPUTS)) setPendingConfIndex(group, id, origin.index + logs[best]!.length);
    const log = [...logs[best]!, makeEntry(term, origin.index + logs[best]!.length + 1)];
    return new ReplicationRun(draws, group, new LeaderModel(id, group.ids.slice(0, logs.length), log, origin), logs);
  }

  step(): void {
    const { inFlight } = this.group;
    const action = this.draws.weighted(STEP_WEIGHTS);
    if (action === 'propose') return this.propose();
    if (action === 'tick' || inFlight.length === 0) return this.tick();
    const position = this.draws.oneIn(2) ? 0 : this.draws.below(inFlight.length);
    if (action === 'lose') inFlight.splice(position, 1);
    else if (action === 'duplicate') this.deliver(inFlight[position]!.message);
    else this.deliver(inFlight.splice(position, 1)[0]!.message);
  }

  /** Logs are compacted and members change when a node applies entries, so right after its commit index has risen. */
  stepInCluster(): void {
    const { draws, group, leader } = this;
    const before = group.statuses();
    const committed = leader.commit;
    // Most steps deliver the oldest message, so that a short run commits several times.
    if (draws.oneIn(3)) this.step();
    else if (group.inFlight.length > 0) this.deliver(group.inFlight.shift()!.message);
    else if (leader.commit === leader.lastIndex) this.propose();
    else this.tick();
    if (leader.commit > committed && leader.termAt(committed) === leader.term && draws.oneIn(2)) this.changeMember();
    for (const { id, commit } of before) if (group.status(id).commit > commit && draws.oneIn(2)) this.compact(id);
  }

  /** The ticks are whole heartbeat intervals, so the model need not count them. */
  loseMany(proposes = this.draws.oneIn(2)): void {
    const { group, leader } = this;
    const count = padding(group.context, 'lost inputs', MANY);
    const what = `${quantity(count, proposes ? 'proposal' : 'heartbeat interval')}, whose messages are lost`;
    this.inputs.push(what);
    group.repeatUnheard(leader.id, what, proposes ? count : count * group.heartbeatTicks, (node) => {
      if (!proposes) return node.tick();
      leader.log.push(makeEntry(leader.term, leader.lastIndex + 1, Uint8Array.of(1)));
      node.propose(Uint8Array.of(1));
    });
    this.expectLeader([]);
  }

  /** Many entries are proposed, and all followers but one get them. */
  leaveBehind(): void {
    const { group, leader } = this;
    const behind = this.draws.oneOf([...this.followers.keys()]);
    this.loseMany(true);
    for (let left = group.heartbeatTicks; left > 0; left--) this.tick();
    for (let left = CATCH_UP_MESSAGES; left > 0 && group.inFlight.length > 0; left--) {
      const { message } = group.inFlight.shift()!;
      if (message.to !== behind && leader.commit < leader.lastIndex) this.deliver(message);
    }
  }

  deliverOld(): void {
    const { group, leader } = this;
    const old = group.sent.filter(({ term, msgType }) => term === leader.term && REPLICATION_TYPES.includes(msgType));
    if (old.length > 0) this.deliver(this.draws.oneOf(old));
  }

  /** The hosts are often behind, so a step lets only one of them apply entries. */
  maybeApply(): void {
    const { id, applied, commit } = this.group.status(this.draws.oneOf(this.group.ids));
    if (applied < commit) this.apply(id, this.draws.between(applied + 1, commit));
  }

  /** Moves `applied`, `stable` and `persisted`, as part 2ac will. */
  private apply(id: number, applied: number): void {
    const { term, vote, lastIndex } = this.group.status(id);
    const { log } = this.group.driver(id).node.inspect();
    const stable = this.draws.between(Math.max(log.stable, applied), lastIndex);
    this.inputs.push(`node ${id} applies its log up to ${applied}`);
    this.group.onState(id, `the test sets applied to ${applied}, and stable to ${stable}`, (state) => {
      Object.assign(state.log, { stable, applied });
      state.persisted = { term, vote, commit: applied };
    });
  }

  /** Half of the compactions discard all committed entries. */
  private compact(id: number): void {
    const { commit } = this.group.status(id);
    const { snapshotIndex } = this.group.driver(id).node.inspect().log;
    this.apply(id, commit);
    const index = this.draws.oneIn(2) ? commit : this.draws.between(snapshotIndex + 1, commit);
    this.inputs.push(`node ${id} compacts its log up to ${index}`);
    this.followers.get(id)?.compact(index);
    this.group.onState(id, `compact ${index}`, ({ log }, code) => code.load('#labs/lab2a/log').compact(log, index));
  }

  /** The leader stays a member: only some solutions of lab3a call `maybeCommit` after its removal. */
  private changeMember(): void {
    const { draws, group, leader } = this;
    const choices = leader.members.length > 2 ? leader.members.filter((id) => id !== leader.id) : [];
    // A new node learns the members from a snapshot, so it only joins a group whose log is compacted.
    const adds = this.newNode !== undefined && leader.origin.index > 0 && draws.oneIn(2);
    if (!adds && choices.length === 0) return;
    const id = adds ? this.newNode! : draws.oneOf(choices);
    if (adds) this.newNode = undefined;
    leader.toggleMember(id);
    const what = `the test ${adds ? 'adds' : 'removes'} node ${id}, and calls maybeCommit`;
    this.inputs.push(what);
    const sent = this.sentBy(() =>
      group.onState(leader.id, what, (state, code) => {
        changeMembers(state, leader.members);
        code.load('#labs/lab2a/replication').maybeCommit(state);
      }),
    );
    this.expectLeader(sent);
    // A removed node's last acceptance and last rejection arrive again.
    const responses = group.sent.filter(
      ({ from, msgType }) => from === id && msgType === MessageType.MsgAppendResponse,
    );
    for (const late of new Map(responses.map((response) => [response.reject, response])).values()) this.deliver(late);
  }

  /** A node's commit index and entries, including those that it has discarded during the run. */
  private wholeLog(id: number): { committed: number; entries: readonly Entry[] } {
    const { committed, entries, snapshotIndex } = this.group.driver(id).node.inspect().log;
    const { log, origin } = this.leader;
    return { committed, entries: log.slice(0, Math.max(0, snapshotIndex - origin.index)).concat(entries) };
  }

  private propose(): void {
    const { id, log, term, lastIndex } = this.leader;
    const position = { index: lastIndex + 1, term };
    const data = new Uint8Array(this.draws.below(BATCH_BYTES.default + 3)).fill(this.draws.below(256));
    const drawn = drawnEntry(this.group.context, position, data);
    // lab3a proposes no membership change while an earlier one may be unapplied.
    const { pendingConfIndex, log: own } = this.group.driver(id).node.inspect();
    const entry = pendingConfIndex > own.applied ? { ...drawn, entryType: EntryType.EntryNormal } : drawn;
    this.inputs.push(`a proposal of ${quantity(entry.data.length, 'byte')}`);
    log.push(...copyEntries([entry]));
    const sent = this.sentBy(() => {
      const found = proposeEntry(this.group, id, entry);
      this.checkSame(found, position, 'proposals', printPosition, (text) => `the proposal to become entry ${text}`);
    });
    this.expectLeader(sent);
  }

  tick(): void {
    this.inputs.push('a tick of the leader');
    this.ticks++;
    const sent = this.sentBy(() => this.group.tick(this.leader.id));
    this.leader.countHeartbeats(sent);
    const due = Math.floor(this.ticks / this.group.heartbeatTicks);
    for (const [id, count] of this.leader.heartbeats) {
      const found = `${count}`;
      // A new leader may send its first heartbeats early.
      this.check(
        count === due || count === due + 1,
        'heartbeats',
        () => `${due} or ${quantity(due + 1, 'heartbeat')} to node ${id} in ${quantity(this.ticks, 'tick')}`,
        found,
      );
    }
    this.expectLeader(sent);
  }

  private deliver(message: Message): void {
    this.inputs.push(describeMessage(message));
    const sent = this.sentBy(() => this.group.step(message.to, message));
    if (message.to === this.leader.id) this.expectHandled(message, sent);
    else
      withSubject(
        () => ({ unsafe: this.harmsFollower(message.to, sent) }),
        () => this.expectResponse(message, sent),
      );
  }

  /** Runs `action` and returns the messages that it caused. */
  private sentBy(action: () => void): readonly Message[] {
    const before = this.group.sent.length;
    action();
    return this.group.sent.slice(before);
  }

  /** A heartbeat response makes the leader resend to a follower that lags, because its appends may have been lost. */
  private expectHandled(response: Message, sent: readonly Message[]): void {
    const { from, msgType } = response;
    const matchBefore = this.leader.matchOf(from);
    this.leader.receive(response);
    this.expectLeader(sent);
    if (this.leader.matchOf(from) > matchBefore) this.expectAllSent(from);
    if (msgType !== MessageType.MsgHeartbeatResponse || !this.leader.members.includes(from)) return;
    const [last, match] = [this.leader.lastIndex, this.leader.matchOf(from)];
    const appends = sent.filter((message) => message.msgType === MessageType.MsgAppend && message.to === from);
    const found = appends.length === 0 ? 'none' : `${appends.length}`;
    if (match === last)
      return this.check(
        appends.length === 0,
        'pipelining',
        () =>
          `no append to node ${from} after its heartbeat response, because it has confirmed all of ` +
          `${quantity(last, 'entry', 'entries')}`,
        found,
      );
    const { log, progress } = this.group.driver(this.leader.id).node.inspect();
    const needsSnapshot = this.isInCluster && progress.get(from)!.next <= log.snapshotIndex;
    this.check(
      appends.length > 0 || needsSnapshot,
      'pipelining',
      () =>
        `an append to node ${from} after its heartbeat response, because it has confirmed ${match} of ` +
        `${quantity(last, 'entry', 'entries')}`,
      found,
    );
  }

  /** After an acceptance, entries wait only if the follower has too many appends in flight, or needs a snapshot. */
  private expectAllSent(to: number): void {
    const { config, log, progress } = this.group.driver(this.leader.id).node.inspect();
    const { next, inflight } = progress.get(to)!;
    const mustWait = inflight.length >= config.maxInflightAppends || next <= log.snapshotIndex;
    this.check(
      next > this.leader.lastIndex || mustWait,
      'pipelining',
      () => `it to send node ${to} the entries up to ${this.leader.lastIndex} after its acceptance`,
      `next ${next} and ${quantity(inflight.length, 'append')} in flight`,
    );
  }

  private expectLeader(sent: readonly Message[]): void {
    withSubject(
      () => ({ unsafe: this.harmsLeader(sent) }),
      () => this.expectLeaderRules(sent),
    );
  }

  /** Whether the leader commits too much, tells a follower to do so, or has changed a proposal. */
  private harmsLeader(sent: readonly Message[]): boolean {
    const { leader } = this;
    const { entries: own, committed } = this.wholeLog(leader.id);
    const isHarmful = ({ msgType, to, index, entries, commit }: Message): boolean =>
      leader.mayBeLost(commit) ||
      (msgType === MessageType.MsgHeartbeat && commit > Math.max(leader.matchOf(to), leader.origin.index)) ||
      hasWrongEntry(entries, own.slice(index - leader.origin.index));
    // The first entry of the term is the no-op, whose contents nobody reads.
    const proposals = leader.log.filter(({ term }) => term === leader.term).slice(1);
    return leader.mayBeLost(committed) || sent.some(isHarmful) || lacksEntry(own, proposals);
  }

  /** Whether a follower commits too much, or lacks an entry of the leader that it has acknowledged or committed. */
  private harmsFollower(id: number, sent: readonly Message[]): boolean {
    const { leader } = this;
    const { entries, committed } = this.wholeLog(id);
    const acknowledged = sent.map((response) => summarizeResponse(response).index ?? 0);
    const promised = Math.max(committed, leader.matchOf(id), ...acknowledged);
    if (leader.mayBeLost(committed) || promised > leader.lastIndex) return true;
    const promisedEntries = leader.log.filter(({ index }) => index <= promised);
    return lacksEntry(entries, promisedEntries);
  }

  private expectLeaderRules(sent: readonly Message[]): void {
    const { id, log, lastIndex: last, commit: committed } = this.leader;
    const { role, commit, lastIndex } = this.group.status(id);
    this.check(
      role === 'leader' && lastIndex === last && commit === committed,
      'commit',
      () => `leader, last index ${last}, commit index ${committed}`,
      `${role}, last index ${lastIndex}, commit index ${commit}. The members have confirmed: ${this.leader.describe()}`,
    );
    const state = this.group.driver(id).node.inspect();
    this.checkSame(state.progress.get(id)?.match, last, 'commit', String, (text) => `its own match ${text}`);
    this.checkSame(
      (state.log.entries.length > 0 ? state.log : this.wholeLog(id)).entries.slice(-1),
      log.slice(-1),
      'proposals',
      printEntries,
      (text) => `its last entry ${text}`,
    );
    for (const message of sent) {
      const isForMember = this.leader.members.includes(message.to);
      this.check(isForMember, 'appends', () => 'messages only to members', `one to node ${message.to}`);
      if (message.msgType === MessageType.MsgHeartbeat) this.expectHeartbeat(message);
      if (message.msgType === MessageType.MsgAppend) this.expectAppend(message);
    }
    const newest = sent.findLast(({ entries }) => entries.length > 0);
    if (newest === undefined) return;
    const [end, { inflight }] = [newest.entries.at(-1)!.index, state.progress.get(newest.to)!];
    const expected = (): string => `${end} in inflight of node ${newest.to}, where its last append ends`;
    this.check(inflight.includes(end), 'pipelining', expected, inflight.join(', '));
  }

  /** A heartbeat does not compare logs, so it may commit only entries that the follower has acknowledged. */
  private expectHeartbeat({ to, commit }: Message): void {
    const match = this.leader.matchOf(to);
    const expected = Math.min(match, this.leader.commit);
    this.check(
      commit === expected,
      'heartbeats',
      () =>
        `a heartbeat to node ${to} with commit index ${expected}, the smaller of match ${match} and ` +
        `${this.leader.commit}`,
      `${commit}`,
    );
  }

  private expectAppend({ to, index, logTerm, entries, commit }: Message): void {
    const { log, origin } = this.leader;
    const match = this.leader.matchOf(to);
    this.check(
      index >= match,
      'pipelining',
      () => `an append after entry ${match} or later to node ${to}, which has confirmed ${match}`,
      `${index}`,
    );
    const before = this.leader.termAt(index);
    this.check(
      logTerm === before,
      'appends',
      () => `an append after entry ${index}@${before} of the leader`,
      `${index}@${logTerm}`,
    );
    const expected = log.slice(index - origin.index, index - origin.index + entries.length);
    if (!areSameEntries(entries, expected))
      this.checkSame(
        entries,
        expected,
        'appends',
        printEntries,
        (text) => `an append with the leader's entries ${text}`,
      );
    const bytesMax = this.group.driver(this.leader.id).node.inspect().config.maxAppendBytes;
    const bytes = entries.reduce((sum, { data }) => sum + data.length, 0);
    const fits = entries.length <= 1 || bytes <= bytesMax;
    this.check(
      fits,
      'log',
      () => `at most ${quantity(bytesMax, 'byte')}, the maxAppendBytes of this group, or one entry in an append`,
      `${quantity(entries.length, 'entry', 'entries')} with ${quantity(bytes, 'byte')}`,
    );
    this.check(
      commit === this.leader.commit,
      'commit',
      () => `an append with the leader's commit index ${this.leader.commit}`,
      `${commit}`,
    );
  }

  private expectResponse(message: Message, sent: readonly Message[]): void {
    const follower = this.followers.get(message.to)!;
    const found = sent.filter(({ to }) => to === message.from).map(summarizeResponse);
    const expected = follower.respond(message, found[0]?.index);
    const who = (): string => `node ${message.to}, whose log was ${follower.before},`;
    this.check(
      found.length > 0 && found.every((response) => equalValues(response, expected)),
      'appends',
      () => `${who()} to answer: ${describeResponse(expected)}`,
      found.map(describeResponse).join(', ') || 'nothing',
    );
    const { commit, lastIndex } = this.group.status(message.to);
    follower.mayHaveRemovedConflict(lastIndex);
    this.check(
      lastIndex === follower.lastIndex && commit === follower.commit,
      'appends',
      () => `${who()} to have last index ${follower.lastIndex} and commit index ${follower.commit}`,
      `last index ${lastIndex} and commit index ${commit}`,
    );
    const { entries } = this.wholeLog(message.to);
    const at = follower.entries.findIndex((entry, i) => !isSameEntry(entry, entries[i]));
    if (at >= 0)
      this.checkSame(
        entries[at]!,
        follower.entries[at]!,
        'log matching',
        printEntry,
        (text) => `${who()} to have ${text}`,
      );
  }

  /** Stops losing messages, and checks that all nodes receive and commit the leader's whole log. */
  async converge(): Promise<void> {
    const { group, leader } = this;
    const last = leader.lastIndex;
    const hasConverged = (): boolean => group.lagging(last).length === 0;
    for (let tick = 0; tick < 10 * ELECTION_TICKS && !hasConverged(); tick++) await group.run(1, [leader.id]);
    check(
      hasConverged(),
      'liveness',
      () => `No message was lost for ${10 * ELECTION_TICKS} ticks. ${group.describeLagging(last)}`,
    );
  }
}
