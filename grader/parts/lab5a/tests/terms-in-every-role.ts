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
import { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';
import { NODE_SITUATIONS, type NodeSituation, enter } from '#grader/parts/scenarios/raft/situations';
import { forgetsVote } from '#harness/checkers/raft/harm';
import { checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import { makeMessage, messageName } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';

import { PRE_VOTE_CONFIG, ROUND, preVote } from './pre-vote-group';

const PROPERTY = 'lower terms';

/** With PreVote, a follower can also be in a round of its own. */
const ASKING: NodeSituation = { who: 'a follower that asks for pre-votes', role: 'follower', vote: 0, leader: 0 };
export const SITUATIONS: readonly NodeSituation[] = [...NODE_SITUATIONS, ASKING];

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

export async function checkTermsInRole(context: ScenarioContext, situation: NodeSituation): Promise<void> {
  const storage = storageWith([1, 2], { term: 5 });
  const node = await ScriptedNode.start(context, { storage, property: PROPERTY, config: PRE_VOTE_CONFIG });
  const gap = 1 + padding(context, 'terms in between');
  for (const makeLater of WITH_REAL_TERM) {
    enter(node, situation);
    if (situation === ASKING) {
      node.node.campaign();
      // The timer must have begun, so that a restart of it shows.
      node.tick(2);
    }
    const { term } = node.status;
    const earlier = { from: 3, to: 1, term: term - 1 };
    const later = { from: 3, to: 1, term: term + gap };
    const stale = [...WITH_REAL_TERM, voteRequest, vote, preVote].map((make) => make(earlier));
    const timeoutNow = makeMessage(MessageType.MsgTimeoutNow, 1, earlier);
    const askedAbout = [answer(earlier, false), answer(later, false), preVote(later)];
    for (const message of [...stale, timeoutNow, ...askedAbout]) expectNoEffect(node, situation, message);

    const message = makeLater(later);
    const what = describeArrival(node, situation, message);
    node.node.step(message);
    node.expectStatus({ role: 'follower', term: later.term, vote: 0 }, what);
  }
}

function expectNoEffect(node: ScriptedNode, situation: NodeSituation, message: Message): void {
  const state = node.node.inspect();
  const { term, vote: voted, leader, electionElapsed } = state;
  const before = { role: state.role, term, vote: voted, leader };
  const what = `${describeArrival(node, situation, message)}, which must change nothing`;
  node.node.step(message);
  node.expectStatus(before, what, () => ({ unsafe: forgetsVote(before, node.status) }));
  checkEqual(state.electionElapsed, electionElapsed, PROPERTY, `${what}. Expected that electionElapsed stays`);
}

function describeArrival(node: ScriptedNode, { who }: NodeSituation, { msgType, reject, term }: Message): string {
  const kind =
    msgType === MessageType.MsgPreVoteResp ? `answer ${reject ? 'no' : 'yes'}` : `${messageName(msgType)} message`;
  return `Node 1 is ${who} in term ${node.status.term}. Node 3 sends it the ${kind} of term ${term}`;
}
