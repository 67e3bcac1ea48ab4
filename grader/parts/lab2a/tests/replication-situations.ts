/** Goal: the rules for appends, commits and proposals hold in every role, with and without a known leader. */
import { entriesOf, storageWith } from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedNode } from '#grader/parts/scenarios/raft/scripted-node';
import { FIVE_MEMBERS, type NodeSituation, enter } from '#grader/parts/scenarios/raft/situations';
import { check, checkEqual, checkRefused } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { describeMessage, makeMessage } from '#kit/raft/message';
import { type Message, MessageType } from '#kit/wire/raft';

type LastEntry = Pick<Message, 'index' | 'logTerm'>;

/** A message of a leader whose log has the node's `last` entry, and has committed it. */
interface Input {
  readonly msgType: MessageType;
  readonly fields: (last: LastEntry, term: number) => Partial<Message>;
  readonly isRejected?: boolean;
}

const INPUTS: readonly Input[] = [
  {
    msgType: MessageType.MsgAppend,
    fields: (last, term) => ({ ...last, entries: entriesOf([term], last.index + 1), commit: last.index }),
  },
  {
    msgType: MessageType.MsgAppend,
    fields: ({ index }, term) => ({ index: index + 5, logTerm: term, commit: index }),
    isRejected: true,
  },
  { msgType: MessageType.MsgHeartbeat, fields: ({ index }) => ({ commit: index }) },
];

function startNode(context: ScenarioContext, property: Property): Promise<ScriptedNode> {
  const options = { members: FIVE_MEMBERS, storage: storageWith([1]), property, config: { checkQuorum: true } };
  return ScriptedNode.start(context, options);
}

export async function followsLeaderAnywhere(context: ScenarioContext, situation: NodeSituation): Promise<void> {
  const node = await startNode(context, 'appends');
  for (const ahead of situation.hasWon ? [1] : [0, 1]) {
    for (const { msgType, fields, isRejected = false } of INPUTS) {
      const last = node.node.lastEntry();
      enter(node, situation);
      const before = node.status;
      const term = before.term + ahead;
      const message = makeMessage(msgType, 1, { from: 2, term, ...fields(last, term) });
      node.node.step(message);
      const what = `Node 1, ${situation.who} in term ${before.term}, received ${describeMessage(message)}`;
      const vote = ahead === 0 ? before.vote : 0;
      const lastIndex = message.entries[0]?.index ?? before.lastIndex;
      const commit = isRejected ? before.commit : last.index;
      node.expectStatus({ role: 'follower', term, vote, leader: 2, lastIndex, commit }, what);
      const isAnswered = node.node.takeMessages().some(({ to, reject }) => to === 2 && reject === isRejected);
      check(isAnswered, 'appends', () => `${what}. Expected a response with reject ${isRejected}, found none.`);
      const { electionElapsed } = node.node.inspect();
      checkEqual(electionElapsed, 0, 'election timeout', `${what}. Expected a restarted timer, with electionElapsed`);
    }
  }
}

export async function ignoresOldTermAnywhere(context: ScenarioContext, situation: NodeSituation): Promise<void> {
  const node = await startNode(context, 'terms');
  const last = node.node.lastEntry();
  enter(node, situation);
  const { role, term, leader, lastIndex, commit } = node.status;
  const messages = [
    ...INPUTS.map(({ msgType, fields }) => makeMessage(msgType, 1, { from: 2, ...fields(last, term - 1) })),
    ...[2, 3].map((from) => makeMessage(MessageType.MsgAppendResponse, 1, { from, index: lastIndex })),
  ].map((message) => ({ ...message, term: term - 1 }));
  for (const message of messages) {
    node.node.step(message);
    const what = `Node 1, ${situation.who} in term ${term}, received ${describeMessage(message)}`;
    node.expectStatus({ role, term, leader, lastIndex, commit }, what);
  }
}

export async function refusesProposalAnywhere(context: ScenarioContext, situation: NodeSituation): Promise<void> {
  if (situation.role === 'leader') return;
  const node = await startNode(context, 'proposals');
  enter(node, situation);
  const { lastIndex } = node.status;
  await checkRefused('NotLeader', 'proposals', `Node 1 is ${situation.who}: a proposal`, () => node.propose('x'));
  node.expectStatus({ lastIndex }, `Node 1, ${situation.who}, has refused a proposal`);
}
