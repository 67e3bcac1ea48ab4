/**
 * Goal: the hard cases of `ready` and `advance` have the same results in a huge log, and after many readies. Method:
 * set the state directly, to a `PaddedLog`.
 */
import { appendLimits } from '#grader/parts/scenarios/raft/election-settings';
import { checkManyEntries, largeData } from '#grader/parts/scenarios/raft/extremes';
import { PaddedLog, describeRuns } from '#grader/parts/scenarios/raft/padded-log';
import { check, checkBytes, checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { EMPTY_BYTES } from '#kit/bytes';
import { MAX_BATCH_BYTES } from '#kit/limits';
import { describeMessage, makeEntry, makeMessage } from '#kit/raft/message';
import type { Ready } from '#kit/raft/ready';
import { type Entry, type Message, MessageType } from '#kit/wire/raft';

import { READY, expectHardState } from './ready-expectations';
import {
  type LoadFunctions,
  expectToApply,
  expectToPersist,
  newState,
  receiveSnapshot,
  withRest,
} from './ready-extremes';

const KIB = 1_024;

/**
 * A ready has 1@1 2@1 3@1, of which the first is committed. Before `advance`, the log becomes 1@1 2@1 3@2 4@2, and all
 * of it is committed. So the padding is among the committed entries, the kept ones, the replaced ones, or the new ones.
 */
export function handsOutPaddedLog(context: ScenarioContext, load: LoadFunctions, long: number): void {
  const log = new PaddedLog(context, long, { hasLargeEntries: true });
  const state = newState(appendLimits(context));
  const { hasReady, ready, advance } = load(state);
  const written = log.entries([1, 1, 1]);
  const messages = (long === 1 ? written : written.slice(0, 3)).map(messageFor);
  Object.assign(state, { term: 1, messages: [...messages] });
  Object.assign(state.log, { entries: [...written], committed: log.index(1) });
  const start = `A log has ${describeRuns(written)}, and none is stable`;
  checkEqual(hasReady(state), true, READY, `${start}. Expected hasReady to return`);
  const first = ready(state);
  expectToPersist(first.entries, written, `${start}. To persist`);
  expectMessages(first, messages, `${messages.length} messages wait`);

  const replaced = log.entries([1, 1, 2, 2]);
  const commit = log.index(4);
  const later = makeMessage(MessageType.MsgAppendResponse, 3, { index: commit });
  state.term = 2;
  state.messages.push(later);
  Object.assign(state.log, { entries: [...replaced], committed: commit });
  advance(state, first);
  const what = `A ready had ${describeRuns(written)}. Before advance, the log became ${describeRuns(replaced)}`;
  checkEqual(hasReady(state), true, READY, `${what}. Expected hasReady to return`);
  const second = ready(state);
  expectToPersist(second.entries, replaced.slice(log.index(2)), `${what}. To persist then`);
  expectMessages(second, [later], `${what}, and one message was added`);
  // A ready may leave committed entries for the next one, but its hard state has the whole commit index.
  expectHardState(second.hardState, { term: 2, vote: 0, commit }, `${what}, all committed`);
  advance(state, second);

  const handedOut = [...first.committedEntries, ...second.committedEntries];
  const isDone = handedOut.length >= commit;
  checkEqual(hasReady(state), !isDone, READY, `${what}. ${handedOut.length} are applied. Expected hasReady to return`);
  expectToApply(withRest({ ready, advance }, state, handedOut), replaced, `${what}, all committed. To apply in total`);
  checkEqual(state.log.applied, commit, READY, `${what}, and all were applied. Expected the applied index`);
  checkEqual(hasReady(state), false, READY, `${what}, and all work is done. Expected hasReady to return`);
}

/** The messages of a long queue have several types and receivers, and many of them are equal. */
function messageFor(entry: Entry): Message {
  const to = 2 + (entry.index % 2);
  if (entry.index % 3 === 0) return makeMessage(MessageType.MsgHeartbeat, to);
  if (entry.index % 5 === 0) return makeMessage(MessageType.MsgAppendResponse, to, { index: entry.index });
  const content = { entries: [entry] };
  return makeMessage(MessageType.MsgAppend, to, content);
}

function expectMessages({ messages }: Ready, expected: readonly Message[], what: string): void {
  const at = expected.findIndex(({ msgType, to, index }, i) => {
    const found = messages[i];
    return found?.msgType !== msgType || found.to !== to || found.index !== index;
  });
  check(at < 0, READY, () => {
    const found = messages[at] === undefined ? 'none' : `"${describeMessage(messages[at])}"`;
    return `${what}. Expected "${describeMessage(expected[at]!)}" as message ${at + 1} of the ready, found ${found}.`;
  });
  checkEqual(messages.length, expected.length, READY, `${what}. Expected as the number of messages in the ready:`);
  const entriesIn = (list: readonly Message[]): Entry[] => list.flatMap(({ entries }) => entries);
  checkManyEntries(entriesIn(messages), entriesIn(expected), READY, `${what}. Their entries in the ready`);
}

/** The entries share one buffer, so they cost nothing. They are few, because a solution may copy their data. */
export function handsOutLargestEntries(context: ScenarioContext, load: LoadFunctions): void {
  const state = newState();
  const { ready } = load(state);
  const data = largeData(KIB * padding(context, 'KiB of data', MAX_BATCH_BYTES / KIB));
  const written = Array.from({ length: 9 }, (_, i) => makeEntry(1, i + 1, data));
  state.term = 1;
  state.log.entries = [...written];
  const what = `A log has ${written.length} entries of ${data.length} bytes, and none is stable. To persist`;
  expectToPersist(ready(state).entries, written, what);
}

/** A snapshot replaces the log before `advance`. Committed entries follow it, and must wait until it is installed. */
export function replacesPaddedLog(context: ScenarioContext, load: LoadFunctions): void {
  const state = newState();
  const { ready, advance } = load(state);
  const written = new PaddedLog(context, 1).entries([1]);
  state.term = 1;
  Object.assign(state.log, { entries: [...written], committed: written.length });
  const first = ready(state);
  const index = written.length + 1;
  const data = largeData(KIB * padding(context, 'KiB of data', MAX_BATCH_BYTES / KIB));
  receiveSnapshot(state, index, data);
  const following = new PaddedLog(context, index + 1).entries([1], index + 1);
  Object.assign(state.log, { entries: [...following], committed: following.at(-1)!.index });
  advance(state, first);

  const what = `A ready had ${describeRuns(written)}. Then a snapshot and ${describeRuns(following)} arrived`;
  const second = ready(state);
  const { snapshot } = second;
  check(
    snapshot !== undefined,
    'pending snapshot',
    () => `${what}. Expected the snapshot next, found none.`,
    alwaysUnsafe,
  );
  checkBytes(snapshot.data, data, 'pending snapshot', 'The data of the snapshot in a ready', alwaysUnsafe);
  expectToPersist(second.entries, following, `${what}. To persist then`);
  checkManyEntries(second.committedEntries, [], 'pending snapshot', `${what}. To apply together with the snapshot`);
  advance(state, second);
  const third = ready(state);
  advance(state, third);
  expectToApply(withRest({ ready, advance }, state, third.committedEntries), following, `${what}. To apply after it`);
}

/** Each ready has a snapshot, and another one arrives before `advance`. */
export function handsOutEveryTime(context: ScenarioContext, load: LoadFunctions): void {
  const state = newState();
  const { hasReady, ready, advance } = load(state);
  const readies = 1 + padding(context, 'more readies');
  state.term = 1;
  receiveSnapshot(state, 1, EMPTY_BYTES);
  for (let index = 1; index <= readies; index++) {
    const what = `Before ready ${index}, a snapshot as of ${index} arrived`;
    checkEqual(hasReady(state), true, READY, `${what}. Expected hasReady to return`);
    const done = ready(state);
    checkEqual(done.snapshot?.metadata?.index, index, 'pending snapshot', `${what}. Expected the snapshot as of`);
    expectHardState(done.hardState, { term: 1, vote: 0, commit: index }, what);
    if (index < readies) receiveSnapshot(state, index + 1, EMPTY_BYTES);
    advance(state, done);
  }
  checkEqual(
    hasReady(state),
    false,
    READY,
    `The last of ${readies} snapshots is installed. Expected hasReady to return`,
  );
}
