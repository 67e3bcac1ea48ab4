import { CommittedByMajority } from '#harness/checkers/raft/invariants/committed-by-majority';
import { ElectionSafety } from '#harness/checkers/raft/invariants/election-safety';
import { LogMatching } from '#harness/checkers/raft/invariants/log-matching';
import { StateMachineSafety } from '#harness/checkers/raft/invariants/state-machine-safety';
import type { LocalState } from '#harness/exploration/local-histories';
import { type NodeView, termOf } from '#harness/checkers/raft/node-view';
import { type RaftInvariant, violated } from '#harness/checkers/raft/raft-invariant';

/** In an exploration, a node persists its whole state after each input, so every entry is durable. */
const ALL_DURABLE = { has: () => true };

/**
 * Checks the group's invariants on a pair of nodes. Pairs are enough, because each violation involves two nodes.
 * @throws RunFailed
 */
export function checkPair(one: LocalState, other: LocalState): void {
  for (const property of [new LogMatching(), new StateMachineSafety(() => ALL_DURABLE)]) {
    checkWhole(property, one.view);
    checkWhole(property, other.view);
  }
  checkLeaders(one, other);
  checkCompleteness(one, other);
  checkCompleteness(other, one);
}

/**
 * Checks that a leader commits only entries that a majority has (`CommittedByMajority`). The check is skipped if the
 * same input also applied a membership change, because it is then unknown which voters counted for which entry. The
 * other invariants still detect two disjoint majorities.
 * @param others the states of the group's nodes before the input; the input changed one node from `before` to `after`
 * @throws RunFailed
 */
export function checkCommit(
  others: readonly LocalState[],
  { view: before }: LocalState,
  { view: after }: LocalState,
): void {
  if (after.role !== 'leader' || after.commit <= before.commit || after.groups !== before.groups) return;
  const property = new CommittedByMajority(() => ({ has: () => false }));
  const unchanged = { firstChanged: Infinity, isSameIncarnation: true };
  for (const { view } of others) property.check({ before: view, after: view, ...unchanged });
  property.check({ before, after, ...unchanged });
}

/** Checks a node's whole state, as if it had changed from an empty state to `after` in one step. */
function checkWhole(property: RaftInvariant, after: NodeView): void {
  property.check({ before: undefined, after, firstChanged: after.start + 1, isSameIncarnation: false });
}

function checkLeaders(one: LocalState, other: LocalState): void {
  const property = new ElectionSafety();
  for (const { view, led } of [one, other])
    for (const term of led) checkWhole(property, { ...view, role: 'leader', term });
}

/** Leader completeness: entries that `other` knew to be committed in an earlier term are in the log of the leader. */
function checkCompleteness({ view: leader }: LocalState, { committed, node }: LocalState): void {
  if (leader.role !== 'leader') return;
  committed.forEach(({ term, inTerm }, i) => {
    const index = i + 1;
    const found = termOf(leader, index);
    if (inTerm >= leader.term || found === term) return;
    const message =
      `Node ${node} knew in term ${inTerm} that entry ${index} of term ${term} is committed. Expected it in the ` +
      `log of node ${leader.node}, the leader of term ${leader.term}, found ` +
      `${found === undefined ? 'no entry' : `an entry of term ${found}`}.`;
    throw violated('leader completeness', 'figure 3; section 5.4', message);
  });
}
