import { gradedTest } from '#grader/catalogue/define-test';
import { appendResponse, heartbeatResponse, vote, voteRequest } from '#grader/parts/scenarios/raft/fake-messages';
import { ELECTION_TICKS, HEARTBEAT_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf } from '#kit/bytes';
import { makeMessage } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';

import { add, learn } from './joint-changes';
import { JointGroup, confStateOf } from './joint-group';

const PROPERTY = 'learners';

/**
 * A configuration with more learners than voters. A solution that wrongly counts learners would find a majority among
 * the learners alone.
 */
const CONFIGURATION = confStateOf({ voters: [1, 2, 3], learners: [4, 5, 6, 7] });
const LEARNERS = CONFIGURATION.learners;

export const learners = gradedTest('lab5c', 'learners', {
  title:
    'A learner receives the log, but does not count for a commit, an election or a quorum check, and never ' +
    'leads; it votes if it is asked',
  points: 8,
  references: thesis('section 4.2.1'),
  docsAnchor: 'learners',
  async run(context) {
    for (const part of [receives, commits, elections, quorumChecks, neverLeads, votes, promoted, alone])
      await context.part(part);
  },
});

function led(context: ScenarioContext): Promise<JointGroup> {
  return JointGroup.ledBy(1, context, { confState: CONFIGURATION });
}

async function receives(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.ledBy(1, context, { confState: confStateOf({ voters: [1, 2, 3] }), size: 4 });
  group.change(1, learn(4));
  await group.run(3 * HEARTBEAT_TICKS, [1]);
  const { index } = group.propose(1, bytesOf('x'));
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  const what = 'Node 4 became a learner, and then the leader proposed an entry';
  group.expectConfiguration([1, 2, 3, 4], confStateOf({ voters: [1, 2, 3], learners: [4] }), PROPERTY, what);
  group.expectCommit(4, index, PROPERTY, what);
}

async function commits(context: ScenarioContext): Promise<void> {
  const group = await led(context);
  group.isolate(1);
  const { term, commit } = group.status(1);
  const { index } = group.propose(1, bytesOf('x'));
  for (const from of LEARNERS) group.step(1, appendResponse({ from, to: 1, term }, index));
  group.expectCommit(1, commit, PROPERTY, `Only the leader and all four learners have entry ${index}`);
  const told = group.sent.find((message) => message.from === 1 && message.commit >= index);
  check(
    told === undefined,
    PROPERTY,
    () => `Entry ${index} is not committed. Expected that no message says so, found one to node ${told!.to}.`,
    alwaysUnsafe,
  );
  group.step(1, appendResponse({ from: 2, to: 1, term }, index));
  group.expectCommit(1, index, PROPERTY, `Two of three voters have entry ${index}`);
}

async function elections(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.of(context, { confState: CONFIGURATION });
  group.becomeCandidate(1);
  const { term } = group.status(1);
  for (const from of LEARNERS) group.step(1, vote({ from, to: 1, term }));
  const { role } = group.status(1);
  check(
    role === 'candidate',
    PROPERTY,
    () => `Four learners have voted for node 1, and no other voter. Expected a candidate, found a ${role}.`,
    () => ({ unsafe: role === 'leader' }),
  );
  group.step(1, vote({ from: 3, to: 1, term }));
  group.expectLeader(1, PROPERTY, 'Two of three voters have voted for node 1', term);
  const refused = await JointGroup.of(context, { confState: CONFIGURATION });
  refused.becomeCandidate(1);
  for (const from of LEARNERS) refused.step(1, vote({ from, to: 1, term: refused.status(1).term }, true));
  refused.step(1, vote({ from: 2, to: 1, term: refused.status(1).term }));
  refused.expectLeader(
    1,
    PROPERTY,
    'Four learners have refused their vote, and two of three voters have voted for node 1',
  );
}

async function quorumChecks(context: ScenarioContext): Promise<void> {
  const group = await led(context);
  group.connectOnly(1, 2);
  await group.run(3 * ELECTION_TICKS, [1]);
  group.expectLeader(1, PROPERTY, 'Node 2 of three voters responds to the leader, and no learner');
  group.connectOnly(1);
  for (let tick = 0; tick < 3 * ELECTION_TICKS && group.status(1).role === 'leader'; tick++) {
    await group.run(1, [1]);
    const { role, term } = group.status(1);
    if (role === 'leader') for (const from of LEARNERS) group.step(1, heartbeatResponse({ from, to: 1, term }));
  }
  const { role } = group.status(1);
  check(
    role !== 'leader',
    PROPERTY,
    () => `Only the four learners respond to the leader. Expected that it steps down, found a ${role}.`,
  );
}

async function neverLeads(context: ScenarioContext): Promise<void> {
  const group = await led(context);
  const { term } = group.status(4);
  const sent = group.sent.length;
  group.transfer(1, 4);
  await group.settle();
  const told = group.sent.slice(sent).find(({ msgType }) => msgType === MessageType.MsgTimeoutNow);
  check(
    told === undefined,
    PROPERTY,
    () => 'The host transfers the leadership to learner 4. Expected no MsgTimeoutNow, found one.',
  );
  group.propose(1, bytesOf('The transfer was ignored'));
  group.step(4, makeMessage(MessageType.MsgTimeoutNow, 4, { from: 1, term }));
  group.campaign(4);
  group.tick(4, 5 * ELECTION_TICKS);
  const { role, term: found } = group.status(4);
  const what = 'Learner 4 received MsgTimeoutNow, and its election timeout elapsed several times';
  check(
    role === 'follower' && found === term,
    PROPERTY,
    () => `${what}. Expected a follower in term ${term}, found a ${role} in term ${found}.`,
  );
}

/** A learner grants votes, because it may have been promoted without knowing it yet. */
async function votes(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.of(context, { confState: CONFIGURATION });
  const { term, lastIndex } = group.status(4);
  const request = voteRequest({ from: 2, to: 4, term: term + 1 }, { index: lastIndex, logTerm: term });
  const response = group.responsesTo(4, request).find(({ msgType }) => msgType === MessageType.MsgRequestVoteResponse);
  check(response?.reject === false, PROPERTY, () => 'Node 2 asks learner 4 for its vote. Expected a vote, found none.');
}

/** Promotes a learner that already has the whole log. */
async function promoted(context: ScenarioContext): Promise<void> {
  const group = await led(context);
  group.change(1, add(4));
  await group.run(2 * HEARTBEAT_TICKS, [1]);
  const next = confStateOf({ voters: [1, 2, 3, 4], learners: [5, 6, 7] });
  group.expectConfiguration([1, 2, 3, 4], next, PROPERTY, 'Learner 4 became a voter');
  const { index } = group.propose(1, bytesOf('x'));
  const { term, commit } = group.status(1);
  group.takeInFlight();
  group.step(1, appendResponse({ from: 4, to: 1, term }, index));
  group.expectCommit(1, commit, PROPERTY, `Two of four voters have entry ${index}`);
  group.step(1, appendResponse({ from: 2, to: 1, term }, index));
  group.expectCommit(1, index, PROPERTY, `Three of four voters, among them the former learner 4, have entry ${index}`);
}

/** A single voter needs no responses from learners. */
async function alone(context: ScenarioContext): Promise<void> {
  const group = await JointGroup.of(context, { confState: confStateOf({ voters: [1], learners: [2, 3] }) });
  group.isolate(1);
  await group.expectElection([1], PROPERTY, 'Node 1 is the only voter, and hears from no learner');
  const { index } = group.propose(1, bytesOf('x'));
  group.expectCommit(1, index, PROPERTY, `Node 1 is the only voter, and has entry ${index}`);
}
