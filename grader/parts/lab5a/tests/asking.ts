import { gradedTest } from '#grader/catalogue/define-test';
import { compactTo, heartbeat, repeated, storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import { forgetsVote } from '#harness/checkers/raft/harm';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { quantity } from '#kit/quantity';
import { type Message, MessageType } from '#kit/wire/raft';

import { PreVoteGroup, ofType, receivers, yesTo } from './pre-vote-group';

const PROPERTY = 'asking before an election';
const TIMEOUTS = 20;

export const asking = gradedTest('lab5a', 'ask-first', {
  title:
    'A node asks before it campaigns: an election starts only when a majority agrees, and questions change ' +
    'neither term nor vote',
  points: 8,
  references: thesis('section 9.6'),
  docsAnchor: 'asking',
  async run(context) {
    for (const part of [asksOthers, forgetsLeader, campaignsWithMajority, alone, asksAgain, candidateAsksAgain, onTime])
      await context.part(part);
    await context.part(asksForLong);
  },
});

/**
 * A node that has voted for node 2 requests pre-votes from the others. Its log is complete, partly compacted, or fully
 * compacted.
 */
async function asksOthers(context: ScenarioContext): Promise<void> {
  for (const [size, discarded] of [
    [3, 0],
    [5, 0],
    [3, 2],
    [3, 3],
  ] as const) {
    const storage = (id: number) =>
      id === 1 ? compactTo(storageWith([1, 1, 3], { term: 6, vote: 2 }), discarded) : undefined;
    const group = await PreVoteGroup.start(context, { size, storage });
    const sent = group.tickUntilItSends(1);
    const log = discarded === 0 ? '' : `. Entries 1 to ${discarded} of its log of 3 were discarded after a snapshot`;
    const what = `The election timeout of node 1 of ${size}, in term 6, has elapsed${log}`;
    group.expect(1, { role: 'follower', term: 6, vote: 2, leader: 0 }, PROPERTY, what, () => ({
      unsafe: forgetsVote({ term: 6, vote: 2 }, group.status(1)),
    }));
    const others = group.ids.slice(1).join(', ');
    const found = receivers(ofType(sent, MessageType.MsgPreVote));
    check(
      found === others,
      PROPERTY,
      () => `${what}. Expected a MsgPreVote to each of the nodes ${others}, found receivers: ${found}.`,
    );
    check(
      sent.length === size - 1,
      PROPERTY,
      () => `${what}. Expected no other messages than MsgPreVote, found ${sent.length - size + 1}.`,
    );
    for (const message of sent) expectRequest(message, what);
  }
}

function expectRequest({ term, index, logTerm, context }: Message, what: string): void {
  check(
    term === 7,
    PROPERTY,
    () => `${what}. Expected a MsgPreVote for term 7, that of the election, found term ${term}.`,
  );
  check(
    index === 3 && logTerm === 3,
    PROPERTY,
    () => `${what}. Its last entry is 3@3. Expected a MsgPreVote with this index and term, found ${index}@${logTerm}.`,
  );
  check(
    context !== undefined,
    PROPERTY,
    () => `${what}. Expected a MsgPreVote with the context of its round, found none.`,
  );
}

/** A follower forgets its silent leader when it starts a pre-vote. */
async function forgetsLeader(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3 });
  group.step(1, heartbeat({ from: 2, to: 1, term: 4 }));
  group.takeInFlight();
  const [request] = group.tickUntilItSends(1);
  const what = 'Node 1 has not heard from node 2, the leader of term 4, for an election timeout';
  group.expect(1, { role: 'follower', term: 4, leader: 0 }, PROPERTY, what);
  group.step(1, yesTo(request!));
  group.expect(1, { role: 'candidate', term: 5 }, PROPERTY, `${what}, and has asked the others. One of them agreed`);
}

async function campaignsWithMajority(context: ScenarioContext): Promise<void> {
  for (const size of [2, 3, 4, 5]) {
    const group = await PreVoteGroup.start(context, { size });
    const requests = group.tickUntilItSends(1);
    const needed = Math.floor(size / 2);
    for (const [i, request] of requests.slice(0, needed).entries()) {
      group.expect(
        1,
        { role: 'follower', term: 0 },
        PROPERTY,
        `${i} of the ${size - 1} others have agreed to an election of node 1`,
      );
      group.step(1, yesTo(request));
    }
    const what = `${needed} of the ${size - 1} others have agreed to an election of node 1`;
    group.expect(1, { role: 'candidate', term: 1, vote: 1 }, PROPERTY, what);
    const [found, others] = [receivers(ofType(group.takeInFlight(), MessageType.MsgRequestVote)), receivers(requests)];
    check(
      found === others,
      PROPERTY,
      () => `${what}. Expected vote requests to the nodes ${others}, found receivers: ${found}.`,
    );
  }
}

