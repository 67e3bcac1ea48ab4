import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CONGRUENT_NUMBERS } from '#grader/parts/scenarios/raft/extremes';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { check } from '#harness/scenario/check';
import { commitsTooMuch } from '#harness/scenario/raft/describe-status';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import { bytesOf } from '#kit/bytes';
import { MessageType } from '#kit/wire/raft';
import {
  type AppendFields,
  appendMessage,
  entriesOf,
  heartbeat,
  storageWith,
} from '#grader/parts/scenarios/raft/fake-messages';
import { ELECTION_TICKS, HEARTBEAT_TICKS, ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';

import { hasRestartedTimer } from './election-ticks';
import { receivesPaddedLogs } from './replication-huge-log';
import { commitsForLong } from './replication-long-failures';
import { appendsCongruentEntries } from './congruent-numbers';

const PROPERTY = 'commit';

export const commitBounds = gradedTest('lab2ab', 'commit-bounds', {
  title:
    "A follower's commit index never decreases. A follower commits an entry only if it knows that the " +
    'leader has the same entry',
  points: 1,
  settings: [CONGRUENT_NUMBERS, CLUSTER_INPUTS],
  references: paper('section 5.3 and figure 2, AppendEntries, rule 5'),
  docsAnchor: 'commit',
  cases: () => [
    testCase('A follower commits only what an append proves, and never takes a commit back', boundedByMatch),
    testCase("A heartbeat does not commit a follower's entry that differs from the leader's", heartbeatsDoNotCommit),
    testCase('A follower tells apart indexes and terms that are equal modulo 2^32', appendsCongruentEntries, {
      onlyWith: CONGRUENT_NUMBERS,
    }),
    testCase('A follower follows the same rules if its log or an append is huge', receivesPaddedLogs, {
      onlyWith: PADDING,
    }),
    testCase('With any commit index, a heartbeat names the leader and restarts the timer', followsHeartbeat, {
      each: [1, 2, 4],
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('A follower notices the death of a leader that has committed for a long time', commitsForLong, {
      onlyWith: PADDING,
    }),
  ],
});

/**
 * An append proves that the logs match only up to its last entry. The follower's later entries may be those of another
 * leader, so it must not commit them, even if the leader's commit index is higher.
 */
async function boundedByMatch(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 3 });
  let leaderCommit = 0;
  const append = (fields: AppendFields): void => {
    leaderCommit = Math.max(leaderCommit, fields.commit ?? 0);
    group.step(3, appendMessage({ from: 1, to: 3, term: 1 }, fields));
  };
  const expectCommit = (commit: number, input: string): void => checkCommit(group, { commit, leaderCommit }, input);
  append({ index: 0, logTerm: 0, entries: entriesOf([1, 1, 1, 1, 1, 1]), commit: 3 });
  expectCommit(3, 'an append of six entries, with commit index 3');
  append({ index: 3, logTerm: 1, commit: 2 });
  expectCommit(3, 'an append with commit index 2, which is delayed');
  append({ index: 0, logTerm: 0, entries: entriesOf([1]), commit: 0 });
  expectCommit(3, 'the first append again, with commit index 0');
  group.step(3, heartbeat({ from: 1, to: 3, term: 1 }, 1));
  expectCommit(3, 'a heartbeat with commit index 1, which is delayed');
  append({ index: 2, logTerm: 1, commit: 6 });
  expectCommit(3, 'an append without entries after 2, with commit index 6: it does not cover the entries after 2');
  append({ index: 2, logTerm: 1, entries: entriesOf([1, 1], 3), commit: 6 });
  // A follower may skip an append that begins before its commit index. The leader then continues after that index.
  if (group.status(3).commit === 3) append({ index: 3, logTerm: 1, entries: entriesOf([1], 4), commit: 6 });
  expectCommit(4, 'an append of the entries 3 and 4, with commit index 6');
  append({ index: 8, logTerm: 1, entries: entriesOf([1], 9), commit: 9 });
  expectCommit(4, 'an append after a gap, with commit index 9: it is rejected');
  append({ index: 6, logTerm: 1, commit: 99 });
  expectCommit(6, 'an append without entries after the last one, with commit index 99');
  group.step(3, heartbeat({ from: 2, to: 3, term: 2 }, 0));
  expectCommit(6, "a new leader's heartbeat with commit index 0");
}

/**
 * Checks the commit index of follower 3. An index that is too high violates the property `appends`. All of its entries
 * are the leader's, so the index is unsafe only if it is beyond them, or beyond the leader's commit index.
 */
function checkCommit(group: ScriptedGroup, expected: { commit: number; leaderCommit: number }, input: string): void {
  group.takeInFlight();
  const { commit, lastIndex } = group.status(3);
  const isUncommitted = commit > Math.min(expected.leaderCommit, lastIndex);
  check(
    commit === expected.commit,
    commit > expected.commit ? 'appends' : PROPERTY,
    () => `A follower has just received ${input}. Expected commit index ${expected.commit}, found ${commit}.`,
    () => ({ unsafe: isUncommitted }),
  );
}

/**
 * A follower whose log conflicts with the leader's receives heartbeats, and only later appends. A heartbeat does not
 * compare logs, so the leader must limit its commit index to the entries that the follower has acknowledged.
 */
async function heartbeatsDoNotCommit(context: ScenarioContext): Promise<void> {
  const storage = (id: number): MemoryRaftStorage =>
    storageWith(id === 2 ? [1, 1, 1, 1, 1] : [1, 1, 1, 2], { commit: 3 });
  const group = await ScriptedGroup.start(context, { size: 3, storage });
  group.isDropped = ({ msgType, to }) => msgType === MessageType.MsgAppend && to === 2;
  await group.elect(1);
  for (let tick = 0; tick < 2 * ELECTION_TICKS; tick++) {
    await group.run(1, [1]);
    const { commit } = group.status(2);
    check(
      commit === 3,
      'heartbeats',
      () =>
        'A follower has 4@1 and its leader 4@2. It received heartbeats but no appends. ' +
        'Expected commit index 3, since only 3 ' +
        `entries match, found ${commit}.`,
      () => ({ unsafe: commitsTooMuch({ commit: 3 }, group.status(2)) }),
    );
  }
  group.heal();
  await group.run(2 * ELECTION_TICKS, [1]);
  const [leader, follower] = [group.status(1), group.status(2)];
  check(
    follower.lastIndex === leader.lastIndex,
    follower.lastIndex === 5 ? 'backtracking' : 'pipelining',
    () =>
      `The follower receives all messages again, for ${2 * ELECTION_TICKS} ticks. Expected it to have the ` +
      `leader's log up to ${leader.lastIndex}, found that its log ends at ${follower.lastIndex}.`,
  );
  const haveCommitted = follower.commit === leader.commit && leader.commit === leader.lastIndex;
  check(
    haveCommitted,
    PROPERTY,
    () =>
      `The follower received the leader's log. Expected commit index ${leader.lastIndex} on both, found ` +
      `${follower.commit} on ` +
      `the follower and ${leader.commit} on the leader.`,
  );
}

/**
 * The leader's log is 1@1 2@1 3@1 4@2 5@2, and all of it is committed. Only entry 3 fits into its append, so nothing
 * replaces the follower's 4@1 and 5@1 yet.
 */
export async function keepsStaleEntriesUncommitted(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 2, storage: () => storageWith([1, 1, 1, 1, 1]) });
  const fields = { index: 2, logTerm: 1, entries: entriesOf([1], 3), commit: 5 };
  group.step(1, appendMessage({ from: 2, to: 1, term: 2 }, fields));
  const what = 'A follower has 4@1 and its leader 4@2. It received an append that ends at 3@1, with commit index 5';
  group.expect(1, { commit: 3 }, 'appends', what, () => ({ unsafe: commitsTooMuch({ commit: 3 }, group.status(1)) }));
}

