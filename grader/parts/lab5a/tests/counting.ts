import { gradedTest } from '#grader/catalogue/define-test';
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { heartbeat } from '#grader/parts/scenarios/raft/fake-messages';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { quantity } from '#kit/quantity';
import { type Message, MessageType } from '#kit/wire/raft';

import { checkDrawnInputs } from './drawn-inputs';
import { PreVoteGroup, noTo, ofType, withChange, yesTo } from './pre-vote-group';

const PROPERTY = 'rounds of pre-votes';

export const counting = gradedTest('lab5a', 'count-answers', {
  title: 'Only a yes of the latest round counts, once per member, and no answer after the node has heard from a leader',
  points: 8,
  references: thesis('section 9.6'),
  docsAnchor: 'counting-answers',
  async run(context) {
    const ofRounds = [oncePerMember, refusals, earlierRound, earlierTerm, earlierIncarnation, lateAnswers];
    const ofChanges = [unappliedChange, silentLeaderAndChange, removedMeanwhile, addedMeanwhile];
    for (const part of [...ofRounds, leaderHeard, silentLeader, ...ofChanges]) await context.part(part);
    await checkDrawnInputs(context, 'counting');
  },
});

/** Makes node 1 start a pre-vote round, and returns its requests, ordered by receiver. */
function ask(group: PreVoteGroup): readonly Message[] {
  const requests = ofType(group.tickUntilItSends(1), MessageType.MsgPreVote);
  check(
    requests.length > 0,
    'asking before an election',
    () => 'Expected node 1 to ask after its election timeout, found no MsgPreVote.',
  );
  return requests;
}

/** Delivers responses that must not start an election, and then one that must. */
function expectStillAsking(group: PreVoteGroup, answers: readonly Message[], what: string, enough?: Message): void {
  const { term } = group.status(1);
  for (const answer of answers) group.step(1, answer);
  group.expect(1, { role: 'follower', term }, PROPERTY, what);
  if (enough === undefined) return;
  group.step(1, enough);
  group.expect(
    1,
    { role: 'candidate', term: term + 1 },
    PROPERTY,
    `${what}. Then another member agreed, and they are a majority`,
  );
}

async function oncePerMember(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 5 });
  const [two, three] = ask(group) as [Message, Message];
  const yes = yesTo(two);
  const stranger = { ...yes, from: 9 };
  const what =
    'Of a group of 5, node 2 has agreed; its answer arrived three times, and one of node 9, which is not a member';
  expectStillAsking(group, [yes, yes, stranger, yes], what, yesTo(three));
}

async function refusals(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 5 });
  const [two, three, four, five] = ask(group) as [Message, Message, Message, Message];
  const what = 'Of a group of 5, node 2 has agreed, and nodes 3 and 4 have refused';
  expectStillAsking(group, [noTo(three), yesTo(two), noTo(four)], what, yesTo(five));
}

async function earlierRound(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 5 });
  const [two, three] = ask(group) as [Message, Message];
  group.step(1, yesTo(two));
  let latest = ask(group);
  const { term } = group.status(1);
  if (group.tickForLong(1, [yesTo(three), yesTo(two)]) > 0) {
    const arrived = 'Nodes 2 and 3 of 5 agreed to the first question of node 1, and that arrived in each later round';
    group.expect(1, { role: 'follower', term }, PROPERTY, arrived);
    latest = ask(group);
  }
  const [, , four, five] = latest as [Message, Message, Message, Message];
  const what = 'Node 1 of 5 asks again. Nodes 2 and 3 agreed to its first question, and node 4 to the latest';
  expectStillAsking(group, [yesTo(three), yesTo(two), yesTo(four)], what, yesTo(five));
}

/** Pre-vote responses do not count if node 1 has entered a later term since its request. */
async function earlierTerm(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3 });
  const [two] = ask(group) as [Message];
  group.step(1, { ...noTo(two), from: 3, term: 7 });
  group.expect(
    1,
    { role: 'follower', term: 7, vote: 0 },
    'lower terms',
    'Node 1 asked in term 0, and node 3 answered no in term 7',
  );
  expectStillAsking(
    group,
    [yesTo(two)],
    'Node 1 asked in term 0 and is in term 7 now. Node 2 agrees to an election in term 1',
  );
}

async function earlierIncarnation(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3 });
  const before = ask(group) as [Message];
  await group.restart(1);
  const what = 'Node 1 asked, crashed and restarted. Node 2 agrees to the question from before';
  expectStillAsking(group, [yesTo(before[0])], what);
  const [, three] = ask(group) as [Message, Message];
  expectStillAsking(group, [yesTo(before[0])], `${what}, and node 1 has asked again`, yesTo(three));
}

