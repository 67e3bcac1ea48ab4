import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CONGRUENT_NUMBERS } from '#grader/parts/scenarios/raft/extremes';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { check, checkEqual } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { describeStatus } from '#harness/scenario/raft/describe-status';
import { heartbeat, heartbeatResponse, storageWith, vote } from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { quantity } from '#kit/quantity';

import { countsCongruentVoters } from './congruent-numbers';
import { campaignsForLong } from './election-long-failures';

const PROPERTY = 'elections';
const GROUP_SIZES = [2, 3, 4, 5, 6, 7];

export const majorityOfVotes = gradedTest('lab2aa', 'majority-of-votes', {
  title:
    'A candidate wins with the votes of a majority. If another node wins the election, the candidate ' +
    'becomes a follower',
  points: 1,
  settings: [CONGRUENT_NUMBERS],
  references: paper('section 5.2'),
  docsAnchor: 'votes',
  casesAreParts: false,
  cases: () => [
    testCase('A candidate wins as soon as it has a majority, and not before', needsMajority, { each: GROUP_SIZES }),
    testCase('A repeated vote counts only once', countsOnce),
    testCase('Responses of non-members do not count', ignoresNonMembers),
    testCase('A candidate still wins if a minority rejects it', winsDespiteRejections),
    testCase('A rejection of an earlier request does not cancel a vote of the same node', refusalOfEarlierRequest),
    testCase('A candidate records rejections, and keeps its term and vote if it loses', isRejected),
    testCase('A vote counts only in the term in which it was granted', countsPerTerm),
    testCase('A candidate follows the leader of its own term, but not of an earlier one', followsLeader),
    testCase('Votes count correctly in large groups whose ids are equal modulo 2^32', countsCongruentVoters, {
      onlyWith: CONGRUENT_NUMBERS,
      isPart: true,
    }),
    testCase('A candidate keeps trying after many failed elections, and can still win', campaignsForLong, {
      onlyWith: PADDING,
      isPart: true,
    }),
  ],
});

/** Node 1 is a candidate of term 2, so that messages of an earlier term are possible. */
async function candidate(context: ScenarioContext, size: number): Promise<ScriptedGroup> {
  const group = await ScriptedGroup.start(context, {
    size,
    replicates: false,
    storage: () => storageWith([], { term: 1 }),
  });
  group.becomeCandidate(1);
  return group;
}

function receiveVote(group: ScriptedGroup, from: number): void {
  group.step(1, vote({ from, to: 1, term: group.status(1).term }));
}

function receiveRejection(group: ScriptedGroup, from: number): void {
  group.step(1, vote({ from, to: 1, term: group.status(1).term }, true));
}

async function needsMajority(context: ScenarioContext, size: number): Promise<void> {
  const group = await candidate(context, size);
  const majority = Math.floor(size / 2) + 1;
  // The candidate votes for itself first.
  for (let votes = 2; votes <= majority; votes++) {
    receiveVote(group, votes);
    expectRole(
      group,
      votes === majority ? 'leader' : 'candidate',
      `of ${quantity(size, 'member')} with ${quantity(votes, 'vote')}, including its own,`,
    );
  }
  const { leader } = group.status(1);
  check(leader === 1, PROPERTY, () => `Expected the leader to know itself, node 1, as leader, found ${leader}.`);
}

async function countsOnce(context: ScenarioContext): Promise<void> {
  const group = await candidate(context, 5);
  for (let time = 0; time < 4; time++) receiveVote(group, 2);
  expectRole(group, 'candidate', 'of 5 members with its own vote and several times the vote of node 2');
}

async function ignoresNonMembers(context: ScenarioContext): Promise<void> {
  const group = await candidate(context, 5);
  for (const other of [6, 7, 99]) receiveVote(group, other);
  expectRole(group, 'candidate', 'of members 1 to 5 with votes of 6, 7 and 99');
  for (const other of [6, 7, 99]) receiveRejection(group, other);
  expectRole(group, 'candidate', 'of members 1 to 5 rejected by 6, 7 and 99');
  receiveVote(group, 2);
  receiveVote(group, 3);
  expectRole(group, 'leader', 'of members 1 to 5 with votes of 1, 2 and 3');
  // Responses from a non-member must not disturb the leader. They can come from a removed member.
  group.step(1, heartbeatResponse({ from: 99, to: 1, term: group.status(1).term }));
  receiveVote(group, 99);
  expectRole(
    group,
    'leader',
    'of members 1 to 5 with votes of 1, 2 and 3, after a heartbeat response and a vote of 99',
  );
}

