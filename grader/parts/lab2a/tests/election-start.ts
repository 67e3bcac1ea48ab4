import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { TIMEOUTS } from '#grader/parts/scenarios/raft/election-settings';
import { raftSettings } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { check } from '#harness/scenario/check';
import { alwaysUnsafe } from '#harness/verdict/cause';
import type { MemoryRaftStorage } from '#kit/raft/storage';
import type { RaftStatus } from '#kit/raft/state';
import { MessageType } from '#kit/wire/raft';
import { storageWith, voteRequest } from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { ScriptedMember } from '#grader/parts/scenarios/raft/scripted-member';

const PROPERTY = 'elections';

export const startsAsFollower = gradedTest('lab2aa', 'starts-as-follower', {
  title:
    'A new node is a follower in term 0. It needs votes from other nodes to become leader, unless it is ' +
    'the only member',
  points: 1,
  settings: TIMEOUTS,
  references: paper('section 5.2'),
  docsAnchor: 'terms',
  cases: () => [
    testCase('A new node is a follower in term 0 until its election timeout', newNodes),
    testCase('A node starts as a follower with the term, vote and log of its storage', startsFromStorage),
    testCase('The only member of a group elects itself, and stays leader', onlyMemberLeads),
    testCase('A node of a group of two does not lead without the vote of the other', neverLeadsWithoutVotes),
    testCase('A node votes even if its list of members lacks itself', nonMemberVotes),
  ],
});

async function newNodes(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 3, replicates: false });
  for (const id of group.ids) {
    expectStatus(
      group.status(id),
      { role: 'follower', term: 0, vote: 0, leader: 0, commit: 0, lastIndex: 0 },
      'a new node',
    );
    for (let tick = 1; tick < group.electionTicks; tick++) group.tick(id);
    expectStatus(group.status(id), { role: 'follower', term: 0 }, `a new node after ${group.electionTicks - 1} ticks`);
  }
}

async function startsFromStorage(context: ScenarioContext): Promise<void> {
  const storage = (): MemoryRaftStorage => storageWith([2, 2, 5], { term: 7, vote: 2 });
  const group = await ScriptedGroup.start(context, { size: 3, replicates: false, storage });
  const expected = { role: 'follower', term: 7, vote: 2, leader: 0, lastIndex: 3 } as const;
  expectStatus(group.status(1), expected, 'a node whose storage has term 7 and a vote for node 2');
}

async function onlyMemberLeads(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 1, replicates: false });
  await group.run(2 * group.electionTicks);
  check(
    group.status(1).term > 0,
    'election timeout',
    () =>
      `Expected the only member of a group to start an election within ${2 * group.electionTicks} ticks, found none.`,
  );
  expectStatus(
    group.status(1),
    { role: 'leader', leader: 1 },
    `the only member of a group after ${2 * group.electionTicks} ticks`,
  );
  const other = await ScriptedGroup.start(context, { size: 1, replicates: false });
  await other.elect(1);
  const { term } = other.status(1);
  await other.run(5 * group.electionTicks);
  expectStatus(
    other.status(1),
    { role: 'leader', term },
    `the only member of a group ${5 * group.electionTicks} ticks after it was elected`,
  );
}

async function neverLeadsWithoutVotes(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 2, replicates: false });
  group.isolate(1);
  for (let tick = 0; tick < 10 * group.electionTicks; tick++) {
    await group.run(1, [1]);
    const { role } = group.status(1);
    check(
      role !== 'leader',
      PROPERTY,
      () =>
        `Expected node 1 of a group of 2 not to lead without a response of node 2, found a leader at tick ${tick + 1}.`,
      alwaysUnsafe,
    );
  }
}

/** The list can be out of date: the group may have added the node, and need its vote to elect a leader. */
async function nonMemberVotes(context: ScenarioContext): Promise<void> {
  const config = {
    id: 1,
    members: [2, 3],
    ...raftSettings(context),
    replicates: false,
  };
  const group = new ScriptedGroup(context, [await ScriptedMember.start(context, config)]);
  const responses = group.responsesTo(1, voteRequest({ from: 2, to: 1, term: 1 }));
  const isGranted = responses.some(
    ({ msgType, to, reject }) => msgType === MessageType.MsgRequestVoteResponse && to === 2 && !reject,
  );
  check(
    isGranted && group.status(1).vote === 2,
    PROPERTY,
    () =>
      'The list of members of node 1 lacks itself, but may be out of date. A candidate requested its vote. ' +
      'Expected a granted vote, ' +
      `found ${isGranted ? 'none in its status' : 'none'}.`,
  );
}

function expectStatus(status: RaftStatus, expected: Partial<RaftStatus>, who: string): void {
  for (const [name, value] of Object.entries(expected)) {
    const actual = status[name as keyof RaftStatus];
    check(actual === value, PROPERTY, () => `${who}: expected ${name} ${String(value)}, found ${String(actual)}.`);
  }
}
