import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { type Envelope, heartbeat, voteRequest } from '#grader/parts/scenarios/raft/fake-messages';
import { logStart } from '#grader/parts/scenarios/raft/changes';
import { ALL_FIELDS, ID_OFFSET } from '#grader/parts/scenarios/settings';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { NODE_SITUATIONS } from '#grader/parts/scenarios/raft/situations';
import { compareStatus } from '#harness/scenario/raft/describe-status';
import { type Message, MessageType } from '#kit/wire/raft';
import { MemberGroup } from '#grader/parts/scenarios/raft/member-group';
import { quantity } from '#kit/quantity';

import { groupWithLargeIds } from './large-ids';
import { ignoresForLong } from './long-failures';
import { GROUP_SETTINGS } from './settings';
import { ignoresOnlyStrangers } from './situations';
import { ignoresStrangerWithExtremeTimeouts } from './extremes';

const PROPERTY = 'removed members';
const CAMPAIGNS = 10;

/** A vote request with the receiver's own last entry, if a candidate of that term can have it. */
function requestIn(group: MemberGroup, envelope: Envelope): Message {
  const last = group.driver(envelope.to).node.lastEntry();
  if (last.index > 0 && last.logTerm < envelope.term) return voteRequest(envelope, last);
  const start = logStart(group.context);
  return voteRequest(envelope, { index: start.index, logTerm: start.term });
}

export const removedMembers = gradedTest('lab3a', 'removed-member-campaigns', {
  title: 'While a node has a leader, the node ignores vote requests from removed members, but not from current members',
  points: 2,
  settings: [...GROUP_SETTINGS, ID_OFFSET, { ...ALL_FIELDS, values: [true, false] }],
  references: thesis('section 4.2.3'),
  docsAnchor: 'removed-members',
  cases: () => [
    testCase('The campaigns of a removed member do not depose the leader', keepsLeader),
    testCase('A node that has a leader ignores the vote requests of non-members', requestsOfNonMember),
    testCase('A node that has a leader still votes for a member', requestsOfMember),
    testCase('A node without a leader votes even for a non-member', withoutLeader),
    testCase('A new peer forgets a silent leader at its election timeout, and then votes', newPeerForgetsLeader),
    testCase("A non-member with an id like a member's is ignored", ignoresSimilarId, { onlyWith: ID_OFFSET }),
    testCase('A follower ignores non-members for exactly electionTicks', ignoresStrangerWithExtremeTimeouts, {
      onlyWith: ALL_FIELDS,
    }),
    testCase("In any role, only a non-member's vote request is ignored, and only with a leader", ignoresOnlyStrangers, {
      each: NODE_SITUATIONS,
    }),
    testCase('A node with a leader ignores a removed member, however often it campaigns', ignoresForLong, {
      each: [true, false],
      onlyWith: PADDING,
    }),
  ],
});

async function keepsLeader(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3, 4], checkQuorum: true });
  group.isolate(4);
  group.removeMember(1, 4);
  await group.run(2 * group.heartbeatTicks, [1]);
  group.heal();
  const { term } = group.status(1);
  for (let campaign = 1; campaign <= CAMPAIGNS; campaign++) {
    group.campaign(4);
    await group.settle();
    group.expectLeader(1, PROPERTY, `Node 4, which was removed, has campaigned ${quantity(campaign, 'time')}`, term);
    await group.run(group.heartbeatTicks, [1]);
  }
  for (const id of [1, 2, 3])
    check(
      group.status(id).term === term,
      PROPERTY,
      () =>
        `Node 4, which was removed, campaigned ${CAMPAIGNS} times. ` +
        `Expected term ${term} on node ${id}, found ${group.status(id).term}.`,
    );
}

/** A follower has a leader if it has heard from one within the minimum election timeout. */
async function requestsOfNonMember(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  const { term } = group.status(1);
  for (const from of [4, 9])
    for (const later of [0, 1, 7]) {
      const request = (to: number): Message => requestIn(group, { from, to, term: term + later });
      expectIgnored(group, request(1), 'Node 1 leads');
      expectIgnored(group, request(2), 'Node 2 has heard from the leader');
    }
  group.tick(2, group.electionTicks - 1);
  expectIgnored(
    group,
    requestIn(group, { from: 4, to: 2, term: term + 1 }),
    `Node 2 has heard from the leader ${group.electionTicks - 1} ticks ago`,
  );
  group.tick(1, 3 * group.electionTicks);
  group.takeInFlight();
  expectIgnored(group, requestIn(group, { from: 4, to: 1, term: term + 1 }), 'Node 1 leads, without a quorum check');
}

