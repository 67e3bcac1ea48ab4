/** Goal: this part's rules about messages hold in every role, with and without a known leader. */
import { foundersStorage, logStart } from '#grader/parts/scenarios/raft/changes';
import { FIVE_MEMBERS, type NodeSituation, enter } from '#grader/parts/scenarios/raft/situations';
import { checkEqual } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Property } from '#harness/verdict/property';
import { messageName } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';

import { MemberNode } from './member-node';

/** A member, and a node that node 1 does not know as one. */
const SENDERS = [3, 9];

/** How far the term of a message is ahead of the node's. */
const TERMS_AHEAD = [-1, 0, 1];

function startNode(context: ScenarioContext, property: Property): Promise<MemberNode> {
  const storage = foundersStorage(FIVE_MEMBERS, logStart(context));
  return MemberNode.start(context, { storage, property, config: { checkQuorum: true } });
}

/** The timer restarted two ticks ago, so a node that knows a leader has a working leader. */
export async function ignoresOnlyStrangers(context: ScenarioContext, situation: NodeSituation): Promise<void> {
  const node = await startNode(context, 'removed members');
  const last = node.node.lastEntry();
  for (const from of SENDERS) {
    for (const ahead of TERMS_AHEAD) {
      enter(node, situation);
      const { term } = node.status;
      node.step(MessageType.MsgRequestVote, from, { term: term + ahead, ...last });
      const isIgnored = !FIVE_MEMBERS.includes(from) && situation.leader !== 0;
      const what = `Node 1 is ${situation.who} in term ${term}. Node ${from} requests its vote in term ${term + ahead}`;
      const responds = node.node.takeMessages().length > 0;
      checkEqual(responds, !isIgnored, 'removed members', `${what}. The members are 1 to 5. Expected a response:`);
      node.expectStatus({ term: isIgnored ? term : term + Math.max(0, ahead) }, what);
    }
  }
  for (const type of [MessageType.MsgHeartbeat, MessageType.MsgAppend, MessageType.MsgRequestVoteResponse]) {
    enter(node, situation);
    const term = node.status.term + 1;
    node.step(type, 9, { term, reject: type === MessageType.MsgRequestVoteResponse });
    node.expectStatus(
      { term },
      `Node 1 is ${situation.who}. A non-member sends a ${messageName(type)} of term ${term}`,
    );
  }
}

export async function timeoutNowAnywhere(context: ScenarioContext, situation: NodeSituation): Promise<void> {
  const node = await startNode(context, 'timeout now');
  for (const ahead of TERMS_AHEAD) {
    // A candidate may ignore the message of its term, and no other node leads a term that node 1 has won.
    if (ahead === 0 && (situation.role === 'candidate' || situation.hasWon)) continue;
    enter(node, situation);
    const { role, term, leader } = node.status;
    node.step(MessageType.MsgTimeoutNow, 2, { term: term + ahead });
    const what = `Node 1, ${situation.who} in term ${term}, received a MsgTimeoutNow of term ${term + ahead}`;
    node.expectStatus(ahead < 0 ? { role, term, leader } : { role: 'candidate', term: term + ahead + 1 }, what);
  }
}
