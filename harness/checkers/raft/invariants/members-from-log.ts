import { equalValues } from '#harness/checkers/difference';
import { type NodeChange, type NodeView, groupsOf } from '#harness/checkers/raft/node-view';
import { type RaftInvariant, violated } from '#harness/checkers/raft/raft-invariant';
import { printNodes } from '#harness/checkers/raft/invariants/print-nodes';

/**
 * Nodes that have applied the same entries have the same members and voters, in ascending order: nothing but an applied
 * entry changes them.
 */
export class MembersFromLog implements RaftInvariant {
  /** For each applied index, the view of the first node that was observed with that applied index. */
  private readonly known: NodeView[] = [];

  check({ after }: NodeChange): void {
    // A new peer has no members before it installs its first snapshot.
    if (after.applied === 0) return;
    const other = (this.known[after.applied] ??= after);
    if (!equalValues(other.members, after.members))
      throw differ('members', after, after.members.join(', ') || 'none', other, printNodes(other.members));
    if (!equalValues(other.groups, after.groups))
      throw differ('voters', after, printGroups(after), other, printGroups(other));
  }
}

function differ(what: string, after: NodeView, found: string, other: NodeView, expected: string): Error {
  const message =
    `Node ${after.node} has the ${what} ${found} at applied index ${after.applied}. ` +
    `Expected the ${what} of node ${other.node} at this index: ${expected}.`;
  return violated('membership', 'section 6', message, () => ({ unsafe: !equalValues(voters(after), voters(other)) }));
}

/** Majorities depend neither on the order of the voters nor on the learners. */
function voters(view: NodeView): number[][] {
  return groupsOf(view).map((group) => [...new Set(group)].sort((a, b) => a - b));
}

function printGroups({ groups = [] }: NodeView): string {
  return groups.map((group) => printNodes(group)).join(' and ');
}