async function alone(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 1 });
  group.tickUntilItSends(1);
  group.expect(
    1,
    { role: 'leader', term: 1 },
    PROPERTY,
    'The election timeout of the only member of a group has elapsed',
  );
}

async function asksAgain(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3 });
  const contexts = new Set<string>();
  const timeouts = new Set<number>();
  for (const timeout of repeated(0, TIMEOUTS).map((_, i) => i + 1)) {
    const [request] = ofType(group.tickUntilItSends(1), MessageType.MsgPreVote);
    const what = `Nobody has answered node 1 for ${timeout} election timeouts`;
    check(request !== undefined, PROPERTY, () => `${what}. Expected that it asks again, found no MsgPreVote.`);
    group.expect(1, { role: 'follower', term: 0 }, PROPERTY, what);
    contexts.add(String(request.context));
    timeouts.add(group.driver(1).node.inspect().electionTimeout);
  }
  check(
    timeouts.size > 1,
    PROPERTY,
    () =>
      `Node 1 asked ${TIMEOUTS} times. Expected a new random election timeout each time, found ` +
      `${[...timeouts].join()} ticks each time.`,
  );
  const { size } = contexts;
  check(
    size === TIMEOUTS,
    PROPERTY,
    () => `Node 1 asked ${TIMEOUTS} times. Expected a new context each time, found ${quantity(size, 'context')}.`,
  );
}

/** A candidate whose votes were lost starts again with a pre-vote. */
async function candidateAsksAgain(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3, random: (bound) => bound - 1 });
  group.becomeCandidate(1);
  const { term, electionTimeout } = group.driver(1).node.inspect();
  group.tick(1, electionTimeout - 1);
  const early = `Node 1 has been a candidate for ${electionTimeout - 1} of the ${electionTimeout} ticks of its timeout`;
  group.expect(1, { role: 'candidate', term }, PROPERTY, early);
  const sent = group.tickUntilItSends(1);
  const what = `Node 1, a candidate in term ${term}, got no votes for an election timeout`;
  group.expect(1, { role: 'follower', term, vote: 1 }, PROPERTY, what, () => ({
    unsafe: forgetsVote({ term, vote: 1 }, group.status(1)),
  }));
  const found = receivers(ofType(sent, MessageType.MsgPreVote));
  check(
    found === '2, 3',
    PROPERTY,
    () => `${what}. Expected a MsgPreVote to the nodes 2, 3, found receivers: ${found}.`,
  );
}

/**
 * Checks that a node resets its election timer when it starts a pre-vote round, but not when it receives a granted
 * pre-vote that leaves it short of a majority.
 */
async function onTime(context: ScenarioContext): Promise<void> {
  for (const random of [() => 0, (bound: number) => bound - 1]) {
    const group = await PreVoteGroup.start(context, { size: 5, random });
    let requests: readonly Message[] = [];
    for (const since of ['its start', 'its first question', 'its second question']) {
      const { electionTimeout } = group.driver(1).node.inspect();
      for (let ticks = 1; ticks <= electionTimeout; ticks++) {
        const [two] = requests;
        if (ticks === ELECTION_TICKS / 2 && two) group.step(1, yesTo(two));
        group.tick(1);
        const sent = ofType(group.takeInFlight(), MessageType.MsgPreVote);
        const hasAsked = sent.length > 0;
        const isOver = ticks === electionTimeout;
        const elapsed = `${quantity(ticks, 'has', 'have')} passed since ${since}`;
        const what = `The election timeout of node 1 has ${electionTimeout} ticks, and ${elapsed}`;
        check(
          hasAsked === isOver,
          PROPERTY,
          () => `${what}. Expected ${isOver ? 'a' : 'no'} question, found ${sent.length} MsgPreVote.`,
        );
        if (isOver) requests = sent;
      }
    }
  }
}

/** A node neither gives up asking nor campaigns unasked, however long nobody answers, and it does not slow down. */
async function asksForLong(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3 });
  const what = `Nobody has answered node 1 for ${quantity(group.tickForLong(1), 'tick')}`;
  const [request] = ofType(group.tickUntilItSends(1), MessageType.MsgPreVote);
  group.expect(1, { role: 'follower', term: 0 }, PROPERTY, what);
  check(
    request !== undefined,
    PROPERTY,
    () => `${what}. Expected that it asks again within ${2 * ELECTION_TICKS} ticks, found no MsgPreVote.`,
  );
  group.step(1, yesTo(request));
  group.expect(1, { role: 'candidate', term: 1 }, PROPERTY, `${what}. Then it asked again, and node 2 agreed`);
}
