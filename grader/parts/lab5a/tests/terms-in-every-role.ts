/**
 * Goal: the rules about the term of a message hold in every role, whether or not the node knows a leader. Method: bring
 * a node into each role, and send it each kind of message with an earlier term, and each with a later one.
 */
import {
  type Envelope,
  appendMessage,
  appendResponse,
  heartbeat,
  heartbeatResponse,
  storageWith,
  vote,
  voteRequest,
} from '#grader/parts/scenarios/raft/fake-messages';
import { ELECTION_TICKS } from '#grader/parts/scenarios/raft/scripted-group';
import { forgetsVote } from '#harness/checkers/raft/harm';
import { checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { makeMessage, messageName } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';

import { PreVoteGroup, ROUND, preVote } from './pre-vote-group';

const PROPERTY = 'lower terms';
const TERM = 5;

interface Role {
  readonly name: string;
  /** Brings node 1 into the role. It is a follower that knows no leader. */
  readonly enter: (group: PreVoteGroup) => void;
}

function hearLeader(group: PreVoteGroup): void {
  group.step(1, heartbeat({ from: 2, to: 1, term: group.status(1).term }));
}

function campaign(group: PreVoteGroup): void {
  for (const { to: from, term, context } of group.tickUntilItSends(1))
    group.step(1, makeMessage(MessageType.MsgPreVoteResp, 1, { from, term, context }));
}

function lead(group: PreVoteGroup): void {
  campaign(group);
  group.step(1, vote({ from: 2, to: 1, term: group.status(1).term }));
}

export const ROLES: readonly Role[] = [
  { name: 'a follower that knows no leader', enter: () => undefined },
  { name: 'a follower of node 2', enter: hearLeader },
  { name: 'a follower that asks for pre-votes', enter: (group) => void group.tickUntilItSends(1) },
  { name: 'a candidate', enter: campaign },
  { name: 'the leader', enter: lead },
];

function answer(envelope: Envelope, reject: boolean): Message {
  return makeMessage(MessageType.MsgPreVoteResp, envelope.to, { ...envelope, reject, context: ROUND });
}

/** The messages whose sender is in their term. A vote request is missing, because a node may ignore it. */
const WITH_REAL_TERM: readonly ((envelope: Envelope) => Message)[] = [
  (envelope) => answer(envelope, true),
  (envelope) => heartbeat(envelope),
  (envelope) => heartbeatResponse(envelope),
  (envelope) => appendMessage(envelope, { index: 0, logTerm: 0 }),
  (envelope) => appendResponse(envelope, 1),
  (envelope) => vote(envelope, true),
];

export async function checkTermsInRole(context: ScenarioContext, role: Role): Promise<void> {
  const group = await PreVoteGroup.start(context, { size: 3, storage: () => storageWith([1, 2], { term: TERM }) });
  const gap = 1 + padding(context, 'terms in between');
  for (const makeLater of WITH_REAL_TERM) {
    group.takeInFlight();
    role.enter(group);
    // The timer must have begun, so that a restart of it shows.
    group.tick(1, ELECTION_TICKS / 2);
    const { term } = group.status(1);
    const [earlier, later] = [term - 1, term + gap].map((each) => ({ from: 3, to: 1, term: each })) as [
      Envelope,
      Envelope,
    ];
    const stale = [...WITH_REAL_TERM, voteRequest, vote, preVote].map((make) => make(earlier));
    const timeoutNow = makeMessage(MessageType.MsgTimeoutNow, 1, earlier);
    const askedAbout = [answer(earlier, false), answer(later, false), preVote(later)];
    for (const message of [...stale, timeoutNow, ...askedAbout]) expectNoEffect(group, role, message);

    const message = makeLater(later);
    const what = describeArrival(group, role, message);
    group.step(1, message);
    group.expect(1, { role: 'follower', term: later.term, vote: 0 }, PROPERTY, what);
    // A response of one more term makes the node forget the leader that it may have now.
    group.step(1, heartbeatResponse({ ...later, term: later.term + 1 }));
  }
}

function expectNoEffect(group: PreVoteGroup, role: Role, message: Message): void {
  const state = group.driver(1).node.inspect();
  const { term, vote: voted, leader, electionElapsed } = state;
  const before = { role: state.role, term, vote: voted, leader };
  const what = `${describeArrival(group, role, message)}, which must change nothing`;
  group.responsesTo(1, message);
  group.expect(1, before, PROPERTY, what, () => ({ unsafe: forgetsVote(before, group.status(1)) }));
  checkEqual(state.electionElapsed, electionElapsed, PROPERTY, `${what}. Expected that electionElapsed stays`);
}

function describeArrival(group: PreVoteGroup, { name }: Role, { msgType, reject, term }: Message): string {
  const kind =
    msgType === MessageType.MsgPreVoteResp ? `answer ${reject ? 'no' : 'yes'}` : `${messageName(msgType)} message`;
  return `Node 1 is ${name} in term ${group.status(1).term}. Node 3 sends it the ${kind} of term ${term}`;
}
