import { ALL_FIELDS, CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { thesis } from '#grader/parts/scenarios/references';
import { check, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { MessageType } from '#kit/wire/raft';
import { addNode } from '#grader/parts/scenarios/raft/changes';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { MemberGroup } from '#grader/parts/scenarios/raft/member-group';
import { quantity } from '#kit/quantity';

import { SITUATIONS, type Situation, busyLeader, describeSituation } from './busy-leader';
import {
  awaitEndWithinTwoTimeouts,
  expectAccepted,
  expectChangeAccepted,
  expectChangeRefused,
  expectProposalAccepted,
  expectProposalRefused,
  hasEndedTransfer,
  sentTo,
} from './expectations';
import { GROUP_SETTINGS } from './settings';
import { endsTransferWithExtremeTimeouts } from './extremes';

const PROPERTY = 'end of a transfer';

/** The leader's situation when a transfer begins. The time limit must not depend on it. */
interface Start {
  readonly checkQuorum: boolean;
  readonly ticksAsLeader: number;
}

const STARTS = [false, true].flatMap((checkQuorum) => [0, 7].map((ticksAsLeader) => ({ checkQuorum, ticksAsLeader })));

export const transferPauses = gradedTest('lab3a', 'transfer-pauses-proposals', {
  title: 'A leader refuses proposals during a transfer, and accepts proposals again if the transfer fails',
  points: 2,
  settings: [...GROUP_SETTINGS, { ...ALL_FIELDS, values: [true, false] }, CLUSTER_INPUTS],
  references: thesis('section 3.10'),
  docsAnchor: 'the-end-of-a-transfer',
  cases: () => [
    testCase('Proposals are refused during a transfer, and accepted after its timeout', timeLimit, { each: STARTS }),
    testCase('A transfer does not delay the quorum check, and ends when the leader steps down', quorumCheckContinues),
    testCase('A transfer ends when its target is removed', targetRemoved),
    testCase('A transfer continues when another member is removed', otherRemoved),
    testCase('A re-elected leader has no transfer, and its next one gets the full time', nextTerm),
    testCase('A change that was refused during a transfer does not block later changes', changeAfterTransfer),
    testCase('The time limit follows electionTicks', endsTransferWithExtremeTimeouts, { onlyWith: ALL_FIELDS }),
    testCase('The time limit is the same if the leader is busy and the target is down', whileBusy, {
      each: SITUATIONS,
      onlyWith: CLUSTER_INPUTS,
    }),
  ],
});

/** @param asksItself whether the leader is also asked for a transfer to itself */
async function timeLimit(context: ScenarioContext, start: Start, asksItself = true): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3], checkQuorum: start.checkQuorum });
  await group.run(start.ticksAsLeader, [1]);
  group.isolate(3);
  group.propose(1, bytesOf('x'));
  await group.settle();
  group.transfer(1, 3);
  for (let tick = 0; tick < group.electionTicks; tick++) {
    const when = `A transfer to node 3, which is partitioned, began ${quantity(tick, 'tick')} ago`;
    await expectProposalRefused(group, 1, PROPERTY, when);
    for (const id of [2, 4])
      await expectChangeRefused(group, { id: 1, change: addNode(id), code: 'NotLeader' }, 'proposing a change', when);
    // Halfway through the transfer, send requests that must be ignored: transfers to the leader itself, to a
    // non-member, and to the same target.
    if (tick === Math.floor(group.electionTicks / 2)) {
      if (asksItself) group.transfer(1, 1);
      // The first request may end the transfer instead. Then the time limit needs a run without it.
      if (asksItself && hasEndedTransfer(group)) return await timeLimit(context, start, false);
      for (const target of [9, 3]) group.transfer(1, target);
    }
    await group.run(1, [1]);
  }
  const ticks = await awaitEndWithinTwoTimeouts(group, () => {
    for (const target of asksItself ? [1, 9, 3] : [9, 3]) group.transfer(1, target);
  });
  const when =
    `A transfer to node 3, which is partitioned, began ${quantity(ticks, 'tick')} ago. ` +
    'Ignored requests for transfers came in between';
  expectProposalAccepted(group, 1, PROPERTY, when);
  const sent = group.sent.length;
  group.heal();
  await group.run(2 * group.heartbeatTicks, [1]);
  const late = sentTo(group, 3, MessageType.MsgTimeoutNow, sent).length;
  check(
    late === 0,
    PROPERTY,
    () => `${when}, and has ended. Expected no MsgTimeoutNow to node 3 afterwards, found ${late}.`,
  );
  group.expectLeader(1, PROPERTY, when);
}