/** A follower has acknowledged five entries, and committed two. It has just restarted, so it knows no leader. */
async function followsHeartbeat(context: ScenarioContext, commit: number): Promise<void> {
  const storage = (): MemoryRaftStorage => storageWith([1, 1, 1, 2, 2], { commit: 2 });
  const group = await ScriptedGroup.start(context, { size: 2, storage });
  group.tick(1);
  group.step(1, heartbeat({ from: 2, to: 1, term: 2 }, commit));
  const what = `A follower with commit index 2 received a heartbeat with commit index ${commit}`;
  group.expect(1, { leader: 2, commit: Math.max(2, commit) }, 'heartbeats', what);
  check(hasRestartedTimer(group), 'election timeout', () => `${what}. Expected it to restart its election timer.`);
}

/**
 * The number of messages between the leader and one follower per entry: an append with the entry, an append with the
 * new commit index, and a response to each.
 */
const MESSAGES_PER_ENTRY = 4;

const PROPOSALS = 50;

export const commitSpreads = gradedTest('lab2ab', 'commit-spreads', {
  title:
    `The leader's next message tells a follower the commit index. An entry needs at most ${MESSAGES_PER_ENTRY} ` +
    'messages per follower',
  points: 1,
  references: paper('section 5.3'),
  docsAnchor: 'commit',
  cases: () =>
    [3, 5].flatMap((size) => [
      testCase('The next heartbeat tells the followers the commit index', learnByHeartbeat, { each: [size] }),
      testCase('The next append tells the followers the commit index', learnByAppend, { each: [size] }),
      testCase('Entries and heartbeats need only a few messages per follower', messagesPerEntry, { each: [size] }),
    ]),
});