function expectIgnored(group: MemberGroup, request: Message, who: string): void {
  const { from, to, term } = request;
  const before = group.status(to);
  const responses = group.responsesTo(to, request);
  const what = `${who}. Node ${from}, which is not a member, requests its vote in term ${term}`;
  check(responses.length === 0, PROPERTY, () => `${what}. Expected no response, found ${responses.length}.`);
  const { role, term: termBefore, leader, vote } = before;
  const differs = compareStatus({ role, term: termBefore, leader, vote }, group.status(to));
  check(
    differs === undefined,
    PROPERTY,
    () => `${what}. Expected that node ${to} stays as it was, with ${differs!.expected}; found ${differs!.found}.`,
  );
}

async function requestsOfMember(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  for (const to of [2, 1]) {
    const term = group.status(to).term + 1;
    expectGranted(group, requestIn(group, { from: 3, to, term }), 'Node 3 is a member');
  }
}

/** A node that knows no leader cannot tell a removed member from a new one. */
async function withoutLeader(context: ScenarioContext): Promise<void> {
  const fresh = await MemberGroup.found(context, { founders: [1, 2, 3] });
  expectGranted(
    fresh,
    requestIn(fresh, { from: 4, to: 1, term: fresh.status(1).term + 2 }),
    'Node 1 has started and knows no leader',
  );
  const group = await MemberGroup.led(context, { founders: [1, 2, 3] });
  group.tick(2, group.electionTicks);
  group.takeInFlight();
  const term = group.status(2).term + 1;
  expectGranted(
    group,
    requestIn(group, { from: 4, to: 2, term }),
    `Node 2 has not heard from the leader for ${group.electionTicks} ticks`,
  );
}

/**
 * A new peer's vote may be needed before it knows the members. It does not campaign, but it must forget a silent leader
 * so that it can vote.
 */
export async function newPeerForgetsLeader(context: ScenarioContext): Promise<void> {
  const group = await MemberGroup.found(context, { founders: [1], newPeers: [2] });
  const term = logStart(context).term + 2;
  group.step(2, heartbeat({ from: 1, to: 2, term }));
  expectIgnored(
    group,
    requestIn(group, { from: 9, to: 2, term: term + 1 }),
    'Node 2, a new peer, has heard from a leader',
  );
  const { electionTimeout } = group.driver(2).node.inspect();
  for (let ticks = 1; ticks <= 2 * group.electionTicks; ticks++) {
    group.tick(2);
    if (ticks > electionTimeout) continue;
    const when =
      `Node 2, a new peer, has not heard from the leader for ${quantity(ticks, 'tick')}, ` +
      `and its election timeout is ${electionTimeout}`;
    group.expect(2, { leader: ticks < electionTimeout ? 1 : 0 }, 'campaigns of members', when);
  }
  group.takeInFlight();
  const why = `Node 2, a new peer, has not heard from the leader for ${2 * group.electionTicks} ticks`;
  expectGranted(group, requestIn(group, { from: 1, to: 2, term: term + 1 }), why);
}

/** The id of a non-member can equal that of a member in its lower 32 bits. */
async function ignoresSimilarId(context: ScenarioContext): Promise<void> {
  const { group, ids } = await groupWithLargeIds(context);
  const [to, term] = [ids[1], group.status(ids[1]).term + 1];
  expectIgnored(group, requestIn(group, { from: 3, to, term }), `Node ${to} has heard from the leader`);
  expectGranted(group, requestIn(group, { from: ids[2], to, term }), `Node ${ids[2]} is a member`);
}

function expectGranted(group: MemberGroup, request: Message, why: string): void {
  const { from, to, term } = request;
  const responses = group.responsesTo(to, request);
  const isGranted = responses.some(({ msgType, reject }) => msgType === MessageType.MsgRequestVoteResponse && !reject);
  const what = `${why}. Node ${from} requests the vote of node ${to} in term ${term}`;
  check(
    isGranted,
    PROPERTY,
    () => `${what}. Expected that its vote is granted, found ${responses.length === 0 ? 'no response' : 'a refusal'}.`,
  );
}
