import type { DurableLog } from '#harness/checkers/raft/durable-log';
import {
  type NodeChange,
  type ViewedEntry,
  entryAt,
  isCommitVolatile,
  isSameEntry,
  lastIndexOf,
  printContents,
} from '#harness/checkers/raft/node-view';
import { capitalized } from '#harness/checkers/raft/invariants/print-nodes';
import { type ActorOfNode, type RaftInvariant, nodeActor, violated } from '#harness/checkers/raft/raft-invariant';

/** No two nodes commit different entries at the same index. */
export class StateMachineSafety implements RaftInvariant {
  /** The committed entries. The position in the array is the index of the entry. */
  private readonly committed: (ViewedEntry & { readonly node: number })[] = [];

  constructor(
    private readonly durable: (node: number) => Pick<DurableLog, 'has'>,
    private readonly actorOf: ActorOfNode = nodeActor,
  ) {}

  check(change: NodeChange): void {
    const { before, after, firstChanged, isSameIncarnation } = change;
    if (after.commit > lastIndexOf(after)) {
      const message =
        `The commit index of ${this.actorOf(after.node)} is ${after.commit}. ` +
        `Expected an index of its log, found that its log ends at ${lastIndexOf(after)}.`;
      throw violated('state machine safety', 'figure 3; section 5.4.3', message);
    }
    const same = isSameIncarnation ? Math.min(before!.commit, firstChanged - 1) : 0;
    for (let index = Math.max(same, after.start) + 1; index <= after.commit; index++) {
      if (isCommitVolatile(change, index, this.durable)) continue;
      this.compare(index, entryAt(after, index)!, after.node);
    }
  }

  private compare(index: number, entry: ViewedEntry, node: number): void {
    const other = (this.committed[index] ??= { ...entry, node });
    if (isSameEntry(other, entry)) return;
    const [found, expected] =
      entry.term === other.term ? printContents(entry, other).map((text) => ` with ${text}`) : ['', ''];
    const message =
      `${capitalized(this.actorOf(node))} committed its entry ${index} of term ${entry.term}${found}. Expected the ` +
      `entry that ${this.actorOf(other.node)} had committed at this index, of term ${other.term}${expected}.`;
    throw violated('state machine safety', 'figure 3; section 5.4.3', message, () => ({ index }));
  }
}
