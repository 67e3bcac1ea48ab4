import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CONGRUENT_NUMBERS } from '#grader/parts/scenarios/raft/extremes';
import { APPEND_LIMITS, appendLimits } from '#grader/parts/scenarios/raft/election-settings';
import { ALL_FIELDS, VALUE_PREFIX, withPrefix } from '#grader/parts/scenarios/settings';
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { describeInput, returnsReady } from '#harness/trace/describe-ready';
import { describeLog, logFacts } from '#harness/trace/describe-state';
import type { MethodTexts } from '#harness/scenario/traced-calls';
import type { StateNote } from '#harness/trace/vocabulary';
import { equalValues } from '#harness/checkers/difference';
import { forgetsVote } from '#harness/checkers/raft/harm';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf } from '#kit/bytes';
import { makeMessage } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';
import { type Entry, type HardState, type Message, MessageType, type Snapshot } from '#kit/wire/raft';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { returns } from '#harness/trace/facts';
import { breaksCourseRule } from '#harness/verdict/course-rules';
import { withSubject } from '#harness/verdict/subject';

import {
  type LoadFunctions,
  type ReadyFunctions,
  handsOutNearDuplicates,
  newState,
  noticesCongruentChanges,
  setPendingSnapshot,
} from './ready-extremes';
import { handsOutEveryTime, handsOutLargestEntries, handsOutPaddedLog, replacesPaddedLog } from './ready-padded';
import { ALL_ENTRY_TYPES, ID_OFFSET, INDEX_OFFSET, TERM_OFFSET, drawnEntry, logOrigin } from './log-settings';
import { printPosition } from './read-log';
import {
  READY,
  READY_TEST,
  entries,
  expectEntries as expectEntriesOf,
  expectHardState,
  toApply,
} from './ready-expectations';

/**
 * The index of the snapshot. These tests start as if the code of lab2c had just received it: the snapshot is pending,
 * and the log begins after it.
 */
