import { gradedTest } from '#grader/catalogue/define-test';
import { CONGRUENT_NUMBERS } from '#grader/scenarios/raft/extremes';
import { APPEND_LIMITS, appendLimits } from '#grader/scenarios/raft/election-settings';
import { ALL_FIELDS, MANY_ITEMS, VALUE_PREFIX, withPrefix } from '#grader/scenarios/settings';
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { describeInput, returnsReady } from '#harness/trace/describe-ready';
import { describeLog, logFacts } from '#harness/trace/describe-state';
import type { MethodTexts } from '#harness/scenario/traced-calls';
import type { StateNote } from '#harness/trace/vocabulary';
import { equalValues } from '#harness/checkers/difference';
import { type Diagnosis, alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf } from '#kit/bytes';
import type { RaftConfig } from '#kit/raft/config';
import { makeMessage } from '#kit/raft/message';
import { newRaftState } from '#kit/raft/new-state';
import type { RaftState } from '#kit/raft/state';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { type Entry, type Message, MessageType, type Snapshot } from '#kit/wire/raft';

import {
  type ReadyFunctions,
  handsOutHugeLog,
  handsOutLargestEntries,
  handsOutNearDuplicates,
  noticesCongruentChanges,
} from './ready-extremes';
import { ALL_ENTRY_TYPES, ID_OFFSET, INDEX_OFFSET, TERM_OFFSET, drawnEntry, logOrigin } from './log-settings';
import { printPosition } from './read-log';
import { READY, READY_TEST, entries, expectEntries as expectEntriesOf } from './ready-expectations';
import { loadCode } from '#grader/scenarios/raft/scripted-node';
import { returns } from '#harness/trace/facts';
import { breaksCourseRule } from '#harness/verdict/course-rules';
import { withSubject } from '#harness/verdict/subject';

/**
 * The index of the snapshot. These tests start as if the code of lab2c had just received it: the snapshot is pending,
 * and the log begins after it.
 */
const INDEX = 10;
const TERM = 3;
const PROPERTY = 'pending snapshot';

export const snapshotInReady = gradedTest('lab2ac', 'ready-with-snapshot', {
  ...READY_TEST,
  seeds: 3,
  settings: [
    ALL_FIELDS,
    INDEX_OFFSET,
    TERM_OFFSET,
    ID_OFFSET,
    ALL_ENTRY_TYPES,
    ...APPEND_LIMITS,
    { ...VALUE_PREFIX, values: [300, 70_000] },
    CONGRUENT_NUMBERS,
    MANY_ITEMS,
  ],
  title: 'A pending snapshot appears in exactly one ready. The entries that follow the snapshot are applied after it',
  async run(context) {
    const code = await loadCode(context);
    const start = (state: RaftState): [ReadyFunctions, RaftState] => {
      const functions = code.fresh().load('#labs/lab2a/ready');
      return [code.subject('ready.ts').traced(functions, CALLS, () => describeLogState(state)), state];
    };
    alone(...start(stateAfterSnapshot()));
    beforeEntries(...start(stateAfterSnapshot()));
    replacedByLater(...start(stateAfterSnapshot()));
    includesEntriesOfReady(...start(newState()));
    if (context.setting(ALL_FIELDS)) handsOutEveryField(context, ...start(newState(appendLimits(context))));
    if (context.setting(CONGRUENT_NUMBERS)) noticesCongruentChanges(...start(newState()));
    if (context.setting(MANY_ITEMS)) handsOutHugeLog(...start(newState(appendLimits(context))));
    if (context.setting(MANY_ITEMS)) handsOutLargestEntries(...start(newState()));
    if (context.setting(ALL_FIELDS)) handsOutNearDuplicates(...start(newState()));
  },
});

const CALLS: MethodTexts<ReadyFunctions> = {
  hasReady: { call: () => 'hasReady', result: returns },
  ready: { call: () => 'ready', result: returnsReady },
  advance: { call: () => 'advance' },
};

function describeLogState({ log, pendingSnapshot }: RaftState): StateNote {
  const { committed, applied, stable } = log;
  const index = pendingSnapshot?.metadata?.index;
  return {
    log: describeLog(log),
    logFacts: logFacts(log.entries, log),
    committed,
    applied,
    stable,
    pendingSnapshot: index === undefined ? '' : `as of ${index}`,
  };
}

function expectEntries(actual: readonly Entry[], expected: readonly Entry[], what: string): void {
  expectEntriesOf(actual, expected, what, PROPERTY);
}

function newState(limits: Partial<RaftConfig> = {}): RaftState {
  const config = { id: 1, members: [1, 2, 3], electionTicks: 10, heartbeatTicks: 1, random: () => 0 };
  return newRaftState({ ...config, ...limits }, new MemoryRaftStorage());
}

