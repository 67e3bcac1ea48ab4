import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CONGRUENT_NUMBERS } from '#grader/parts/scenarios/raft/extremes';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { MessageType } from '#kit/wire/raft';
import { MemberGroup } from '#grader/parts/scenarios/raft/member-group';
import { quantity } from '#kit/quantity';

import { transfersToCongruentId } from './extremes';
import {
  awaitEndWithinTwoTimeouts,
  expectProposalAccepted,
  expectProposalRefused,
  expectSilent,
  hasEndedTransfer,
  sentTo,
} from './expectations';
import { GROUP_SETTINGS } from './settings';

const PROPERTY = 'leader transfer';
/** A number of ticks that is shorter than the timeout of a transfer. */
const PART_TICKS = 6;

export const transferTargets = gradedTest('lab3a', 'transfer-targets', {
  title:
    'The target of a transfer must be another member. A request for a new target replaces the transfer. A ' +
    'repeated request is ignored',
  points: 2,
  settings: [...GROUP_SETTINGS, CONGRUENT_NUMBERS],
  references: thesis('section 3.10'),
  docsAnchor: 'transferring-the-leadership',
  cases: () => [
    testCase('A leader ignores a request for a transfer to itself or to a non-member', impossible),
    testCase('A request with an impossible target does not end a running transfer', impossibleDuringTransfer),
    testCase('A repeated request sends nothing, and does not restart the time limit', sameTarget),
    testCase('A request for another target replaces the transfer, with a new time limit', otherTarget),
    testCase('A follower ignores a request for a transfer', byFollower),
    testCase('A transfer compares whole ids and indexes', transfersToCongruentId, { onlyWith: CONGRUENT_NUMBERS }),
  ],
});

async function impossible(context: ScenarioContext): Promise<void> {
  for (const target of [1, 4, 9]) {
    const group = await MemberGroup.led(context, { founders: [1, 2, 3], newPeers: [4] });
    const sent = group.sent.length;
    group.transfer(1, target);
    const when = `Node 1 leads the members 1, 2 and 3, and was asked for a transfer to node ${target}`;
    expectSilent(group, sent, PROPERTY, when);
    expectProposalAccepted(group, 1, PROPERTY, when);
  }
}

async function impossibleDuringTransfer(context: ScenarioContext): Promise<void> {
  for (const target of [1, 4]) {
    const group = await stuckTransfer(context);
    group.transfer(1, target);
    // There is one exception: a request for the leader itself may end the transfer, as it does in etcd's raft.
    if (target === 1 && hasEndedTransfer(group)) continue;
    await expectProposalRefused(
      group,
      1,
      PROPERTY,
      `A transfer to node 2 is in progress, and one to node ${target} was asked for`,
    );
  }
}

/** Node 1 transfers its leadership to node 2, and no message is delivered. */
async function stuckTransfer(context: ScenarioContext): Promise<MemberGroup> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3], newPeers: [4] });
  group.connectOnly(1);
  group.transfer(1, 2);
  await group.settle();
  return group;
}

async function sameTarget(context: ScenarioContext): Promise<void> {
  const group = await stuckTransfer(context);
  await group.run(PART_TICKS, [1]);
  const sent = group.sent.length;
  group.transfer(1, 2);
  expectSilent(group, sent, PROPERTY, 'A transfer to node 2 is in progress, and was asked for again');
  await expectProposalRefused(group, 1, PROPERTY, 'A transfer to node 2 is in progress, and was asked for again');
  await group.run(group.electionTicks - PART_TICKS, [1]);
  const ticks = await awaitEndWithinTwoTimeouts(group, () => group.transfer(1, 2));
  expectProposalAccepted(
    group,
    1,
    'end of a transfer',
    `A transfer to node 2 began ${quantity(ticks, 'tick')} ago, and was asked for again in between`,
  );
}

async function otherTarget(context: ScenarioContext): Promise<void> {
  const group = await stuckTransfer(context);
  await group.run(PART_TICKS, [1]);
  const sent = group.sent.length;
  group.transfer(1, 3);
  const toNew = sentTo(group, 3, MessageType.MsgTimeoutNow, sent).length;
  check(
    toNew > 0,
    PROPERTY,
    () => 'A transfer to node 3 replaced one to node 2. Expected a MsgTimeoutNow to node 3, found none.',
  );
  await group.run(group.electionTicks - 1, [1]);
  await expectProposalRefused(
    group,
    1,
    PROPERTY,
    `A transfer to node 3 replaced one to node 2 ${group.electionTicks - 1} ticks ago`,
  );
  await group.run(1, [1]);
  const ticks = await awaitEndWithinTwoTimeouts(group);
  expectProposalAccepted(
    group,
    1,
    'end of a transfer',
    `A transfer to node 3 replaced one to node 2 ${quantity(ticks, 'tick')} ago`,
  );
}

async function byFollower(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  const { term } = group.status(1);
  const sent = group.sent.length;
  group.transfer(2, 3);
  expectSilent(group, sent, PROPERTY, 'Node 2, a follower, was asked for a transfer to node 3');
  await group.elect(2);
  expectProposalAccepted(
    group,
    2,
    PROPERTY,
    `Node 2 was asked for a transfer as a follower of term ${term}, and leads now`,
  );
}
