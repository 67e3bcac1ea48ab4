import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { TIMEOUTS } from '#grader/parts/scenarios/raft/election-settings';
import { paper } from '#grader/parts/scenarios/references';
import { check, checkEqual, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { NODE_SITUATIONS } from '#grader/parts/scenarios/raft/situations';
import { describeStatus } from '#harness/scenario/raft/describe-status';
import { forgetsVote } from '#harness/checkers/raft/harm';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { messageName } from '#kit/raft/message';
import type { Role } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import {
  appendResponse,
  type Envelope,
  heartbeat,
  heartbeatResponse,
  vote,
  voteRequest,
} from '#grader/parts/scenarios/raft/fake-messages';

import { forgetsLeadership, LATER_PARTS } from './election-later-parts';
import { earlierTermAnywhere, laterTermAnywhere, rejectsEveryTime } from './election-situations';
import { groupWith, ROLES } from './roles';

const PROPERTY = 'terms';

/**
 * Builders for each message type of part 2aa, and for the append response of part 2ab. Only the term of the append
 * response matters here.
 */
const MESSAGES: readonly ((envelope: Envelope) => Message)[] = [
  (envelope) => voteRequest(envelope),
  (envelope) => vote(envelope),
  (envelope) => vote(envelope, true),
  (envelope) => heartbeat(envelope),
  (envelope) => heartbeatResponse(envelope),
  (envelope) => appendResponse(envelope, 0),
];

/** Node 1 has `role`, and receives the message that `make` builds. */
interface Delivery {
  readonly role: Role;
  readonly make: (envelope: Envelope) => Message;
}

const DELIVERIES: readonly Delivery[] = ROLES.flatMap((role) => MESSAGES.map((make) => ({ role, make })));

export const higherTerm = gradedTest('lab2aa', 'higher-term', {
  title:
    'If a node receives a message with a higher term, the node becomes a follower in that term and clears its vote',
  points: 1,
  settings: [LATER_PARTS],
  references: paper('section 5.1'),
  docsAnchor: 'terms',
  cases: () => [
    testCase('A node becomes a follower in any higher term that it sees', followsHigherTerm, { each: DELIVERIES }),
    testCase('Stepping down clears progress and transferTarget', forgetsLeadership, { onlyWith: LATER_PARTS }),
    testCase('The rules for a higher term hold with and without a leader or a vote', laterTermAnywhere, {
      each: NODE_SITUATIONS,
    }),
  ],
});

async function followsHigherTerm(context: ScenarioContext, { role, make }: Delivery): Promise<void> {
  // The setup holds elections until node 1 has the role. If a failure names this line, one of them has gone wrong.
  const group = await groupWith(context, role, { size: 3, replicates: false, checkQuorum: true });
  // A node adopts a later term even with `checkQuorum`: a leader has no lease during which it could ignore later terms.
  const message = make({ from: 3, to: 1, term: group.status(1).term + 3 });
  group.step(1, message);
  const { role: now, term, vote: voted, leader } = group.status(1);
  const { msgType } = message;
  const what = `A ${role} received a message (${messageName(msgType)}) of the higher term ${message.term} from node 3`;
  const leadsUnelected = now === 'leader' && term === message.term;
  check(
    now === 'follower' && term === message.term,
    PROPERTY,
    () => `${what}. Expected a follower in that term, found ${now} in term ${term}.`,
    () => ({ unsafe: leadsUnelected }),
  );
  // The new term has no vote and no leader, unless the message itself asks for the vote or comes from the leader.
  const votes = msgType === MessageType.MsgRequestVote ? 3 : 0;
  check(voted === votes, PROPERTY, () => `${what}. Expected vote ${votes} in the new term (0: none), found ${voted}.`);
  const leads = msgType === MessageType.MsgHeartbeat ? 3 : 0;
  check(
    leader === leads,
    PROPERTY,
    () => `${what}. Expected leader ${leads} in the new term (0: unknown), found ${leader}.`,
  );
}

export const lowerTerm = gradedTest('lab2aa', 'lower-term', {
  title:
    'A message with a lower term changes nothing. If the message is a request, the node responds with its current term',
  points: 1,
  settings: TIMEOUTS,
  references: paper('section 5.1'),
  docsAnchor: 'terms',
  cases: () => [
    testCase('A lower term changes nothing, but a request is answered', staysUnchanged, { each: DELIVERIES }),
    testCase('Heartbeats of a deposed leader do not restart the election timer', keepsItsTimer),
    testCase('A candidate does not count votes of an earlier term', ignoresOldVotes),
    testCase('The rules for a lower term hold with and without a leader or a vote', earlierTermAnywhere, {
      each: NODE_SITUATIONS,
    }),
    testCase('A node rejects a request every time, however often it arrives', rejectsEveryTime, {
      each: NODE_SITUATIONS,
      onlyWith: PADDING,
    }),
  ],
});

async function staysUnchanged(context: ScenarioContext, delivery: Delivery): Promise<void> {
  const group = await groupWith(context, delivery.role, { size: 3, replicates: false });
  const status = group.status(1);
  const before = { ...status, members: [...status.members] };
  const { role, term } = before;
  const message = delivery.make({ from: 3, to: 1, term: term - 1 });
  const responses = group.responsesTo(1, message);
  const what = `A ${role} in term ${term} received a message (${messageName(message.msgType)}) of term ${term - 1}`;
  checkSame(group.status(1), before, PROPERTY, {
    print: describeStatus,
    message: (expected, found) => `${what}. Expected the unchanged status ${expected}, found ${found}.`,
    about: () => ({ unsafe: forgetsVote(before, group.status(1)) }),
  });
  const isRequest = message.msgType === MessageType.MsgRequestVote || message.msgType === MessageType.MsgHeartbeat;
  if (isRequest) {
    // The term of the response tells an outdated leader or candidate to step down.
    const tellsTerm = responses.some((response) => response.to === 3 && response.term === term);
    check(tellsTerm, PROPERTY, () => `${what}. Expected a response with term ${term} to node 3, found none.`);
  }
  const grants = responses.find(({ msgType, reject }) => msgType === MessageType.MsgRequestVoteResponse && !reject);
  check(grants === undefined, PROPERTY, () => `${what}. Expected no vote, found a granted vote.`, alwaysUnsafe);
}

async function keepsItsTimer(context: ScenarioContext): Promise<void> {
  const group = await groupWith(context, 'follower', { size: 3, replicates: false });
  const { term } = group.status(1);
  for (let tick = 0; tick < 2 * group.electionTicks; tick++) {
    group.step(1, heartbeat({ from: 3, to: 1, term: term - 1 }));
    group.takeInFlight();
    group.tick(1);
    if (group.inFlight.length > 0) return;
  }
  check(
    false,
    PROPERTY,
    () =>
      'A follower received only heartbeats of an earlier term. ' +
      `Expected an election within ${2 * group.electionTicks} ticks, found none.`,
  );
}

async function ignoresOldVotes(context: ScenarioContext): Promise<void> {
  const group = await groupWith(context, 'candidate', { size: 3, replicates: false });
  const { term } = group.status(1);
  for (const from of [2, 3]) group.step(1, vote({ from, to: 1, term: term - 1 }));
  const { role } = group.status(1);
  const leadsUnelected = role === 'leader';
  checkEqual(
    role,
    'candidate',
    PROPERTY,
    `A candidate of term ${term} received two votes of term ${term - 1}. Expected it to stay`,
    undefined,
    () => ({ unsafe: leadsUnelected }),
  );
}
