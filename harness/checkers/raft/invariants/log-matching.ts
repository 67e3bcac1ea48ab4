import {
  type NodeChange,
  type NodeView,
  type ViewedEntry,
  entryAt,
  isSameEntry,
  lastIndexOf,
  printContents,
  termOf,
} from '#harness/checkers/raft/node-view';
import { capitalized } from '#harness/checkers/raft/invariants/print-nodes';
import { type ActorOfNode, type RaftInvariant, nodeActor, violated } from '#harness/checkers/raft/raft-invariant';

interface Known {
  readonly node: number;
  readonly entry: ViewedEntry;
  readonly previousTerm: number;
  /** Whether `node` created the entry as the leader of its term, and no other node has had it. */
  isOnlyOnCreator: boolean;
}

/**
 * If two logs contain an entry with the same index and term, then the logs are identical in all entries up through it.
 *
 * By induction this is equivalent to: index and term of an entry determine its type, its data and the term of the
 * previous entry. So only new entries of a log have to be checked.
 */
export class LogMatching implements RaftInvariant {
  /** The known entries. The position in the array is the index, and the key of the map is the term. */
  private readonly known: Map<number, Known>[] = [];

  constructor(private readonly actorOf: ActorOfNode = nodeActor) {}

  check({ before, after, firstChanged, isSameIncarnation }: NodeChange): void {
    if (!isSameIncarnation && before !== undefined && after.term < before.term) this.forgetLostTerms(after);
    for (let index = firstChanged; index <= lastIndexOf(after); index++) {
      const entry = entryAt(after, index)!;
      const { term } = entry;
      const isOnlyOnCreator = after.role === 'leader' && after.term === term;
      const found = { node: after.node, entry, previousTerm: termOf(after, index - 1)!, isOnlyOnCreator };
      const terms = (this.known[index] ??= new Map<number, Known>());
      const other = terms.get(term);
      if (other === undefined) terms.set(term, found);
      else {
        compare(other, found, index, this.actorOf);
        other.isOnlyOnCreator &&= other.node === after.node;
      }
    }
  }

  /**
   * A sole voter leads before its term is durable, so after a crash it can lead the same term again. The entries that
   * it had created in this term are on no disk and in no message, because a node persists its term before it sends.
   */
  private forgetLostTerms(restarted: NodeView): void {
    this.known.forEach((terms) => {
      for (const [term, { node, isOnlyOnCreator }] of terms)
        if (isOnlyOnCreator && node === restarted.node && term > restarted.term) terms.delete(term);
    });
  }
}

function compare(first: Known, second: Known, index: number, actorOf: ActorOfNode): void {
  const isSamePrevious = first.previousTerm === second.previousTerm;
  if (isSamePrevious && isSameEntry(first.entry, second.entry)) return;
  const [firstNode, secondNode] = [actorOf(first.node), actorOf(second.node)];
  const [one, other] = printContents(first.entry, second.entry);
  const found = isSamePrevious
    ? `that it has ${one} on ${firstNode} and ${other} on ${secondNode}`
    : `that the entry before it has term ${first.previousTerm} on ${firstNode} and term ` +
      `${second.previousTerm} on ${secondNode}`;
  const subject =
    first.node === second.node
      ? `${capitalized(firstNode)} now has another`
      : `${capitalized(firstNode)} had, and ${secondNode} now has,`;
  throw violated(
    'log matching',
    'figure 3; section 5.3',
    `${subject} entry ${index} of term ${second.entry.term}. Expected the logs up to an entry of one index and term ` +
      `to be the same, found ${found}.`,
  );
}
