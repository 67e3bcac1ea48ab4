/**
 * Goal: a snapshot is sent and received with all of its fields, for any ids, indexes and terms. Method: call the
 * functions on the state of a node in a large group, whose numbers follow the run's settings.
 */
import { type TestCase, testCase } from '#grader/catalogue/define-test';
import { MODULUS } from '#grader/parts/scenarios/raft/extremes';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import {
  ALL_FIELDS,
  APPEND_BYTES,
  CLUSTER_INPUTS,
  INFLIGHT_APPENDS,
  VALUE_PREFIX,
  raftSettings,
  withPrefix,
} from '#grader/parts/scenarios/settings';
import { ID_OFFSET, INDEX_OFFSET, type Position, TERM_OFFSET } from '#grader/parts/lab2a/tests/log-settings';
import { printPosition } from '#grader/parts/lab2a/tests/read-log';
import { LOG_PADDING } from '#grader/parts/scenarios/store/padded-writes';
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { NodeCode } from '#harness/scenario/node-code';
import { printObject } from '#harness/scenario/print-object';
import type { Setting } from '#harness/scenario/settings';
import { SubjectNotes } from '#harness/scenario/subject-notes';
import type { Modules } from '#harness/simulation/modules';
import { describeInput } from '#harness/trace/describe-ready';
import { describeLog, describeState } from '#harness/trace/describe-state';
import type { Property } from '#harness/verdict/property';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { ascending } from '#kit/raft/conf-state';
import { makeMessage } from '#kit/raft/message';
import { newRaftState } from '#kit/raft/new-state';
import type { LogState, RaftState } from '#kit/raft/state';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { type Message, MessageType, type Snapshot } from '#kit/wire/raft';
import type { Diagnosis } from '#harness/verdict/cause';
import type { DescribeSubject } from '#harness/verdict/subject';
import { quantity } from '#kit/quantity';

import { snapshotAt } from './compacted-log';
import { isHarmfulReceipt } from './snapshot-harm';
import { StretchedLog } from './stretched-log';

/** The limits of appends must not affect snapshots. */
export const SENDING_SETTINGS: readonly Setting[] = [
  ALL_FIELDS,
  INDEX_OFFSET,
  TERM_OFFSET,
  ID_OFFSET,
  APPEND_BYTES,
  LOG_PADDING,
  { ...INFLIGHT_APPENDS, values: [1, 3] },
];
export const RECEIVING_SETTINGS: readonly Setting[] = [
  ...SENDING_SETTINGS,
  { ...VALUE_PREFIX, values: [300, 1_100_000] },
];

/** The terms of the entries from 1 on, before the offsets are added. */
const TERMS = [1, 2, 2, 3, 4, 5, 6, 7];
const [DISCARDED, APPLIED, COMMITTED, TERM] = [2, 4, 5, 9];
const MEMBERS = 70;

function position(context: ScenarioContext, index: number, term = TERMS[index - 1]!): Position {
  return new StretchedLog(context, TERMS).position(index, term);
}

/** Ascending ids. From the sixth on, each is equal to an earlier one in its low 32 bits. */
function ids(context: ScenarioContext, first: number, last: number): number[] {
  const id = (n: number): number => context.setting(ID_OFFSET) + Math.floor(n / 5) * MODULUS + (n % 5) + 1;
  return Array.from({ length: last - first + 1 }, (_, i) => id(first - 1 + i));
}

/** The state of the fifth member, which has voted for the sixth. */
function newState(context: ScenarioContext, appliedIndex = APPLIED): RaftState {
  const [members, storage] = [ids(context, 1, MEMBERS), new MemoryRaftStorage()];
  const discarded = position(context, DISCARDED);
  const { index: commit, term } = position(context, COMMITTED, TERM);
  storage.reset(discarded.index, discarded.term, members);
  storage.append(new StretchedLog(context, TERMS).entriesAfter(DISCARDED));
  storage.setAppliedIndex(position(context, appliedIndex).index);
  storage.setHardState({ term, vote: members[5]!, commit });
  // The members of the configuration are those of a new group, so they are out of date.
  const config = { id: members[4]!, members: members.slice(2, 5), ...raftSettings(context), heartbeatTicks: 1 };
  return newRaftState({ ...config, random: () => 0 }, storage);
}

