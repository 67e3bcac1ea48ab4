import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CONGRUENT_NUMBERS } from '#grader/parts/scenarios/raft/extremes';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import { aboutStatus } from '#harness/scenario/raft/describe-status';
import type { ScenarioContext } from '#harness/scenario/context';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import { bytesOf } from '#kit/bytes';
import { MemoryRaftStorage } from '#kit/raft/storage';
import { appendRejection, appendResponse } from '#grader/parts/scenarios/raft/fake-messages';
import { ELECTION_TICKS, ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';

import { commitsWithCongruentMembers } from './congruent-numbers';
import { storageAfter } from './log-settings';
import { replicatesNearDuplicates } from './range-ends';

const PROPERTY = 'quorum';
const SIZES = [1, 2, 3, 4, 5, 6];

export const commitQuorum = gradedTest('lab2ab', 'commit-quorum', {
  title:
    'An entry is committed when more than half of the current members have it. Nodes that are not members do not count',
  points: 1,
  settings: [CONGRUENT_NUMBERS, CLUSTER_INPUTS],
  references: paper('sections 5.3 and 6'),
  docsAnchor: 'commit',
  cases: () => [
    testCase('An entry is committed only when more than half of the members have it', moreThanHalf, { each: SIZES }),
    testCase('The members in the storage make the majority, not those in the configuration', currentMembers),
    testCase('A response of a non-member, such as a removed node, does not count', onlyMembers),
    testCase('A leader counts each member once, even if their ids are equal modulo 2^32', commitsWithCongruentMembers, {
      onlyWith: CONGRUENT_NUMBERS,
    }),
    testCase('Replication works with the largest numbers and nearly equal commands', replicatesNearDuplicates, {
      onlyWith: CONGRUENT_NUMBERS,
    }),
    testCase('A leader with a compacted log commits nothing before its followers answer', afterCompaction),
  ],
});

/** The leader reaches one member too few, and then just enough. Half is too few: two halves need not overlap. */
async function moreThanHalf(context: ScenarioContext, size: number): Promise<void> {
  const group = await ScriptedGroup.start(context, { size });
  await group.elect(1);
  await group.run(ELECTION_TICKS, [1]);
  const others = Math.floor(size / 2);
  if (others > 0) {
    group.connectOnly(...group.ids.slice(0, others));
    const index = await proposed(group);
    expectCommit(group, index - 1, `${others} of ${size} members have entry ${index}`);
  }
  group.connectOnly(...group.ids.slice(0, others + 1));
  const last = await proposed(group);
  expectCommit(group, last, `${others + 1} of ${size} members have entry ${last}`);
}

async function proposed(group: ScriptedGroup): Promise<number> {
  const { index } = group.propose(1, bytesOf('x'));
  await group.run(2 * ELECTION_TICKS, [1]);
  return index;
}

function expectCommit(group: ScriptedGroup, commit: number, why: string): void {
  const actual = group.status(1).commit;
  check(
    actual === commit,
    PROPERTY,
    () => `${why}. Expected commit index ${commit} of the leader, found ${actual}.`,
    () => ({ ...aboutStatus({ commit }, group.status(1)), unsafe: group.commitsWithoutMajority(1, { commit }) }),
  );
}

/** The configuration names five initial members, but the storage has the result of later membership changes. */
async function currentMembers(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 5, storage: () => withMembers([1, 2, 3]) });
  const { members } = group.status(1);
  check(
    equalValues(members, [1, 2, 3]),
    PROPERTY,
    () => `Expected the members 1,2,3 of the storage, found ${members.join() || 'none'}.`,
  );
  group.connectOnly(1, 2);
  await group.elect(1);
  const index = await proposed(group);
  expectCommit(group, index, `2 of the current members 1, 2 and 3 have entry ${index}`);
  const toOthers = group.sent.filter(({ to }) => to > 3).length;
  check(
    toOthers === 0,
    PROPERTY,
    () => `Expected no messages to nodes other than the members 1, 2 and 3, found ${toOthers}.`,
  );
  const alone = await ScriptedGroup.start(context, { size: 5, storage: () => withMembers([1]) });
  await alone.elect(1);
  expectCommit(alone, await proposed(alone), 'The only current member has it');
}

function withMembers(members: readonly number[]): MemoryRaftStorage {
  const storage = new MemoryRaftStorage();
  storage.setMembers(members);
  return storage;
}

async function onlyMembers(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 5, storage: () => withMembers([1, 2, 3, 4]) });
  await group.elect(1);
  await group.run(ELECTION_TICKS, [1]);
  group.connectOnly(1, 2);
  const index = await proposed(group);
  const { term } = group.status(1);
  for (const from of [5, 98, 99]) group.step(1, appendResponse({ from, to: 1, term }, index));
  if (context.setting(CLUSTER_INPUTS)) group.step(1, appendRejection({ from: 5, to: 1, term }, 0));
  group.step(1, appendResponse({ from: 2, to: 1, term }, index));
  expectCommit(
    group,
    index - 1,
    `2 of the members 1 to 4 have entry ${index}, and nodes that are no members acknowledge it`,
  );
  group.step(1, appendResponse({ from: 4, to: 1, term }, index));
  expectCommit(group, index, `3 of the members 1 to 4 have entry ${index}`);
}

/** A new leader knows no match index yet. So the index that a majority has is 0, which its log no longer contains. */
async function afterCompaction(context: ScenarioContext): Promise<void> {
  const storage = storageAfter({ index: 5, term: 1 });
  const node = await ScriptedNode.start(context, { storage, property: 'commit', config: { sendsSnapshots: false } });
  node.win();
  node.expectStatus({ commit: 5 }, 'Node 1 has compacted its log up to entry 5, and no follower has answered yet');
  node.acknowledge(2, 6);
  node.expectStatus({ commit: 6 }, 'Node 2 has acknowledged entry 6, the first one after the compacted log');
}
