/**
 * Goal: the rules about messages hold in every role, with and without a known leader. Method: give a node in each
 * situation each kind of message, and compare its state, its response and its timer with `ElectionModel`.
 */
import { SLOW_REPETITIONS_MAX } from '#grader/parts/scenarios/raft/extremes';
import {
  type Envelope,
  appendMessage,
  appendRejection,
  appendResponse,
  heartbeat,
  heartbeatResponse,
  snapshot,
  storageWith,
  vote,
  voteRequest,
} from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';
import { FIVE_MEMBERS, type NodeSituation, enter } from '#grader/parts/scenarios/raft/situations';
import { forgetsVote } from '#harness/checkers/raft/harm';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { padding } from '#harness/scenario/padding';
import type { Property } from '#harness/verdict/property';
import { quantity } from '#kit/quantity';
import { describeMessage, makeMessage } from '#kit/raft/message';
import type { RaftState } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';

import { ElectionModel, type Standing, isResponse, provesLeader } from './election-model';
import { answersOldRequest } from './scenarios/old-requests';

/** The node's log is 1@1 2@1 3@2. */
const LOG = [1, 1, 2];
const LAST_ENTRY = { index: 3, logTerm: 2 };
const BEHIND = { index: 9, logTerm: 1 };

const KINDS: readonly ((envelope: Envelope) => Message)[] = [
  (envelope) => voteRequest(envelope, LAST_ENTRY),
  (envelope) => voteRequest(envelope, BEHIND),
  (envelope) => vote(envelope),
  (envelope) => vote(envelope, true),
  (envelope) => heartbeat(envelope),
  (envelope) => heartbeatResponse(envelope),
  (envelope) => appendMessage(envelope, { ...LAST_ENTRY, commit: 3 }),
  (envelope) => appendResponse(envelope, 3),
  (envelope) => appendRejection(envelope, 0),
  (envelope) => snapshot(envelope, 9, 2),
  ({ from, to, term }) => makeMessage(MessageType.MsgTimeoutNow, to, { from, term }),
];

/** Each kind comes from node 2, which leads in some situations, from another member, and from a non-member. */
const DELIVERIES = KINDS.flatMap((make) => [2, 3, 9].map((from) => ({ make, from })));

export async function earlierTermAnywhere(context: ScenarioContext, situation: NodeSituation): Promise<void> {
  const distance = 1 + padding(context, 'more terms');
  const node = await startNode(context, 'terms', distance);
  enter(node, situation);
  for (const { make, from } of context.inputs.some(`messages to ${situation.who}`, DELIVERIES)) {
    const message = make({ from, to: 1, term: node.status.term - distance });
    const before = describeRoleState(node.node.inspect());
    deliver(node, message, situation, 'terms');
    const after = describeRoleState(node.node.inspect());
    check(
      after === before,
      'terms',
      () => `Node 1, ${situation.who}, received ${describeMessage(message)}. Expected still ${before}; found ${after}.`,
    );
  }
}

export async function currentTermAnywhere(context: ScenarioContext, situation: NodeSituation): Promise<void> {
  const node = await startNode(context, 'elections');
  for (const { make, from } of context.inputs.some(`messages to ${situation.who}`, DELIVERIES)) {
    enter(node, situation);
    const message = make({ from, to: 1, term: node.status.term });
    const hasOtherLeader = situation.hasWon || (situation.leader !== 0 && situation.leader !== from);
    if (!provesLeader(message) || !hasOtherLeader) deliver(node, message, situation, 'elections');
  }
}

/** A node that was cut off for a long time is many terms ahead or behind. */
export async function laterTermAnywhere(context: ScenarioContext, situation: NodeSituation): Promise<void> {
  const distance = 1 + padding(context, 'more terms');
  const node = await startNode(context, 'terms');
  for (const { make, from } of context.inputs.some(`messages to ${situation.who}`, DELIVERIES)) {
    enter(node, situation);
    deliver(node, make({ from, to: 1, term: node.status.term + distance }), situation, 'terms');
  }
}