/** Loads the solution's functions for one node. The report shows their calls, and the node's state. */
function load({ simulation }: ScenarioContext, code: NodeCode, state: RaftState): Modules['#labs/lab2c/raft-snapshot'] {
  const name = `node ${state.config.id}`;
  return new SubjectNotes(simulation, name, name, 'node').traced(
    code.fresh().load('#labs/lab2c/raft-snapshot'),
    {
      sendSnapshots: { call: () => 'sendSnapshots' },
      handleSnapshot: { call: (_, message) => `handleSnapshot: ${describeInput(message)}` },
    },
    () => describeState(state),
  );
}

/** The order of the members in a snapshot does not matter. */
function sorted({ data, metadata }: Snapshot): Snapshot {
  const confState = metadata?.confState && { ...metadata.confState, nodes: ascending(metadata.confState.nodes) };
  return { data, metadata: metadata && { ...metadata, confState } };
}

function printIds(all: readonly number[]): string {
  return all.join() || 'none';
}

function printSnapshot(snapshot: Snapshot | undefined): string {
  return snapshot?.metadata === undefined ? 'no snapshot' : `a snapshot as of ${printPosition(snapshot.metadata)}`;
}

function expectSame<Value>(
  found: Value,
  expected: Value,
  property: Property,
  lead: string,
  print: (value: Value) => string = printObject,
  about?: DescribeSubject,
): void {
  checkSame(found, expected, property, {
    print,
    about,
    message: (wanted, yours) => `${lead} ${wanted}, found ${yours}.`,
  });
}

const SENDING = 'sending snapshots';

/** The last applied entry is in the log, or it is the last discarded one. */
export async function sendsDrawnSnapshots(context: ScenarioContext): Promise<void> {
  const code = await loadCode(context);
  for (const appliedIndex of [APPLIED, DISCARDED]) {
    sendsAsOf(context, code, appliedIndex, { isBusy: false });
    if (context.setting(CLUSTER_INPUTS)) sendsAsOf(context, code, appliedIndex, { isBusy: true });
  }
}

/**
 * The leader's own entry is neither on disk nor acknowledged, and a change of members may be pending. It also wants to
 * hand its role to `target`, which needs a snapshot first.
 */
function makeBusy(state: RaftState, target: number): void {
  const { log, progress, config } = state;
  const last = log.entries.at(-1)!.index;
  log.stable = state.pendingConfIndex = last - 1;
  state.transferTarget = target;
  for (const [id, follower] of progress)
    if (id !== config.id && !follower.probing) Object.assign(follower, { match: log.committed, inflight: [last] });
}

/**
 * Most followers need discarded entries. Each must get one snapshot of the last applied entry and the current members,
 * and another one only after the first is lost. Its progress must not advance, because the snapshot may never arrive.
 */
