import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { appendRejection } from '#grader/parts/scenarios/raft/fake-messages';
import { CLUSTER_INPUTS, ID_OFFSET } from '#grader/parts/scenarios/settings';
import { thesis } from '#grader/parts/scenarios/references';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import { makeMessage } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';
import { MemberGroup } from '#grader/parts/scenarios/raft/member-group';

import { SITUATIONS, type Situation, busyLeader, describeSituation } from './busy-leader';
import { catchUp, sentTo } from './expectations';
import { transfersHugeLog } from './huge-logs';
import { transfersToLargeId } from './large-ids';
import { transfersEveryTime } from './long-failures';
import { GROUP_SETTINGS } from './settings';

const PROPERTY = 'leader transfer';

export const transferring = gradedTest('lab3a', 'transfer-leader', {
  title: 'In a transfer, the target first gets all missing entries, and then becomes the leader at once',
  points: 2,
  settings: [...GROUP_SETTINGS, ID_OFFSET, CLUSTER_INPUTS],
  references: thesis('section 3.10'),
  docsAnchor: 'transferring-the-leadership',
  cases: () => [
    testCase('A target that has the whole log becomes the leader at once', upToDate, { each: [2, 3, 5] }),
    testCase('A target that lacks entries first gets them, and then becomes the leader', lagging),
    testCase('The response of another follower does not cause a MsgTimeoutNow', otherFollowersResponse),
    testCase('A rejection from the target does not cause a MsgTimeoutNow', refusalOfTarget),
    testCase('A target that needs a snapshot first gets it, and then becomes the leader', needsSnapshot),
    testCase('A new member that has not received any message can be the target', newMember),
    testCase('The leader executes a MsgTransferLeader, and a follower ignores it', askedByTarget),
    testCase('A member with a very large id can be the target', transfersToLargeId, { onlyWith: ID_OFFSET }),
    testCase('A target that lacks a huge log must get all of it first', transfersHugeLog, { onlyWith: PADDING }),
    testCase('A transfer works when all entries are compacted', afterCompaction, { onlyWith: CLUSTER_INPUTS }),
    testCase("A busy leader waits for the target's log, and for nothing else", whileBusy, {
      each: SITUATIONS,
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('A transfer after many failed ones is like the first', transfersEveryTime, { onlyWith: PADDING }),
  ],
});

async function upToDate(context: ScenarioContext, size: number, { isCompacted = false } = {}): Promise<void> {
  const group = await MemberGroup.led(context, {
    founders: Array.from({ length: size }, (_, i) => i + 1),
    checkQuorum: true,
  });
  const { term } = group.status(1);
  if (isCompacted) for (const id of group.ids) group.compact(id);
  group.transfer(1, size);
  const toTarget = group.inFlight
    .filter(({ message }) => message.msgType === MessageType.MsgTimeoutNow)
    .map(({ message }) => message.to);
  check(
    equalValues(toTarget, [size]),
    PROPERTY,
    () =>
      `Node ${size} has the whole log. Expected a MsgTimeoutNow to it at once, found ${toTarget.length}, to ` +
      `nodes: ${toTarget.join(', ') || 'none'}.`,
  );
  await group.settle();
  group.expectLeader(
    size,
    PROPERTY,
    `Node 1 transferred its leadership to node ${size}, and all messages were delivered without a tick`,
    term + 1,
  );
  const { role } = group.status(1);
  check(
    role === 'follower',
    PROPERTY,
    () => `Node 1 transferred its leadership to node ${size}. Expected a follower, found a ${role}.`,
  );
}

async function afterCompaction(context: ScenarioContext): Promise<void> {
  await upToDate(context, 3, { isCompacted: true });
}

/** Node 3 lacks entries. The transfer itself must trigger the append that catches it up, because no tick follows. */
async function lagging(context: ScenarioContext): Promise<void> {
  for (const heartbeats of [0, 3]) {
    const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
    group.isolate(3);
    for (let i = 0; i < 5; i++) group.propose(1, bytesOf(`${i}`));
    await group.run(heartbeats * group.heartbeatTicks, [1]);
    await group.settle();
    group.heal();
    await transferToLagging(group, 'Node 3 lacks five entries');
  }
}

/** Node 1 transfers its leadership to node 3, which must get the whole log first. */
async function transferToLagging(group: MemberGroup, why: string): Promise<void> {
  const { term, lastIndex } = group.status(1);
  const sent = group.sent.length;
  group.transfer(1, 3);
  for (let step = 0; group.inFlight.length > 0 && step < 100; step++) {
    const early = sentTo(group, 3, MessageType.MsgTimeoutNow, sent).length;
    const end = group.status(3).lastIndex;
    check(
      early === 0 || end >= lastIndex,
      PROPERTY,
      () =>
        `${why}. Expected no MsgTimeoutNow before it has entry ${lastIndex}, found one when its log ended at ${end}.`,
    );
    group.deliver();
  }
  await group.settle();
  group.expectLeader(
    3,
    PROPERTY,
    `${why}. Node 1 transferred its leadership to it, and all messages were delivered without a tick`,
    term + 1,
  );
}

/** Node 2 responds while node 3, the target, is partitioned. */
async function otherFollowersResponse(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  group.isDropped = ({ to }) => to === 3;
  group.propose(1, bytesOf('x'));
  const sent = group.sent.length;
  group.transfer(1, 3);
  await group.settle();
  await group.run(group.heartbeatTicks, [1]);
  const found = group.sent.slice(sent).filter(({ msgType }) => msgType === MessageType.MsgTimeoutNow);
  check(
    found.length === 0,
    PROPERTY,
    () =>
      'Node 3 is the target and lacks an entry; node 2 has all. ' +
      `Expected no MsgTimeoutNow, found ${found.length}, the first to node ${found[0]!.to}.`,
  );
}

/**
 * The index in a rejection is only a hint, not a match: the target may have as many entries as the leader, but
 * different ones.
 */
async function refusalOfTarget(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  group.isDropped = ({ to }) => to === 3;
  group.propose(1, bytesOf('x'));
  await group.settle();
  group.transfer(1, 3);
  const sent = group.sent.length;
  const { term, lastIndex } = group.status(1);
  group.step(1, appendRejection({ from: 3, to: 1, term }, lastIndex));
  await group.settle();
  const found = sentTo(group, 3, MessageType.MsgTimeoutNow, sent).length;
  check(
    found === 0,
    PROPERTY,
    () =>
      `Node 3, the target, refuses an append and names entry ${lastIndex}, the last index of the leader, as the ` +
      `one to try. Expected no MsgTimeoutNow to it, found ${found}.`,
  );
}

async function needsSnapshot(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  group.isolate(3);
  for (let i = 0; i < 5; i++) group.propose(1, bytesOf(`${i}`));
  await group.run(2 * group.heartbeatTicks, [1]);
  group.compact(1);
  group.propose(1, bytesOf('after the snapshot'));
  await group.settle();
  group.heal();
  await transferToLagging(group, 'Node 3 lacks entries that the leader has discarded');
}

async function newMember(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2], newPeers: [3] });
  group.isolate(3);
  group.addMember(1, 3);
  await group.run(2 * group.heartbeatTicks, [1]);
  group.heal();
  await transferToLagging(group, 'Node 3 is a new member without a log');
  await catchUp(group, 3);
  group.expectMembers(3, [1, 2, 3], 'new members', 'Node 3, a new member, leads');
}

