/** A candidate can apply a change, because a store also learns of commits from peers that do not lead. */
import { removeNode } from '#grader/parts/scenarios/raft/changes';
import { changeEntry } from '#grader/parts/scenarios/raft/drawn-storage';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { MessageType } from '#kit/wire/raft';

import { MemberNode } from './member-node';

/** Node 1 campaigns among the members 1 to 4, gets the vote of node 4, and then learns that node 4 is removed. */
export async function needsRemainingMembers(context: ScenarioContext): Promise<void> {
  const node = await MemberNode.found(context, [1, 2, 3, 4]);
  const removal = changeEntry(node.status.term + 1, node.status.lastIndex + 1, removeNode(4));
  node.receive(removal.term, [removal], removal.index - 1);
  node.settle();
  node.becomeCandidate();
  node.settle();
  node.answer(MessageType.MsgRequestVoteResponse, 4);
  node.node.learnCommitted(removal);
  node.settle();
  node.answer(MessageType.MsgRequestVoteResponse, 3, { reject: true });
  check(
    node.status.role !== 'leader',
    'membership',
    () =>
      'Node 4 voted for node 1 and was removed, and node 3 refused its vote. Expected that node 1 does not lead ' +
      'the members 1, 2 and 3 with only its own vote, found a leader.',
    alwaysUnsafe,
  );
}