async function leading(context: ScenarioContext, size: number): Promise<ScriptedGroup> {
  const group = await ScriptedGroup.start(context, { size });
  await group.elect(1);
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  return group;
}

async function learnByHeartbeat(context: ScenarioContext, size: number): Promise<void> {
  const group = await leading(context, size);
  const index = await proposed(group, 'x');
  await group.run(HEARTBEAT_TICKS, [1]);
  expectLearned(group, index, 'the heartbeats after it');
}

async function learnByAppend(context: ScenarioContext, size: number): Promise<void> {
  const group = await leading(context, size);
  const index = await proposed(group, 'x');
  await proposed(group, 'y');
  expectLearned(group, index, 'the next entry');
}

/**
 * Proposes an entry and delivers all messages. Checks that all nodes receive the entry and the leader commits it,
 * without any tick.
 */
async function proposed(group: ScriptedGroup, text: string): Promise<number> {
  const { index } = group.propose(1, bytesOf(text));
  const before = group.status(1).commit;
  const commitsAlone = before >= group.status(1).lastIndex;
  check(
    before < index,
    PROPERTY,
    () =>
      `Expected the leader of a group of ${group.ids.length} not to commit entry ${index} before another node ` +
      `has it, found commit index ${before}.`,
    () => ({ unsafe: commitsAlone }),
  );
  await group.settle();
  const { commit } = group.status(1);
  const without = group.ids.filter((id) => group.status(id).lastIndex < index);
  check(
    without.length === 0,
    'pipelining',
    () =>
      `Entry ${index} was proposed and all messages were delivered, without a tick. ` +
      `Expected it on all nodes, found none on ${without.join(', ')}.`,
  );
  check(
    commit === index,
    PROPERTY,
    () => `All nodes acknowledged entry ${index}. Expected commit index ${index} of the leader, found ${commit}.`,
  );
  return index;
}

function expectLearned(group: ScriptedGroup, index: number, by: string): void {
  for (const id of group.ids) {
    const { commit } = group.status(id);
    check(
      commit >= index,
      PROPERTY,
      () => `Expected node ${id} to learn from ${by} that ${index} is committed, found commit index ${commit}.`,
    );
  }
}

async function messagesPerEntry(context: ScenarioContext, size: number): Promise<void> {
  const group = await leading(context, size);
  const before = group.sent.length;
  for (let i = 0; i < PROPOSALS; i++) await proposed(group, `${i}`);
  const followers = size - 1;
  const sent = group.sent.length - before;
  const max = MESSAGES_PER_ENTRY * followers * PROPOSALS;
  check(
    sent <= max,
    'messages',
    () => `Expected at most ${max} messages for ${PROPOSALS} entries in a group of ${size}, found ${sent}.`,
  );
  const idle = group.sent.length;
  const intervals = 20;
  await group.run(intervals * HEARTBEAT_TICKS, [1]);
  const idleSent = group.sent.length - idle;
  const idleMax = MESSAGES_PER_ENTRY * followers * intervals;
  check(
    idleSent <= idleMax,
    'messages',
    () =>
      `Expected at most ${idleMax} messages in ${intervals} heartbeat intervals of an idle group of ${size}, ` +
      `found ${idleSent}.`,
  );
}