function stateAfterSnapshot(): RaftState {
  const state = newState();
  Object.assign(state.log, {
    snapshotIndex: INDEX,
    snapshotTerm: TERM,
    committed: INDEX,
    applied: INDEX,
    stable: INDEX,
  });
  return Object.assign(state, { term: TERM, pendingSnapshot: snapshotAt(INDEX) });
}

function snapshotAt(index: number): Snapshot {
  return { data: bytesOf('everything'), metadata: { index, term: TERM, confState: { nodes: [1, 2, 3] } } };
}

function alone({ hasReady, ready, advance }: ReadyFunctions, state: RaftState): void {
  check(hasReady(state), PROPERTY, () => 'A snapshot is pending. Expected hasReady to return true, found false.');
  const done = ready(state);
  check(
    done.snapshot?.metadata?.index === INDEX,
    PROPERTY,
    () => 'A snapshot is pending. Expected it in the ready, found none.',
    alwaysUnsafe,
  );
  advance(state, done);
  check(
    state.pendingSnapshot === undefined && !hasReady(state),
    PROPERTY,
    () =>
      'A snapshot was installed. Expected no pending snapshot and hasReady false, found ' +
      `${state.pendingSnapshot === undefined ? 'none' : 'one'} and hasReady ${hasReady(state)}.`,
  );
}

function beforeEntries({ ready, advance }: ReadyFunctions, state: RaftState): void {
  state.log.entries = entries(TERM, INDEX + 1, INDEX + 2);
  state.log.committed = INDEX + 1;
  const first = ready(state);
  check(
    first.snapshot !== undefined,
    PROPERTY,
    () => 'A snapshot is pending. Expected it in the ready, found none.',
    alwaysUnsafe,
  );
  expectEntries(first.entries, entries(TERM, INDEX + 1, INDEX + 2), 'Two entries follow the snapshot. To persist');
  withSubject(
    () => breaksCourseRule('snapshotAlone'),
    () => expectEntries(first.committedEntries, [], 'A snapshot is pending. To apply'),
  );
  advance(state, first);
  const second = ready(state);
  check(
    second.snapshot === undefined,
    PROPERTY,
    () => 'Expected a snapshot in one ready only, found it in a second one.',
  );
  expectEntries(second.committedEntries, entries(TERM, INDEX + 1, INDEX + 1), 'The snapshot is installed. To apply');
}

/** The log already counts a pending snapshot as applied, so its data are lost if the node drops it. */
function aboutDropped({ pendingSnapshot }: RaftState): Diagnosis {
  return { unsafe: pendingSnapshot === undefined };
}

/** A later snapshot arrives before the first one is installed. */
function replacedByLater({ hasReady, ready, advance }: ReadyFunctions, state: RaftState): void {
  const first = ready(state);
  const later = INDEX + 10;
  state.pendingSnapshot = snapshotAt(later);
  Object.assign(state.log, { snapshotIndex: later, committed: later, applied: later, stable: later });
  advance(state, first);
  check(
    hasReady(state),
    PROPERTY,
    () => 'A second snapshot arrived before the first was installed. Expected it in the next ready, found none.',
    () => aboutDropped(state),
  );
  check(
    ready(state).snapshot?.metadata?.index === later,
    PROPERTY,
    () => 'A second snapshot arrived before the first was installed. Expected it in the next ready, found none.',
    () => aboutDropped(state),
  );
}

/** A ready has entries to persist and apply. Before advance, a snapshot arrives that includes them. */
function includesEntriesOfReady({ hasReady, ready, advance }: ReadyFunctions, state: RaftState): void {
  state.term = TERM;
  // Make the committed entries stable. Some solutions hand out only committed entries that are stable.
  Object.assign(state.log, { entries: entries(TERM, 1, 5), committed: 4, stable: 4 });
  const first = ready(state);
  expectEntries(first.committedEntries, entries(TERM, 1, 4), 'Entries 1 to 4 are committed. To apply');
  Object.assign(state.log, {
    snapshotIndex: INDEX,
    snapshotTerm: TERM,
    entries: [],
    committed: INDEX,
    applied: INDEX,
    stable: INDEX,
  });
  state.pendingSnapshot = snapshotAt(INDEX);
  advance(state, first);
  const { applied, stable } = state.log;
  const arrival = `A snapshot as of ${INDEX} arrived before advance`;
  const what = `A ready had entries 1 to 5, of which 4 were committed. ${arrival}`;
  check(
    applied === INDEX && stable === INDEX,
    PROPERTY,
    () =>
      `${what}, and moved both applied and stable to it. ` +
      `Expected applied ${INDEX} and stable ${INDEX} after advance, found ${applied} and ${stable}.`,
  );
  check(
    hasReady(state),
    PROPERTY,
    () => `${what}. Expected the snapshot in the next ready, found none.`,
    () => aboutDropped(state),
  );
  const second = ready(state);
  check(
    second.snapshot?.metadata?.index === INDEX,
    PROPERTY,
    () => `${what}. Expected the snapshot in the next ready, found none.`,
    () => aboutDropped(state),
  );
  expectEntries([...second.entries, ...second.committedEntries], [], `${what}. To persist or apply`);
}