function sendsAsOf(
  context: ScenarioContext,
  code: NodeCode,
  appliedIndex: number,
  { isBusy }: { isBusy: boolean },
): void {
  const state = newState(context, appliedIndex);
  const { sendSnapshots } = load(context, code, state);
  const { config, members, log, progress } = state;
  Object.assign(state, { role: 'leader', leader: config.id, vote: config.id, term: log.entries.at(-1)!.term });
  const behind = members.filter((id, i) => id !== config.id && i % 6 !== 1);
  // Some of the followers that are behind have acknowledged the first entry.
  const matchOf = (id: number): number => (id % 4 === 0 ? position(context, 1).index : 0);
  const discardedIndex = (id: number): number => (id % 2 === 0 ? log.snapshotIndex : position(context, 1).index);
  for (const id of members) {
    const probing = behind.includes(id);
    // The others have all entries, or need exactly those that the log still has.
    const kept = id % 2 === 0 && id !== config.id ? DISCARDED : TERMS.length;
    const next = probing ? discardedIndex(id) : position(context, kept).index + 1;
    progress.set(id, { match: probing ? matchOf(id) : next - 1, next, probing, inflight: [], active: true });
  }
  if (isBusy) makeBusy(state, behind[1]!);
  const busy = isBusy ? ` A transfer to node ${behind[1]} and a change of members are pending.` : '';
  const send = (): Message[] => {
    sendSnapshots(state);
    return state.messages.splice(0);
  };
  const expectSent = (
    sent: readonly Message[],
    receivers: readonly number[],
    applied: Position,
    what: string,
    nodes = ids(context, 1, MEMBERS),
  ): void => {
    const lead = `The leader's log is ${describeLog(log)}, applied up to ${applied.index}.${busy} ${what}. Expected`;
    expectSame(ascending(sent.map(({ to }) => to)), receivers, SENDING, `${lead} snapshots for the nodes`, printIds);
    const expected = { data: EMPTY_BYTES, metadata: { ...applied, confState: { nodes } } };
    for (const { msgType, snapshot } of sent) {
      const found = msgType === MessageType.MsgSnapshot ? snapshot && sorted(snapshot) : undefined;
      expectSame(found, expected, SENDING, lead, printSnapshot);
    }
  };
  const first = send();
  const applied = position(context, appliedIndex);
  expectSent(
    first,
    behind,
    applied,
    `${quantity(behind.length, 'follower needs', 'followers need')} discarded entries`,
  );
  for (const id of behind) {
    const { match, next, probing, inflight } = progress.get(id)!;
    const what = `A snapshot as of ${applied.index} was sent to node ${id}. Expected`;
    const expected = { match: matchOf(id), probing: true, inflight: [applied.index] };
    const countsMissingEntries = match > expected.match;
    expectSame({ match, probing, inflight }, expected, SENDING, `${what} in its progress`, printObject, () => ({
      unsafe: countsMissingEntries,
    }));
    check(
      next > match && next <= log.snapshotIndex,
      SENDING,
      () => `${what} its next to stay at or before ${log.snapshotIndex} until it responds, found ${next}.`,
    );
  }
  // One snapshot counts as lost, as in `resumeAppends`, and the leader applies another entry.
  const lost = behind.slice(-1);
  progress.get(lost[0]!)!.inflight.shift();
  log.applied = position(context, appliedIndex + 1).index;
  expectSent(send(), lost, position(context, appliedIndex + 1), `The snapshot for node ${lost[0]} was lost`);
  expectSent(first, behind, applied, 'Snapshots were in flight while it sent another one');
  if (!context.setting(CLUSTER_INPUTS)) return;
  // That snapshot is lost too, and the next entry removes the first member.
  progress.get(lost[0]!)!.inflight.shift();
  log.applied = position(context, appliedIndex + 2).index;
  log.committed = Math.max(log.committed, log.applied);
  progress.delete(members[0]!);
  state.members = members.slice(1);
  const what = `Node ${members[0]} was removed after the last snapshot`;
  expectSent(send(), lost, position(context, appliedIndex + 2), what, ids(context, 2, MEMBERS));
}

const RECEIVING = 'receiving snapshots';

/** A snapshot in which no field has its default. Its members are in descending order. */
function fullSnapshot(context: ScenarioContext, last: Position): Snapshot {
  const [voters, learners, votersOutgoing] = [
    ids(context, 2, 13),
    ids(context, 14, 14),
    ids(context, 2, MEMBERS + 1).toSpliced(12, 1),
  ];
  const v2 = { voters, learners, votersOutgoing, learnersNext: ids(context, 15, 15), autoLeave: true };
  const confState = { nodes: ids(context, 2, MEMBERS + 1).toReversed(), v2 };
  return { data: withPrefix(context, VALUE_PREFIX, bytesOf('everything')), metadata: { ...last, confState } };
}

/** A snapshot's last entry, and the last entry that the follower has on disk. The offsets are not added yet. */
interface Arrival extends Position {
  readonly stable: number;
}

/**
 * A follower's log has the entries of `TERMS`, and is committed up to `COMMITTED`. Each snapshot meets this log with
 * all, some and none of its entries on disk.
 */
export function drawnSnapshotCases(code: NodeCode): TestCase[] {
  const receives = (title: string, ...lasts: Position[]): TestCase => {
    const each = [TERMS.length, APPLIED, DISCARDED, 7].flatMap((stable) => lasts.map((last) => ({ ...last, stable })));
    const run = (context: ScenarioContext, arrival: Arrival): void => receivesSnapshot(context, code, arrival);
    return testCase(title, run, { each, onlyWith: ALL_FIELDS });
  };
  const inLog = (...indexes: number[]): Position[] => indexes.map((index) => ({ index, term: TERMS[index - 1]! }));
  return [
    receives('A stale snapshot changes neither the log nor the members', ...inLog(1, 3, COMMITTED)),
    receives('A snapshot that ends with an entry of the log only commits that entry', ...inLog(7, 8)),
    receives('A snapshot that conflicts with the log replaces it', { index: 7, term: 8 }),
    receives('A snapshot beyond the log replaces it', { index: 20, term: 8 }, { index: 20, term: TERM }),
    receives('Terms that differ by 2^32 are different terms', { index: 7, term: MODULUS + 6 }),
    receives('A snapshot is not stale if its index is higher by 2^32', { index: MODULUS + 3, term: 7 }),
    receives('Indexes that differ by 2^32 name different entries', { index: MODULUS + 7, term: 6 }),
  ];
}

