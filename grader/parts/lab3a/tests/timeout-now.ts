import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { thesis } from '#grader/parts/scenarios/references';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { NODE_SITUATIONS } from '#grader/parts/scenarios/raft/situations';
import { compareStatus } from '#harness/scenario/raft/describe-status';
import { quantity } from '#kit/quantity';
import { ascending } from '#kit/raft/conf-state';
import { makeMessage } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';
import { removeNode } from '#grader/parts/scenarios/raft/changes';
import { MemberGroup } from '#grader/parts/scenarios/raft/member-group';

import { campaignsEveryTime } from './long-failures';
import { GROUP_SETTINGS } from './settings';
import { timeoutNowAnywhere } from './situations';

const PROPERTY = 'timeout now';

export const timeoutNow = gradedTest('lab3a', 'timeout-now', {
  title:
    'A follower starts an election at once on MsgTimeoutNow, unless the message is stale. Leaders and non-members ' +
    'ignore the message',
  points: 2,
  settings: [...GROUP_SETTINGS, CLUSTER_INPUTS],
  references: thesis('section 3.10'),
  docsAnchor: 'timeout-now',
  cases: () => [
    testCase('A follower starts an election at once on MsgTimeoutNow', memberCampaigns),
    testCase('A leader, a follower of a later term and a non-member ignore MsgTimeoutNow', ignored),
    testCase('A restarted follower, which knows no leader, also starts an election', afterRestart, {
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('A follower also starts an election if the sender is no longer a member', afterRemovalOfSender, {
      onlyWith: CLUSTER_INPUTS,
    }),
    testCase('With or without a leader or a vote, only a stale MsgTimeoutNow is ignored', timeoutNowAnywhere, {
      each: NODE_SITUATIONS,
    }),
    testCase('A follower obeys each of many MsgTimeoutNow', campaignsEveryTime, { onlyWith: PADDING }),
  ],
});

async function memberCampaigns(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  expectElection(group, [1, 3], 'a follower');
}

async function afterRestart(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  await group.restart(2);
  expectElection(group, [1, 3], 'a follower that has just restarted');
}

/** The leader has begun a transfer while its own removal was in its log, and its MsgTimeoutNow arrives late. */
async function afterRemovalOfSender(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3, 4] });
  group.isolate(4);
  group.removeMember(1, 1);
  await group.settle();
  group.expectMembers(2, [2, 3, 4], 'removed leader', 'Node 1 has removed itself, with an entry that node 2 has');
  expectElection(group, [3, 4], 'a follower that has applied the removal of node 1');
}

/** Node 1 sends MsgTimeoutNow to node 2, which must ask `voters` for their votes. */
function expectElection(group: MemberGroup, voters: readonly number[], who: string): void {
  const { term } = group.status(2);
  const sent = group.responsesTo(2, message(2, term));
  const requests = sent.filter(({ msgType }) => msgType === MessageType.MsgRequestVote);
  const what = `Node 2, ${who}, received a MsgTimeoutNow of term ${term}`;
  const { role, term: found } = group.status(2);
  check(
    role === 'candidate' && found === term + 1,
    PROPERTY,
    () =>
      `${what}. Expected that node 2 is a candidate in term ${term + 1}, found that it is a ${role} in ` +
      `term ${found}.`,
  );
  const receivers = ascending(requests.map(({ to }) => to));
  check(
    equalValues(receivers, voters),
    PROPERTY,
    () =>
      `${what}. Expected vote requests to nodes ${voters.join(' and ')}, ` +
      `found requests to ${receivers.join() || 'none'}.`,
  );
}

function message(to: number, term: number): Message {
  return makeMessage(MessageType.MsgTimeoutNow, to, { from: to === 1 ? 2 : 1, term });
}

async function ignored(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  const { term } = group.status(1);
  expectIgnored(group, 1, term, 'a leader');
  expectIgnored(group, 2, term - 1, 'a follower in a later term');
  group.apply(3, removeNode(3));
  expectIgnored(group, 3, term, 'a removed member');
}

function expectIgnored(group: MemberGroup, id: number, term: number, who: string): void {
  const before = group.status(id);
  const sent = group.responsesTo(id, message(id, term)).length;
  const what = `Node ${id}, ${who}, received a MsgTimeoutNow of term ${term}`;
  const differs = compareStatus({ role: before.role, term: before.term }, group.status(id));
  check(
    differs === undefined,
    PROPERTY,
    () => `${what}. Expected that node ${id} stays as it was, with ${differs!.expected}; found ${differs!.found}.`,
  );
  check(
    sent === 0,
    PROPERTY,
    () => `${what}. Expected that node ${id} sends nothing, found ${quantity(sent, 'message')}.`,
  );
}