async function winsDespiteRejections(context: ScenarioContext): Promise<void> {
  const group = await candidate(context, 5);
  receiveRejection(group, 4);
  receiveRejection(group, 5);
  receiveVote(group, 2);
  expectRole(group, 'candidate', 'of 5 members with 2 votes and 2 rejections');
  receiveVote(group, 3);
  expectRole(group, 'leader', 'of 5 members with 3 votes and 2 rejections');
}

/** Node 2 rejects a request of an earlier term, and grants its vote in this one. Either response can arrive first. */
async function refusalOfEarlierRequest(context: ScenarioContext): Promise<void> {
  const orders = [
    { what: 'node 2 first rejected, and then granted its vote', order: [receiveRejection, receiveVote] },
    {
      what: 'node 2 granted its vote, and then its rejection of an earlier request arrived',
      order: [receiveVote, receiveRejection],
    },
  ];
  for (const { what, order } of orders) {
    const group = await candidate(context, 5);
    for (const receive of order) receive(group, 2);
    expectRole(group, 'candidate', `of 5 members that has 2 votes (${what})`);
    receiveVote(group, 3);
    expectRole(group, 'leader', `of 5 members that has 3 votes, its own and those of nodes 2 and 3 (${what})`);
  }
}

/** A candidate that a majority has rejected may step down. It keeps its vote, or it could vote twice in that term. */
async function isRejected(context: ScenarioContext): Promise<void> {
  const group = await candidate(context, 5);
  const { term } = group.status(1);
  for (const from of [2, 3]) receiveRejection(group, from);
  expectRole(group, 'candidate', 'of 5 members with 2 rejections');
  const { votes } = group.driver(1).node.inspect();
  checkEqual(votes.get(2), false, PROPERTY, 'Node 2 rejected a candidate. Expected that votes.get(2) is');
  receiveRejection(group, 4);
  const status = group.status(1);
  if (status.role !== 'candidate') expectRole(group, 'follower', 'of 5 members with 3 rejections');
  check(
    status.term === term && status.vote === 1,
    PROPERTY,
    () =>
      `A majority rejected a candidate of term ${term}. ` +
      `Expected it to keep its term and its vote, found ${describeStatus(status)}.`,
  );
}

function expectRole(group: ScriptedGroup, role: string, who: string, property: Property = PROPERTY): void {
  const actual = group.status(1).role;
  const leadsUnelected = role === 'candidate' && actual === 'leader';
  checkEqual(actual, role, property, `Expected a candidate ${who} to be`, undefined, () => ({
    unsafe: leadsUnelected,
  }));
}

async function followsLeader(context: ScenarioContext): Promise<void> {
  const group = await candidate(context, 5);
  const { term } = group.status(1);
  group.step(1, heartbeat({ from: 4, to: 1, term: term - 1 }));
  expectRole(group, 'candidate', `in term ${term} that received a heartbeat of term ${term - 1}`, 'terms');
  receiveVote(group, 2);
  group.step(1, heartbeat({ from: 4, to: 1, term }));
  expectRole(group, 'follower', `in term ${term} that received a heartbeat of that term`, 'heartbeats');
  const status = group.status(1);
  const good = status.term === term && status.leader === 4 && status.vote === 1;
  check(
    good,
    'heartbeats',
    () =>
      `Expected a candidate of term ${term} that follows node 4 to keep its term and its vote, found ` +
      `${describeStatus(status)}.`,
  );
  receiveVote(group, 3);
  expectRole(group, 'follower', 'that became follower, and then received the last vote for a majority,');
}

async function countsPerTerm(context: ScenarioContext): Promise<void> {
  const group = await candidate(context, 5);
  receiveVote(group, 2);
  group.becomeCandidate(1);
  receiveVote(group, 4);
  expectRole(group, 'candidate', 'of 5 members with 2 votes in its term, and 1 vote in the term before,');
}
