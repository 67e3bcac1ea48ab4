import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CLUSTER_INPUTS, ID_OFFSET } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { MessageType } from '#kit/wire/raft';
import { addNode } from '#grader/parts/scenarios/raft/changes';
import { MemberGroup } from '#grader/parts/scenarios/raft/member-group';

import { catchUp, sentTo } from './expectations';
import { addsLargeIds } from './large-ids';
import { GROUP_SETTINGS } from './settings';

const PROPERTY = 'membership';

export const adding = gradedTest('lab3a', 'add-member', {
  title:
    'A new member counts for majorities only after the change is applied. It starts as active, with no ' +
    'acknowledged entries',
  points: 2,
  settings: [...GROUP_SETTINGS, ID_OFFSET, CLUSTER_INPUTS],
  references: paper('section 6'),
  docsAnchor: 'applying-a-change',
  cases: () => [
    testCase('A new member counts for commits as soon as the change is applied', commitNeedsMore),
    testCase('A new member counts for the majority of an election', electionNeedsMore),
    testCase('Every node adds the new member, and lists the members in ascending order', everyNode),
    testCase('A new member counts as active at its first quorum check, but not at later ones', startsActive),
    testCase("Adding a member a second time does not reset the leader's progress for it", sameChangeTwice),
    testCase('The leader sends at most one append to a new member until the member responds', isProbed),
    testCase('A quorum check does not count a node whose addition is not applied', notBeforeApplied),
    testCase('A node with a very large id is added like any other', addsLargeIds, { onlyWith: ID_OFFSET }),
    testCase('A member that returns starts with match 0', memberReturns, { onlyWith: CLUSTER_INPUTS }),
    testCase('A member can return after a snapshot removed it', sameChangeAfterSnapshot, { onlyWith: CLUSTER_INPUTS }),
  ],
});

/**
 * Adding a member raises the quorum. Two of three nodes can commit the change and the entries that are proposed before
 * it is applied. After that, two of four nodes cannot commit.
 *
 * The change and the next entry must travel in one append, so this test keeps the default of `maxAppendBytes`.
 * Otherwise the leader applies the change first, and the entry rightly needs three nodes.
 */
async function commitNeedsMore(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3], newPeers: [4] });
  const before = group.status(1).commit;
  group.connectOnly(1);
  const change = group.addMember(1, 4);
  const more = group.propose(1, bytesOf('before'));
  await group.settle();
  group.expectMembers(
    1,
    [1, 2, 3],
    PROPERTY,
    'The leader has appended a change that adds node 4, and no other node has it',
  );
  group.expectCommit(
    1,
    before,
    PROPERTY,
    'The leader has appended a change that adds node 4, and no other node has it',
  );
  group.connectOnly(1, 2);
  await group.run(2 * group.heartbeatTicks, [1]);
  const when = `Nodes 1 and 2 of the members 1, 2 and 3 have the change ${change.index}, which adds node 4`;
  group.expectCommit(1, more.index, PROPERTY, `${when}, and entry ${more.index}`);
  group.expectMembers(1, [1, 2, 3, 4], PROPERTY, when);
  const { index } = group.propose(1, bytesOf('after'));
  await group.run(2 * group.heartbeatTicks, [1]);
  group.expectCommit(1, more.index, PROPERTY, `Node 4 was added. Nodes 1 and 2 of 4 members have entry ${index}`);
  group.connectOnly(1, 2, 3);
  await group.run(2 * group.heartbeatTicks, [1]);
  group.expectCommit(1, index, PROPERTY, `Node 4 was added. Nodes 1, 2 and 3 of 4 members have entry ${index}`);
}

async function electionNeedsMore(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3], newPeers: [4] });
  group.addMember(1, 4);
  await catchUp(group, 1);
  group.connectOnly(2, 3);
  group.campaign(2);
  await group.settle();
  const { role } = group.status(2);
  const leadsWithoutMajority = (): boolean => group.status(2).members.includes(4);
  check(
    role !== 'leader',
    PROPERTY,
    () =>
      'Node 4 was added. Nodes 2 and 3 of 4 members vote for node 2. ' +
      `Expected no leader, found that node 2 is a ${role}.`,
    () => ({ unsafe: leadsWithoutMajority() }),
  );
  group.connectOnly(2, 3, 4);
  await group.elect(2);
}