async function askedByTarget(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  const { term } = group.status(1);
  const request = (to: number): void =>
    group.step(to, makeMessage(MessageType.MsgTransferLeader, to, { from: 3, term }));
  request(2);
  await group.settle();
  group.expectLeader(1, PROPERTY, 'Node 3 asked node 2, a follower, for the leadership', term);
  request(1);
  await group.settle();
  group.expectLeader(3, PROPERTY, 'Node 3 asked node 1, the leader, for the leadership', term + 1);
}

/** The first target is down. The second has the whole log at once, or as soon as it acknowledges the last entries. */
async function whileBusy(context: ScenarioContext, situation: Situation): Promise<void> {
  const node = await busyLeader(context, situation);
  const when = describeSituation(node, situation);
  for (const target of [5, 2]) node.node.transferLeader(target);
  if (situation.uncommitted > 0) node.acknowledge(2, node.status.lastIndex);
  const prompts = node.settled().filter(({ msgType }) => msgType === MessageType.MsgTimeoutNow);
  const found = [...new Set(prompts.map(({ to }) => to))];
  check(
    equalValues(found, [2]),
    PROPERTY,
    () =>
      `${when}. It was asked for a transfer to node 5, and then to node 2, which has acknowledged the whole log. ` +
      `Expected a MsgTimeoutNow only to node 2, found one to: ${found.join(', ') || 'no node'}.`,
  );
}