/** The responses are lost, so the same requests arrive again and again. */
export async function rejectsEveryTime(context: ScenarioContext, situation: NodeSituation): Promise<void> {
  const node = await startNode(context, 'terms');
  enter(node, situation);
  const current = { from: 3, to: 1, term: node.status.term };
  const old = { ...current, term: current.term - 1 };
  const requests = [heartbeat(old), appendMessage(old, LAST_ENTRY), voteRequest(old), voteRequest(current, BEHIND)];
  node.repeat(padding(context, 'repetitions', SLOW_REPETITIONS_MAX), (count) => {
    for (const request of requests) node.node.step(request);
    const found = node.node.takeMessages().length;
    check(
      found >= requests.length,
      'terms',
      () =>
        `Node 1, ${situation.who}, has rejected the same ${requests.length} requests ${quantity(count - 1, 'time')}. ` +
        `Expected a response to each of them again, found ${quantity(found, 'response')}.`,
    );
  });
  for (const request of requests) deliver(node, request, situation, 'terms');
  deliver(node, voteRequest({ ...current, term: current.term + 1 }, LAST_ENTRY), situation, 'votes');
}

/** @param earlierTerms the number of terms between the node's last entry and its own term */
function startNode(context: ScenarioContext, property: Property, earlierTerms = 1): Promise<ScriptedNode> {
  const storage = storageWith(LOG, { term: LAST_ENTRY.logTerm + earlierTerms });
  const config = { replicates: false, checkQuorum: true, heartbeatTicks: 3 };
  return ScriptedNode.start(context, { members: FIVE_MEMBERS, storage, property, config });
}

/** Checks the node's role, term, vote and leader after a message, then its response, and then its timer. */
function deliver(node: ScriptedNode, message: Message, { who }: NodeSituation, property: Property): void {
  const before = node.status;
  const { electionElapsed } = node.node.inspect();
  const model = new ElectionModel(before, { index: LAST_ENTRY.index, term: LAST_ENTRY.logTerm });
  model.tick();
  node.node.step(message);
  const after = node.status;
  const responses = node.node.takeMessages().filter(isResponse);
  const grants = responses.some(({ msgType, reject }) => msgType === MessageType.MsgRequestVoteResponse && !reject);
  // If the contract allows two outcomes, the model takes the one that the node has chosen.
  const expected = model.isFreeToRefuse(message) ? model.decide(message, grants) : model.receive(message, after);
  const expect = (isRight: boolean, violated: Property, expectation: () => string): void =>
    check(
      isRight,
      violated,
      () => `Node 1, ${who} in term ${before.term}, received ${describeMessage(message)}. Expected ${expectation()}.`,
      () => ({ actors: ['node 1'], unsafe: forgetsVote(before, after) || (grants && model.vote !== message.from) }),
    );

  const [wanted, found] = [describeStanding(model), describeStanding(after)];
  expect(found === wanted, property, () => `${wanted}; found ${found}`);

  const isRight = (response: Message): boolean => {
    if (response.to !== message.from) return false;
    if (message.term < before.term) return answersOldRequest(message, response);
    return response.msgType === expected?.msgType && response.reject === expected.reject;
  };
  const isAnswered = responses.length > 0 && responses.every(isRight);
  expect(expected === undefined ? responses.length === 0 : isAnswered, property, () => {
    const response = expected ? `a ${MessageType[expected.msgType]} with reject ${expected.reject}` : 'no response';
    return `${response}, found ${responses.map((sent) => describeMessage(sent)).join(', ') || 'none'}`;
  });

  const timer = grants ? 'restarts' : model.timer;
  const elapsed = node.node.inspect().electionElapsed;
  const wantedElapsed = timer === 'restarts' ? 0 : electionElapsed;
  expect(
    timer === 'may restart' || elapsed === wantedElapsed,
    message.term < before.term ? 'terms' : 'election timeout',
    () => `that its timer ${timer}, with electionElapsed ${wantedElapsed}; found ${elapsed}`,
  );
}

function describeStanding({ role, term, vote: voted, leader }: Standing): string {
  return `${role}, term ${term}, vote ${voted}, leader ${leader}`;
}

/** The fields that a message of an earlier term could change without a visible effect at first. */
function describeRoleState({ electionTimeout, heartbeatElapsed, votes, progress, log }: RaftState): string {
  const answers = [...votes].map(([id, isGranted]) => `${id} ${isGranted}`);
  const active = [...progress].filter(([, member]) => member.active).map(([id]) => id);
  return (
    `electionTimeout ${electionTimeout}, heartbeatElapsed ${heartbeatElapsed}, votes [${answers.join(', ')}], ` +
    `active [${active.join(', ')}], commit ${log.committed}`
  );
}
