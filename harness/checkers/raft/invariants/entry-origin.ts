import type { DurableLogs } from '#harness/checkers/raft/durable-log';
import { type NodeChange, type NodeView, entryAt, lastIndexOf } from '#harness/checkers/raft/node-view';
import { capitalized, nodeWord } from '#harness/checkers/raft/invariants/print-nodes';
import { type ActorOfNode, type RaftInvariant, nodeActor, violated } from '#harness/checkers/raft/raft-invariant';
import type { RaftState } from '#kit/raft/state';
import type { Entry } from '#kit/wire/raft';

/** Only the leader of a term creates entries of this term. All other nodes receive them. */
export class EntryOrigin implements RaftInvariant {
  /** For each index, the terms of all entries that any log has had there. */
  private readonly known: Set<number>[] = [];

  constructor(
    private readonly durable: DurableLogs,
    private readonly actorOf: ActorOfNode = nodeActor,
  ) {}

  check({ after, firstChanged, isSameIncarnation }: NodeChange): void {
    for (let index = firstChanged; index <= lastIndexOf(after); index++) {
      const { term } = entryAt(after, index)!;
      const terms = (this.known[index] ??= new Set());
      if (terms.has(term)) continue;
      // Skip a node that has just restarted: its entries came from its own disk.
      if (isSameIncarnation && !mayCreate(after, term)) this.checkReceived(after, index, term);
      terms.add(term);
    }
  }

  sendsEntries(sender: Readonly<RaftState>, entries: readonly Entry[]): void {
    for (const { index, term } of entries) if (mayCreate(sender, term)) (this.known[index] ??= new Set()).add(term);
  }

  /**
   * Checks a received entry that has not been seen in any log before. The entry must be on the disk of another member:
   * its leader may have crashed right after sending it.
   */
  private checkReceived({ node, role, term: nodeTerm, members }: NodeView, index: number, term: number): void {
    if (members.some((member) => member !== node && this.durable(member).has(index, term))) return;
    const message =
      `${capitalized(this.actorOf(node))}, a ${role} in term ${nodeTerm}, ` +
      `has a new entry ${index} of term ${term} in its log. ` +
      `Expected that only the leader of term ${term} creates entries of this term, ` +
      `found that no other ${nodeWord(this.actorOf(node))} has had this entry.`;
    throw violated('entries from the leader', 'section 5.3', message, () => ({ index }));
  }
}

function mayCreate({ role, term }: Pick<NodeView, 'role' | 'term'>, termOfEntry: number): boolean {
  return role === 'leader' && term === termOfEntry;
}
