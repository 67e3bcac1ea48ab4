import { addNode } from '#grader/parts/scenarios/raft/changes';
import { changeEntry } from '#grader/parts/scenarios/raft/drawn-storage';
import { entriesOf, repeated } from '#grader/parts/scenarios/raft/fake-messages';
import type { ScenarioContext } from '#harness/scenario/context';
import { makeEntry } from '#kit/raft/message';
import { MessageType } from '#kit/wire/raft';

import { MemberNode } from './member-node';

/** An event at which a node may search its log for changes. */
export type Search = (node: MemberNode) => void;

export const SEARCHES: readonly Search[] = [
  (node) => node.tick(1),
  (node) => node.becomeCandidate(),
  (node) => node.win(),
];

/**
 * Node 1 has seen that its log has no change. Then node 3 leads, and replaces the entries with equally many others.
 * @returns the node, and the index of its last entry, which is an uncommitted change
 */
export async function afterReplacedEntries(
  context: ScenarioContext,
  search: Search,
): Promise<{ readonly node: MemberNode; readonly index: number }> {
  const node = await MemberNode.found(context, [1, 2, 3, 4, 5]);
  const { lastIndex: index, term: logTerm } = node.status;
  node.receive(logTerm + 1, [makeEntry(logTerm + 1, index + 1), ...entriesOf([logTerm + 1], index + 2)], index);
  node.settle();
  search(node);
  node.settle();

  const [term, last] = [node.status.term + 1, node.status.lastIndex];
  const between = entriesOf(repeated(term, last - index - 2), index + 2);
  const entries = [makeEntry(term, index + 1), ...between, changeEntry(term, last, addNode(6))];
  node.step(MessageType.MsgAppend, 3, { term, index, logTerm, entries, commit: last - 1 });
  node.settle();
  return { node, index: last };
}
