import { gradedTest } from '#grader/catalogue/define-test';
import { heartbeat, heartbeatResponse, possibleEnd, voteRequest } from '#grader/parts/scenarios/raft/fake-messages';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { thesis } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { quantity } from '#kit/quantity';
import { messageName } from '#kit/raft/message';
import type { Message } from '#kit/wire/raft';

import { checkDrawnInputs } from './drawn-inputs';
import { PreVoteGroup, type PreVoteOptions, preVote, withoutRefusals } from './pre-vote-group';

const PROPERTY = 'ignored vote requests';

export const ignoring = gradedTest('lab5a', 'ignore-requests', {
  title:
    'A leader, and a node that hears from one, ignore vote requests and pre-votes; ' +
    'a node without a leader answers them',
  points: 6,
  references: thesis('section 4.2.3'),
  docsAnchor: 'ignored-requests',
  async run(context) {
    for (const part of [whileThereIsALeader, leaderForALongTime, silentLeader, noLeader]) await context.part(part);
    await checkDrawnInputs(context, 'ignoring');
    for (const id of [1, 2]) await context.part(() => askedForLong(context, id));
  },
});

/** One tick more or less does no harm, so only this small test demands the exact number. */
export const ignoringEnds = gradedTest('lab5a', 'ignoring-ends', {
  title: 'A follower ignores requests for exactly electionTicks ticks after it has heard from its leader',
  points: 2,
  seeds: 1,
  references: thesis('section 4.2.3'),
  docsAnchor: 'ignored-requests',
  async run(context) {
    await context.part(() => whileThereIsALeader(context, ELECTION_TICKS - 1));
    await context.part(() => silentLeader(context, ELECTION_TICKS));
  },
});

/** All nodes campaign without a pre-vote, so that this test depends on no other task of the part. */
const GROUP: PreVoteOptions = { size: 3, onlyAnswering: [1, 2, 3] };

/** Builds requests whose terms are later than the receiver's, and whose logs are up to date. */
function requests(group: PreVoteGroup, from: number, to: number): readonly Message[] {
  const { term } = group.status(to);
  return [1, 7].flatMap((later) => {
    const envelope = { from, to, term: term + later };
    const end = possibleEnd({ index: 1000, logTerm: term });
    return [preVote(envelope, end), voteRequest(envelope, end)];
  });
}

async function whileThereIsALeader(context: ScenarioContext, lastTick = ELECTION_TICKS - 2): Promise<void> {
  const group = await PreVoteGroup.led(context, { ...GROUP, random: () => 0 });
  expectIgnored(group, 3, 1, 'Node 1 leads');
  for (let ticks = 0; ticks <= lastTick; ticks++) {
    expectIgnored(group, 3, 2, `Node 2 heard from its leader ${quantity(ticks, 'tick')} ago`);
    if (ticks < lastTick) group.tick(2);
  }
}

function expectIgnored(group: PreVoteGroup, from: number, to: number, why: string): void {
  const { role, term, vote, leader } = group.status(to);
  for (const request of requests(group, from, to)) {
    const { length } = withoutRefusals(group.responsesTo(to, request), term);
    const what = `${why}. Node ${from} sends it a ${messageName(request.msgType)} request for term ${request.term}`;
    check(length === 0, PROPERTY, () => `${what}. Expected no response, found ${length}.`);
    group.expect(to, { role, term, vote, leader }, PROPERTY, `${what}, which must change nothing`);
  }
}

/** A leader whose followers keep responding still ignores the requests after many election timeouts. */
async function leaderForALongTime(context: ScenarioContext): Promise<void> {
  const group = await PreVoteGroup.led(context, GROUP);
  const { term } = group.status(1);
  for (let ticks = 0; ticks < 3 * ELECTION_TICKS; ticks++) {
    group.tick(1);
    for (const from of [2, 3]) group.step(1, heartbeatResponse({ from, to: 1, term }));
    group.takeInFlight();
    expectIgnored(group, 3, 1, `Node 1 has led for ${quantity(ticks + 1, 'more tick')}`);
  }
}

/** Node 3 cannot hear the leader, and keeps asking the leader or a follower. Neither may give in at some time. */
async function askedForLong(context: ScenarioContext, to: number): Promise<void> {
  const group = await PreVoteGroup.led(context, GROUP);
  const { role, term } = group.status(to);
  const signOfLife = to === 1 ? heartbeatResponse({ from: 2, to, term }) : heartbeat({ from: 1, to, term });
  const asked = requests(group, 3, to);
  const ticks = padding(context, 'ticks with requests');
  const what = (count: number): string =>
    `Node ${to}, a ${role}, has heard from node ${signOfLife.from} for ${quantity(count, 'tick')}, and got a ` +
    'request of node 3 after each';
  group.repeatUnheard(to, `${quantity(ticks, 'tick')}, each with a request of node 3`, ticks, (node, i) => {
    node.tick();
    node.step(signOfLife);
    node.takeMessages();
    node.step(asked[i % asked.length]!);
    const { length } = withoutRefusals(node.takeMessages(), term);
    check(length === 0, PROPERTY, () => `${what(i + 1)}. Expected no response, found ${length}.`);
  });
  group.expect(to, { role, term, leader: 1 }, PROPERTY, what(ticks));
}

async function silentLeader(context: ScenarioContext, ticks = ELECTION_TICKS + 1): Promise<void> {
  for (const position of [0, 1, 2, 3]) {
    // Use the longest timeout, so that node 2 does not start its own pre-vote.
    const group = await PreVoteGroup.led(context, { ...GROUP, random: (bound) => bound - 1 });
    group.tick(2, ticks);
    expectAnswered(group, requests(group, 3, 2)[position]!, `Node 2 has not heard from its leader for ${ticks} ticks`);
  }
}

async function noLeader(context: ScenarioContext): Promise<void> {
  for (const position of [0, 1, 2, 3]) {
    const group = await PreVoteGroup.start(context, GROUP);
    expectAnswered(group, requests(group, 3, 2)[position]!, 'Node 2 has started, and knows no leader');
  }
}

function expectAnswered(group: PreVoteGroup, request: Message, why: string): void {
  const { to, from, term, msgType } = request;
  const agrees = group.responsesTo(to, request).some(({ reject }) => !reject);
  const asked = `a ${messageName(msgType)} request for term ${term}`;
  const what = `${why}. Node ${from}, whose log is up to date, sends it ${asked}`;
  check(agrees, PROPERTY, () => `${what}. Expected the answer yes, found none.`);
}