const INDEX = 10;
const TERM = 3;
const PROPERTY = 'pending snapshot';
/** A snapshot can end in an earlier term than its receiver's, and the receiver may have voted. */
const TERMS_AND_VOTES = [TERM, TERM + 2].flatMap((term) => [0, 2].map((vote) => ({ term, vote })));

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
  ],
  title: 'A pending snapshot appears in exactly one ready. The entries that follow the snapshot are applied after it',
  casesAreParts: false,
  async cases(context) {
    const code = await loadCode(context);
    const load: LoadFunctions = (state) => {
      const functions = code.fresh().load('#labs/lab2a/ready');
      return code.subject('ready.ts').traced(functions, CALLS, () => describeLogState(state));
    };
    return [
      testCase('A pending snapshot is in the next ready, and advance clears it', () => alone(load)),
      testCase('Entries after a snapshot are applied only once it is installed', () => beforeEntries(load)),
      testCase('A second snapshot that arrives before advance is in the next ready', () => replacedByLater(load)),
      testCase('advance does not undo a snapshot that arrived after the ready', () => includesEntriesOfReady(load)),
      testCase('A ready keeps every field of its contents', () => handsOutEveryField(context, load), {
        onlyWith: ALL_FIELDS,
      }),
      testCase('A change by 2^32 causes a ready', () => noticesCongruentChanges(load), { onlyWith: CONGRUENT_NUMBERS }),
      testCase(
        'Readies omit nothing of a huge log that changes before advance',
        (_, long) => handsOutPaddedLog(context, load, long),
        { each: [1, 2, 3, 4], onlyWith: PADDING },
      ),
      testCase(
        'A ready has all unstable entries, however large they are',
        () => handsOutLargestEntries(context, load),
        {
          onlyWith: PADDING,
        },
      ),
      testCase('A ready keeps near-duplicates apart', () => handsOutNearDuplicates(load), { onlyWith: ALL_FIELDS }),
      testCase("A ready with a snapshot has the node's own term and vote", (_, node) => keepsTermAndVote(load, node), {
        each: TERMS_AND_VOTES,
        onlyWith: ALL_FIELDS,
      }),
      testCase('The rules for snapshots also hold for a huge log', () => replacesPaddedLog(context, load), {
        onlyWith: PADDING,
      }),
      testCase('Each of many readies in a row has exactly the new work', () => handsOutEveryTime(context, load), {
        onlyWith: PADDING,
      }),
    ];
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

function stateAfterSnapshot(): RaftState {
  const state = newState();
  setPendingSnapshot(state, snapshotAt(INDEX));
  return state;
}

function snapshotAt(index: number): Snapshot {
  return { data: bytesOf('everything'), metadata: { index, term: TERM, confState: { nodes: [1, 2, 3] } } };
}

function alone(load: LoadFunctions): void {
  const state = stateAfterSnapshot();
  const { hasReady, ready, advance } = load(state);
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

function beforeEntries(load: LoadFunctions): void {
  const state = stateAfterSnapshot();
  const { ready, advance } = load(state);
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
function checkSnapshotKept(state: RaftState, isKept: boolean, message: () => string): void {
  const dropsSnapshot = state.pendingSnapshot === undefined;
  check(isKept, PROPERTY, message, () => ({ unsafe: dropsSnapshot }));
}

function replacedByLater(load: LoadFunctions): void {
  const state = stateAfterSnapshot();
  const { hasReady, ready, advance } = load(state);
  const first = ready(state);
  const later = INDEX + 10;
  setPendingSnapshot(state, snapshotAt(later));
  advance(state, first);
  const missing = (): string =>
    'A second snapshot arrived before the first was installed. Expected it in the next ready, found none.';
  checkSnapshotKept(state, hasReady(state), missing);
  checkSnapshotKept(state, ready(state).snapshot?.metadata?.index === later, missing);
}

/** A ready has entries to persist and apply. Before advance, a snapshot arrives that includes them. */
function includesEntriesOfReady(load: LoadFunctions): void {
  const state = newState();
  const { hasReady, ready, advance } = load(state);
  state.term = TERM;
  // Make the committed entries stable. Some solutions hand out only committed entries that are stable.
  Object.assign(state.log, { entries: entries(TERM, 1, 5), committed: 4, stable: 4 });
  const first = ready(state);
  expectEntries(first.committedEntries, entries(TERM, 1, 4), 'Entries 1 to 4 are committed. To apply');
  setPendingSnapshot(state, snapshotAt(INDEX));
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
  const missing = (): string => `${what}. Expected the snapshot in the next ready, found none.`;
  checkSnapshotKept(state, hasReady(state), missing);
  const second = ready(state);
  checkSnapshotKept(state, second.snapshot?.metadata?.index === INDEX, missing);
  expectEntries([...second.entries, ...second.committedEntries], [], `${what}. To persist or apply`);
}

/** The term and the vote are durable before the snapshot arrives, so it changes only the commit index. */
function keepsTermAndVote(load: LoadFunctions, { term, vote }: Pick<HardState, 'term' | 'vote'>): void {
  const state = stateAfterSnapshot();
  Object.assign(state, { term, vote, persisted: { term, vote, commit: 0 } });
  const { ready, advance } = load(state);
  const expected = { term, vote, commit: INDEX };
  const what = `A node in term ${term} with vote ${vote} has a pending snapshot as of ${INDEX}@${TERM}`;
  const done = ready(state);
  withSubject(
    () => ({ unsafe: forgetsVote(expected, done.hardState ?? expected) }),
    () => expectHardState(done.hardState, expected, what),
  );
  advance(state, done);
  expectHardState(ready(state).hardState, undefined, `${what}, and that ready is done`);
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

function losesData(found: Snapshot | undefined, expected: Snapshot): boolean {
  return !equalValues(found?.data, expected.data);
}

/** The ready has the snapshot and the messages unchanged. A later snapshot differs from it in just the index. */
function handsOutEveryField(context: ScenarioContext, load: LoadFunctions): void {
  const state = newState(appendLimits(context));
  const { ready, advance } = load(state);
  const expectSnapshot = (found: Snapshot | undefined, number: number): void =>
    checkSame(found, fullSnapshot(context, number), PROPERTY, {
      print: (snapshot) => (snapshot?.metadata ? `the snapshot as of ${printPosition(snapshot.metadata)}` : 'none'),
      message: (expected, yours) => `A snapshot is pending. Expected ${expected} in the ready, found ${yours}.`,
      about: () => ({ unsafe: losesData(found, fullSnapshot(context, number)) }),
    });
  setPendingSnapshot(state, fullSnapshot(context, INDEX));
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
  setPendingSnapshot(state, fullSnapshot(context, INDEX + 1));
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
  expectEntries(toApply([third, ready(state)]), following(), 'They are committed. To apply');
}