async function everyNode(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [2, 3, 5], newPeers: [1, 4] });
  for (const [added, members] of [
    [4, [2, 3, 4, 5]],
    [1, [1, 2, 3, 4, 5]],
  ] as const) {
    group.addMember(2, added);
    await catchUp(group, 2);
    for (const id of members)
      group.expectMembers(id, members, PROPERTY, `Node ${added} was added, and all messages were delivered`);
  }
  const { commit } = group.status(2);
  for (const id of [2, 3]) {
    group.apply(id, addNode(10));
    group.expectMembers(id, [1, 2, 3, 4, 5, 10], PROPERTY, 'Node 10 was added');
  }
  for (const id of [1, 4])
    group.expectCommit(id, commit, PROPERTY, `Node ${id} was added, and the leader sent heartbeats`);
}

/** A new member starts as active, because the next quorum check may come before it can respond. */
async function startsActive(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.found(context, { founders: [1], newPeers: [2], checkQuorum: true });
  await group.elect(1);
  group.tick(1, group.electionTicks - 1);
  group.addMember(1, 2);
  group.isolate(2);
  group.tick(1);
  group.expectLeader(1, PROPERTY, 'Node 2 was added one tick before the quorum check of the leader, node 1');
  await group.run(2 * group.electionTicks, [1]);
  const { role } = group.status(1);
  check(
    role !== 'leader',
    PROPERTY,
    () =>
      'Node 2 was added to the group of node 1 and never responded. ' +
      `Expected that node 1 steps down at a quorum check, found a ${role}.`,
  );
}

/** The leader does not know where the new member's log ends, so it must probe instead of sending each proposal. */
async function isProbed(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3], newPeers: [4] });
  group.isolate(4);
  group.addMember(1, 4);
  await group.settle();
  const before = group.sent.length;
  for (let i = 0; i < 8; i++) group.propose(1, bytesOf(`${i}`));
  await group.settle();
  const found = sentTo(group, 4, MessageType.MsgAppend, before).length;
  check(
    found <= 1,
    PROPERTY,
    () =>
      'Node 4 was added and has not responded yet; then there were 8 proposals. ' +
      `Expected at most one append to it, found ${found}.`,
  );
}

/**
 * Just after a quorum check, an isolated leader proposes to add node 4. The change is not applied, so the next check
 * must not count node 4.
 */
async function notBeforeApplied(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3], newPeers: [4], checkQuorum: true });
  group.connectOnly(1);
  await group.run(group.electionTicks, [1]);
  group.addMember(1, 4);
  await group.run(group.electionTicks, [1]);
  const { role } = group.status(1);
  check(
    role !== 'leader',
    PROPERTY,
    () =>
      'A leader of three members hears from nobody. It has proposed to add node 4, and the change is not ' +
      `committed. Expected that it steps down at its quorum check, found a ${role}.`,
  );
}

async function sameChangeTwice(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2], newPeers: [3] });
  group.addMember(1, 3);
  await catchUp(group, 1);
  const match = group.minMatch(1);
  for (const id of [1, 2, 3]) group.apply(id, addNode(3));
  for (const id of [1, 2, 3]) group.expectMembers(id, [1, 2, 3], PROPERTY, 'The addition of node 3 was applied twice');
  const found = group.minMatch(1);
  check(
    found === match,
    PROPERTY,
    () =>
      'The addition of node 3 was applied a second time. ' +
      `Expected that all members match to ${match} as before, found ${found}.`,
  );
}

/** The leader knows nothing about the log of a member that returns, whatever the member has acknowledged before. */
async function memberReturns(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  group.removeMember(1, 3);
  await catchUp(group, 1);
  group.isolate(3);
  group.addMember(1, 3);
  await group.settle();
  const match = group.driver(1).node.inspect().progress.get(3)?.match;
  check(
    match === 0,
    PROPERTY,
    () => `Node 3 was removed and added again, and has not responded since. Expected match 0 for it, found ${match}.`,
    () => ({ actors: ['node 1'] }),
  );
}

/** Node 2 learns of a removal only from a snapshot, so it applies the same addition twice in a row. */
async function sameChangeAfterSnapshot(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3], newPeers: [4] });
  group.addMember(1, 4);
  await catchUp(group, 1);
  group.isolate(2);
  group.removeMember(1, 4);
  await catchUp(group, 1);
  group.compact(1);
  group.heal();
  await catchUp(group, 1);
  group.addMember(1, 4);
  await catchUp(group, 1);
  group.expectMembers(2, [1, 2, 3, 4], PROPERTY, 'Node 4 was added, removed by a snapshot, and added again');
}