/** Enough messages to exceed any limit that a solution is likely to have. */
const MESSAGES = 300;

/** A snapshot in which no field has its default. `number` tells the snapshots of a run apart. */
function fullSnapshot(context: ScenarioContext, number: number): Snapshot {
  const { index, term } = logOrigin(context);
  const ids = (...all: number[]): number[] => all.map((id) => context.setting(ID_OFFSET) + id);
  const v2 = {
    voters: ids(1, 2, 4),
    learners: ids(5),
    votersOutgoing: ids(1, 2, 3),
    learnersNext: ids(3),
    autoLeave: true,
  };
  return {
    data: withPrefix(context, VALUE_PREFIX, bytesOf(`snapshot ${number}`)),
    metadata: { index: index + number, term: term + TERM, confState: { nodes: ids(1, 2, 3, 4, 5), v2 } },
  };
}

/** Messages in which no field has its default, since later parts use the fields that lab2a leaves empty. */
function fullMessages(context: ScenarioContext): Message[] {
  const { index, term } = logOrigin(context);
  const types = Object.values(MessageType).filter((type) => typeof type === 'number');
  const id = context.setting(ID_OFFSET);
  const entry = drawnEntry(context, { index: index + 4, term: term + 2 }, bytesOf('command'));
  const snapshot = fullSnapshot(context, 1);
  const full = types.map((type) =>
    makeMessage(type, id + 2, {
      from: id + 1,
      term: term + TERM,
      index: index + 3,
      logTerm: term + 1,
      entries: [entry],
      commit: index + 1,
      reject: true,
      snapshot,
      context: entry.data,
    }),
  );
  return [...full, ...Array.from({ length: MESSAGES }, () => makeMessage(MessageType.MsgHeartbeat, id + 3))];
}

/** The ready has the snapshot and the messages unchanged. A later snapshot differs from it in just the index. */
function handsOutEveryField(context: ScenarioContext, { ready, advance }: ReadyFunctions, state: RaftState): void {
  const receive = (number: number): void => {
    state.pendingSnapshot = fullSnapshot(context, number);
    const { index, term } = state.pendingSnapshot.metadata!;
    Object.assign(state.log, {
      snapshotIndex: index,
      snapshotTerm: term,
      committed: index,
      applied: index,
      stable: index,
    });
    state.term = term;
  };
  const expectSnapshot = (found: Snapshot | undefined, number: number): void =>
    checkSame(found, fullSnapshot(context, number), PROPERTY, {
      print: (snapshot) => (snapshot?.metadata ? `the snapshot as of ${printPosition(snapshot.metadata)}` : 'none'),
      message: (expected, yours) => `A snapshot is pending. Expected ${expected} in the ready, found ${yours}.`,
      about: () => ({ unsafe: !equalValues(found?.data, fullSnapshot(context, number).data) }),
    });
  receive(INDEX);
  state.messages = fullMessages(context);
  const first = ready(state);
  expectSnapshot(first.snapshot, INDEX);
  const expected = fullMessages(context);
  for (let i = 0; i < Math.max(expected.length, first.messages.length); i++)
    checkSame(first.messages[i], expected[i], READY, {
      print: (message) => (message === undefined ? 'none' : `"${describeInput(message)}"`),
      message: (wanted, found) =>
        `Expected ${wanted} as message ${i + 1} of ${expected.length} in the ready, found ${found}.`,
    });
  receive(INDEX + 1);
  advance(state, first);
  const second = ready(state);
  expectSnapshot(second.snapshot, INDEX + 1);
  advance(state, second);
  check(
    state.pendingSnapshot === undefined,
    PROPERTY,
    () => 'A snapshot was installed. Expected no pending snapshot, found one.',
  );
  const { snapshotIndex, snapshotTerm: term } = state.log;
  const following = (): Entry[] =>
    [1, 2, 3].map((i) => drawnEntry(context, { index: snapshotIndex + i, term }, bytesOf('x')));
  Object.assign(state.log, { entries: following(), committed: snapshotIndex + 3 });
  const third = ready(state);
  expectEntries(third.entries, following(), 'Three entries follow the snapshot. To persist');
  advance(state, third);
  expectEntries(
    [third, ready(state)].flatMap((each) => each.committedEntries),
    following(),
    'They are committed. To apply',
  );
}