async function changeAfterTransfer(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  group.isolate(3);
  group.propose(1, bytesOf('x'));
  await group.settle();
  group.transfer(1, 3);
  const change = addNode(4);
  const when = 'A transfer to node 3, which is partitioned, is in progress';
  await expectChangeRefused(group, { id: 1, change, code: 'NotLeader' }, 'proposing a change', when);
  await group.run(group.electionTicks, [1]);
  await awaitEndWithinTwoTimeouts(group);
  expectChangeAccepted(
    group,
    1,
    change,
    'one change at a time',
    'A change was refused during a transfer, and the transfer has ended',
  );
}

async function quorumCheckContinues(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3], checkQuorum: true });
  group.connectOnly(1);
  for (let tick = 0; tick < 3 * group.electionTicks; tick++) {
    group.transfer(1, 2 + (tick % 2));
    await group.run(1, [1]);
  }
  const { role } = group.status(1);
  check(
    role !== 'leader',
    PROPERTY,
    () =>
      `Node 1 heard from no other member for ${3 * group.electionTicks} ticks, and was asked for a transfer at each. ` +
      `Expected that it steps down, found a ${role}.`,
  );
  await expectNoOldTransfer(group);
}

/**
 * Checks that a re-elected leader has forgotten the transfer during which it stepped down. No other leader was elected
 * in between.
 */
async function expectNoOldTransfer(group: MemberGroup): Promise<void> {
  const sent = group.sent.length;
  group.isDropped = ({ msgType }) => msgType === MessageType.MsgTimeoutNow;
  await group.elect(1);
  const when = 'Node 1 led, began a transfer, stepped down because it heard from no majority, and was elected again';
  const late = group.sent.slice(sent).filter(({ msgType }) => msgType === MessageType.MsgTimeoutNow);
  check(
    late.length === 0,
    PROPERTY,
    () =>
      `${when}. Expected that the transfer ended when it stepped down, found a MsgTimeoutNow to node ` +
      `${late[0]!.to} in the new term.`,
  );
  expectProposalAccepted(group, 1, PROPERTY, when);
}

/** The removal is proposed before the transfer, and applied during it. */
async function targetRemoved(context: ScenarioContext): Promise<void> {
  const group = await duringTransfer(context, 3);
  expectProposalAccepted(group, 1, PROPERTY, 'A transfer to node 3 was in progress, and node 3 was removed');
}

async function otherRemoved(context: ScenarioContext): Promise<void> {
  const group = await duringTransfer(context, 4);
  await expectProposalRefused(group, 1, PROPERTY, 'A transfer to node 3 is in progress, and node 4 was removed');
}

/** Node 1 transfers its leadership to node 3, which is partitioned, and applies the removal of a member. */
async function duringTransfer(context: ScenarioContext, removed: number): Promise<MemberGroup> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3, 4, 5] });
  group.isolate(3);
  group.removeMember(1, removed);
  group.transfer(1, 3);
  await group.settle();
  group.expectMembers(
    1,
    [1, 2, 3, 4, 5].filter((id) => id !== removed),
    'membership',
    `The removal of node ${removed} was committed`,
  );
  return group;
}

async function nextTerm(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  group.isolate(3);
  group.propose(1, bytesOf('x'));
  group.transfer(1, 3);
  await group.run(group.electionTicks - 2, [1]);
  await group.elect(2);
  group.heal();
  await group.run(2 * group.heartbeatTicks, [2]);
  await group.elect(1);
  const when = 'Node 1 lost its leadership during a transfer, and was elected again';
  expectProposalAccepted(group, 1, PROPERTY, when);
  group.isolate(3);
  group.propose(1, bytesOf('x'));
  await group.settle();
  group.transfer(1, 3);
  await group.run(group.electionTicks - 1, [1]);
  await expectProposalRefused(
    group,
    1,
    PROPERTY,
    `${when}. Its next transfer began ${group.electionTicks - 1} ticks ago`,
  );
  await group.run(1, [1]);
  const ticks = await awaitEndWithinTwoTimeouts(group);
  expectProposalAccepted(group, 1, PROPERTY, `${when}. Its next transfer began ${quantity(ticks, 'tick')} ago`);
}

async function whileBusy(context: ScenarioContext, situation: Situation): Promise<void> {
  const node = await busyLeader(context, situation);
  const when = (ticks: number): string =>
    `${describeSituation(node, situation)}. A transfer to node 5 began ${ticks} ticks ago: a proposal`;
  const propose = (): number => node.node.propose(bytesOf('y')).index;
  node.node.transferLeader(5);
  node.tick(ELECTION_TICKS - 1);
  await checkRefused('NotLeader', PROPERTY, when(ELECTION_TICKS - 1), propose);
  // A transfer may last up to two election timeouts.
  node.tick(ELECTION_TICKS + 1);
  expectAccepted(PROPERTY, when(2 * ELECTION_TICKS), propose);
}