async function leaderHeard(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3 });
  // Move node 1 to term 1 first, because no leader can exist in term 0.
  group.step(1, heartbeat({ from: 3, to: 1, term: 1 }));
  group.takeInFlight();
  const [two] = ask(group) as [Message];
  group.step(1, heartbeat({ from: 3, to: 1, term: 1 }));
  expectStillAsking(group, [yesTo(two)], 'Node 1 asked, then heard from the leader of its term. Node 2 agrees');
  group.expect(1, { leader: 3 }, PROPERTY, 'Node 1 asked, then heard from node 3, the leader of its term');
}

/**
 * Node 1 follows a leader until its own (maximal) election timeout has elapsed. Then it starts a new pre-vote round.
 */
async function silentLeader(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3, random: (bound) => bound - 1 });
  group.step(1, heartbeat({ from: 3, to: 1, term: 1 }));
  group.takeInFlight();
  const [two] = ask(group) as [Message];
  group.step(1, heartbeat({ from: 3, to: 1, term: 1 }));
  group.takeInFlight();
  const { electionTimeout } = group.driver(1).node.inspect();
  for (let ticks = 1; ticks < electionTimeout; ticks++) {
    group.tick(1);
    const what =
      `Node 1 asked, then heard from node 3, the leader of its term, ` +
      `and then from nobody for ${quantity(ticks, 'tick')}. ` +
      `Its election timeout has ${electionTimeout}, and electionTicks is ${ELECTION_TICKS}`;
    expectStillAsking(group, [yesTo(two)], `${what}. The answer of node 2 to the old question arrives`);
  }
  const [again] = ask(group) as [Message];
  expectStillAsking(group, [yesTo(two)], 'Node 1 has asked again. Node 2 agrees to its first question', yesTo(again));
}

/** Pre-vote responses that arrive after the election has begun must not start another election. */
async function lateAnswers(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 5 });
  const requests = ask(group);
  for (const request of requests) group.step(1, yesTo(request));
  const what = 'All members agreed, one after the other, to an election of node 1 in term 1';
  group.expect(1, { role: 'candidate', term: 1 }, PROPERTY, what);
}

/**
 * After a node has requested pre-votes, it learns that a membership change is committed. It must not start an election
 * until it has applied that change, as lab3a requires.
 */
async function unappliedChange(context: ScenarioContext): Promise<void> {
  const group = await withChange(context);
  const [two] = ask(group) as [Message];
  group.learnCommitted(1, { index: 1, term: 1 });
  const { term } = group.status(1);
  const what =
    'Node 1 asked, then learned that entry 1, which adds a member, is committed, and has not applied it. Node 2 agrees';
  group.step(1, yesTo(two));
  group.expect(1, { role: 'follower', term }, PROPERTY, what, () => ({ unsafe: group.hasCampaignedAfter(1, term) }));
}

/**
 * A node that may not campaign starts no new pre-vote round at its election timeout. It still forgets its leader and
 * its previous round.
 */
async function silentLeaderAndChange(context: ScenarioContext): Promise<void> {
  const group = await withChange(context);
  const [two, three] = ask(group) as [Message, Message];
  group.step(1, heartbeat({ from: 3, to: 1, term: 1 }, 1));
  group.takeInFlight();
  group.tick(1, 2 * ELECTION_TICKS);
  group.applyCommitted(1);
  const what =
    'Node 1 asked, then heard from node 3, the leader of its term, that entry 1, which adds a member, is ' +
    'committed. An election timeout later it has applied the entry';
  expectStillAsking(group, [yesTo(two), yesTo(three)], `${what}. Nodes 2 and 3 agree to the question from before`);
}

/** The members change during a pre-vote round. */
async function removedMeanwhile(context: ScenarioContext): Promise<void> {
  const five = await PreVoteGroup.start(context, { size: 5 });
  const [two, three, four] = ask(five) as [Message, Message, Message];
  five.step(1, yesTo(two));
  five.apply(1, removeNode(2));
  expectStillAsking(
    five,
    [yesTo(three)],
    'Node 2 of 5 members has agreed, and was removed. Then node 3 agreed: 2 of 4 members',
    yesTo(four),
  );

  const smaller = await PreVoteGroup.start(context, { size: 4 });
  const [first] = ask(smaller) as [Message];
  smaller.apply(1, removeNode(4));
  expectStillAsking(smaller, [], 'Node 1 of 4 members has asked, and then node 4 was removed', yesTo(first));
}

async function addedMeanwhile(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3 });
  const [two, three] = ask(group) as [Message, Message];
  group.apply(1, addNode(4));
  expectStillAsking(
    group,
    [yesTo(two)],
    'Node 1 of 3 members has asked, and then node 4 was added. Node 2 agreed: 2 of 4 members',
    yesTo(three),
  );
}