/** The follower at the moment when the snapshot arrives. */
function newFollower(context: ScenarioContext, { index, term, stable }: Arrival): RaftState {
  const state = newState(context, Math.min(APPLIED, stable));
  const { log, members } = state;
  state.term = Math.max(state.term, position(context, index, term).term);
  state.electionElapsed = 1;
  if (stable === TERMS.length) return state;
  log.stable = position(context, stable).index;
  // If the logs agree, the snapshot comes from the leader that has just sent the last entry.
  if (term === TERMS[index - 1]) Object.assign(state, { term: log.entries.at(-1)!.term, leader: state.vote });
  state.persisted = { term: state.term, vote: state.vote, commit: log.applied };
  // If no entry is on disk, the log begins with an earlier snapshot that is not installed yet.
  if (stable === DISCARDED) state.pendingSnapshot = snapshotAt({ ...position(context, DISCARDED), members });
  return state;
}

/** Whether the node will never write a snapshot or an entry that it has acknowledged. */
function skipsWrite(before: RaftState, { log, pendingSnapshot }: RaftState): boolean {
  const losesSnapshot = before.pendingSnapshot !== undefined && pendingSnapshot?.metadata?.index !== log.snapshotIndex;
  return losesSnapshot || log.stable > Math.max(before.log.stable, log.snapshotIndex);
}

function printLog(log: LogState): string {
  return `${describeLog(log)}, committed to ${log.committed} and on disk up to ${log.stable}`;
}

/** Calls `handleSnapshot` with a snapshot that ends with this entry, and compares the node's state with `expected`. */
function receivesSnapshot(context: ScenarioContext, code: NodeCode, arrival: Arrival): void {
  const { index, term } = arrival;
  const [state, expected] = [newFollower(context, arrival), newFollower(context, arrival)];
  const last = position(context, index, term);
  const { handleSnapshot } = load(context, code, state);
  const leader = state.vote;
  const what =
    `The log is ${printLog(state.log)}. ` +
    `A snapshot as of ${printPosition(last)} arrived from node ${leader}. Expected`;
  const fields = { from: leader, term: state.term, snapshot: fullSnapshot(context, last) };
  handleSnapshot(state, makeMessage(MessageType.MsgSnapshot, state.config.id, fields));
  const harm = (): Diagnosis => {
    const before = newFollower(context, arrival);
    const output = { messages: state.messages, installed: state.pendingSnapshot?.metadata?.index };
    const receipt = { snapshot: fullSnapshot(context, last).metadata!, before, after: state, ...output };
    return { unsafe: isHarmfulReceipt(receipt) || skipsWrite(before, state) };
  };
  const commit = Math.max(expected.log.committed, last.index);
  expected.log.committed = commit;
  const isInLog = term === TERMS[index - 1];
  if (!isInLog) {
    Object.assign(expected.log, {
      snapshotIndex: last.index,
      snapshotTerm: last.term,
      entries: [],
      applied: commit,
      stable: commit,
    });
    Object.assign(expected, {
      members: ids(context, 2, MEMBERS + 1),
      pendingSnapshot: sorted(fullSnapshot(context, last)),
    });
  }
  expectSame(state.log, expected.log, RECEIVING, `${what} the log`, printLog, harm);
  expectSame(state.members, expected.members, RECEIVING, `${what} the members`, printIds, harm);
  const pending = state.pendingSnapshot && sorted(state.pendingSnapshot);
  expectSame(pending, expected.pendingSnapshot, RECEIVING, `${what} in pendingSnapshot:`, printSnapshot, harm);
  const found = { term: state.term, vote: state.vote, leader: state.leader };
  expectSame(found, { term: expected.term, vote: leader, leader }, RECEIVING, what, printObject, harm);
  expectSame(state.electionElapsed, 0, RECEIVING, `${what} in electionElapsed:`, String);
  const responses = state.messages.map(({ msgType, to, reject, index: at }) => ({
    type: MessageType[msgType],
    to,
    reject,
    index: at,
  }));
  // The response to a stale snapshot may name the snapshot's index instead of the commit index.
  const acknowledged = responses[0]?.index === last.index ? last.index : commit;
  const response = { type: 'MsgAppendResponse', to: leader, reject: false, index: acknowledged };
  expectSame(responses, [response], RECEIVING, `${what} the messages`, printObject, harm);
}
