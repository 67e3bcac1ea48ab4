import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { bytesOf } from '#kit/bytes';
import { MessageType } from '#kit/wire/raft';
import { MemberGroup } from '#grader/parts/scenarios/raft/member-group';
import { quantity } from '#kit/quantity';

import { expectSilent, sentTo } from './expectations';
import { GROUP_SETTINGS } from './settings';

const PROPERTY = 'new members';

export const newMember = gradedTest('lab3a', 'new-member', {
  title:
    'A new member with an empty log does not campaign. It catches up from a snapshot, even if the first snapshot ' +
    'is lost',
  points: 2,
  settings: GROUP_SETTINGS,
  references: thesis('section 4.2.1'),
  docsAnchor: 'new-members',
  cases: () => [
    testCase('A node that is not a member yet never campaigns', waits),
    testCase('A new member catches up from a snapshot, even if some are lost', catchesUp, { each: [0, 2] }),
  ],
});

async function waits(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.found(context, { founders: [1], newPeers: [2] });
  const sent = group.sent.length;
  group.tick(2, 10 * group.electionTicks);
  group.campaign(2);
  expectSilent(
    group,
    sent,
    PROPERTY,
    'Node 2 is not a member of any group, and its election timeout elapsed many times',
  );
  const { role, term } = group.status(2);
  check(
    role === 'follower' && term === 0,
    PROPERTY,
    () => `Node 2 is not a member. Expected a follower in term 0, found a ${role} in term ${term}.`,
  );
}

/** @param lost the number of snapshots that the network drops */
async function catchesUp(context: ScenarioContext, lost: number): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3], newPeers: [4] });
  for (let i = 0; i < 5; i++) group.propose(1, bytesOf(`${i}`));
  await group.settle();
  let left = lost;
  group.isDropped = ({ msgType }) => msgType === MessageType.MsgSnapshot && left-- > 0;
  group.addMember(1, 4);
  await group.run((lost + 3) * group.heartbeatTicks, [1]);
  const when = `Node 4 was added, and ${quantity(lost, 'snapshot for it was', 'snapshots for it were')} lost`;
  const snapshots = sentTo(group, 4, MessageType.MsgSnapshot);
  const countsMissingEntries = (): boolean =>
    (group.driver(1).node.inspect().progress.get(4)?.match ?? 0) > group.status(4).lastIndex;
  check(
    snapshots.length > lost,
    PROPERTY,
    () => `${when}. Expected ${quantity(lost + 1, 'snapshot')} for it, found ${snapshots.length}.`,
    () => ({ unsafe: countsMissingEntries() }),
  );
  const { commit } = group.status(1);
  group.expectMembers(4, [1, 2, 3, 4], PROPERTY, when);
  group.expectCommit(4, commit, PROPERTY, when);
  await group.elect(4);
  await group.run(2 * group.heartbeatTicks, [4]);
  const { index } = group.propose(4, bytesOf('of the new member'));
  await group.run(2 * group.heartbeatTicks, [4]);
  for (const id of group.ids)
    group.expectCommit(id, index, PROPERTY, `Node 4 was added and elected, and proposed entry ${index}`);
}
