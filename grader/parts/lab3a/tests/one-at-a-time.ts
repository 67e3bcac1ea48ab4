import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { thesis } from '#grader/parts/scenarios/references';
import { checkEqual, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import { makeEntry } from '#kit/raft/message';
import { ConfChange, EntryType, MessageType } from '#kit/wire/raft';
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { MemberGroup } from '#grader/parts/scenarios/raft/member-group';

import { catchUp, expectChangeAccepted, expectChangeRefused, expectProposalAccepted } from './expectations';
import { inheritsChangeInHugeLog } from './huge-logs';
import { blocksForLong } from './long-failures';
import { MemberNode } from './member-node';
import { SEARCHES, type Search, afterReplacedEntries } from './replaced-entries';
import { GROUP_SETTINGS } from './settings';

const PROPERTY = 'one change at a time';

export const oneAtATime = gradedTest('lab3a', 'one-change-at-a-time', {
  title:
    'Every leader, even a new leader, refuses a change until the previous change is applied. Ordinary proposals are ' +
    'still accepted',
  points: 3,
  settings: [...GROUP_SETTINGS, CLUSTER_INPUTS],
  references: thesis('section 4.1'),
  docsAnchor: 'one-change-at-a-time',
  cases: () => [
    testCase('An uncommitted change blocks the next change, but no ordinary proposal', notCommitted),
    testCase('A change that is committed but not applied still blocks the next change', committedNotApplied),
    testCase("An unapplied change in a new leader's log blocks the next change", newLeader),
    testCase('A new leader accepts a change once it has applied its whole log', newLeaderAppliesFirst),
    testCase('A new leader refuses changes until it has applied all entries of earlier terms', partlyApplied),
    testCase('A change that another leader has overwritten blocks nothing', overwritten),
    testCase("A change in a new leader's huge log blocks the next", inheritsChangeInHugeLog, { onlyWith: PADDING }),
    testCase('A change that has replaced another entry blocks the next change', inheritsReplacement, {
      each: SEARCHES,
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('A change blocks the next one until it is applied, however long that takes', blocksForLong, {
      onlyWith: PADDING,
    }),
  ],
});

async function notCommitted(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3], newPeers: [4, 5] });
  group.connectOnly(1);
  group.addMember(1, 4);
  await group.settle();
  const when = 'The addition of node 4 is not committed';
  for (const change of [addNode(5), addNode(4), removeNode(3), removeNode(1)])
    await expectChangeRefused(group, { id: 1, change }, PROPERTY, when);
  expectProposalAccepted(group, 1, PROPERTY, when);
  group.heal();
  await catchUp(group, 1);
  group.expectMembers(1, [1, 2, 3, 4], PROPERTY, 'The addition of node 4 was applied');
  expectChangeAccepted(group, 1, addNode(5), PROPERTY, 'The addition of node 4 was applied');
}

async function committedNotApplied(context: ScenarioContext): Promise<void> {
  const node = await MemberNode.lead(context, [1, 2, 3]);
  const propose = (id: number): { index: number } => node.node.proposeConfChange(addNode(id), encoded(id));
  const { index } = propose(4);
  node.acknowledge(2, index);
  node.expectStatus({ commit: index, members: [1, 2, 3] }, 'Node 2 has the change that adds node 4');
  const ready = node.ready();
  await checkRefused(
    'ConfChangeRefused',
    PROPERTY,
    'The addition of node 4 is committed and not applied: a proposal to add node 5',
    () => propose(5),
  );
  node.finish(ready);
  node.settled();
  const { lastIndex } = node.status;
  const second = propose(5).index;
  checkEqual(second, lastIndex + 1, PROPERTY, 'Expected that a second change becomes entry');
}

function encoded(id: number): Uint8Array {
  return ConfChange.encode(addNode(id)).finish();
}

/** The new leader has the change in its log, and does not know whether it is committed. */
async function newLeader(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3], newPeers: [4, 5] });
  group.isDropped = ({ msgType }) => msgType === MessageType.MsgAppendResponse;
  group.addMember(1, 4);
  await group.settle();
  group.isDropped = ({ msgType }) => msgType === MessageType.MsgAppend || msgType === MessageType.MsgAppendResponse;
  await group.elect(2);
  const when = 'The log of the new leader, node 2, has an addition of node 4 that is not applied';
  group.expectMembers(2, [1, 2, 3], PROPERTY, when);
  for (const change of [addNode(5), addNode(4), removeNode(3)])
    await expectChangeRefused(group, { id: 2, change }, PROPERTY, when);
  expectProposalAccepted(group, 2, PROPERTY, when);
  group.heal();
  await catchUp(group, 2);
  group.expectMembers(2, [1, 2, 3, 4], PROPERTY, 'The new leader has applied the addition of node 4');
  expectChangeAccepted(group, 2, addNode(5), PROPERTY, 'The new leader has applied the addition of node 4');
}

async function newLeaderAppliesFirst(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3], newPeers: [4] });
  await group.elect(3);
  await catchUp(group, 3);
  expectChangeAccepted(group, 3, addNode(4), PROPERTY, 'The new leader has applied its whole log');
}

/** A new leader's log has a change, and another entry after it. Applying only the change must not end the wait. */
async function partlyApplied(context: ScenarioContext): Promise<void> {
  const node = await MemberNode.found(context, [1, 2, 3]);
  const { lastIndex, term } = node.status;
  const entries = [
    makeEntry(term + 1, lastIndex + 1),
    makeEntry(term + 1, lastIndex + 2, encoded(4), EntryType.EntryConfChange),
    makeEntry(term + 1, lastIndex + 3, bytesOf('x')),
  ];
  node.receive(term + 1, entries, lastIndex + 1);
  node.settle();
  node.win();
  node.acknowledge(2, node.status.lastIndex);
  node.ready();
  node.node.applyConfChange(addNode(4));
  const when =
    'A new leader has applied the addition of node 4, but not the old entry after it: a proposal to remove node 3';
  await checkRefused('ConfChangeRefused', PROPERTY, when, () =>
    node.node.proposeConfChange(removeNode(3), EMPTY_BYTES),
  );
}

async function inheritsReplacement(context: ScenarioContext, search: Search): Promise<void> {
  const { node, index } = await afterReplacedEntries(context, search);
  node.win();
  const what = `A change has replaced entry ${index}, and the new leader has not applied it: a proposal to add node 7`;
  await checkRefused('ConfChangeRefused', PROPERTY, what, () => node.node.proposeConfChange(addNode(7), encoded(7)));
}

async function overwritten(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3], newPeers: [4] });
  group.connectOnly(1);
  for (let i = 0; i < 5; i++) expectProposalAccepted(group, 1, PROPERTY, 'Node 1 is partitioned');
  group.addMember(1, 4);
  await group.settle();
  group.connectOnly(2, 3);
  await group.elect(2);
  group.heal();
  await catchUp(group, 2);
  await group.elect(1);
  await catchUp(group, 1);
  group.expectMembers(1, [1, 2, 3], PROPERTY, 'The addition of node 4 was replaced by entries of another leader');
  expectChangeAccepted(
    group,
    1,
    addNode(4),
    PROPERTY,
    'The first addition of node 4 was replaced by entries of another leader',
  );
}
