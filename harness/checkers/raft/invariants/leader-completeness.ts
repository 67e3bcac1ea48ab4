import type { DurableLog } from '#harness/checkers/raft/durable-log';
import {
  type NodeChange,
  type NodeView,
  isCommitVolatile,
  isElected,
  lastIndexOf,
  termOf,
} from '#harness/checkers/raft/node-view';
import { type ActorOfNode, type RaftInvariant, nodeActor, violated } from '#harness/checkers/raft/raft-invariant';

interface Committed {
  readonly term: number;
  /** The term in which the entry was committed, which is at least the entry's own term. */
  readonly inTerm: number;
}

/** If an entry is committed in a given term, then it is present in the logs of the leaders of all later terms. */
export class LeaderCompleteness implements RaftInvariant {
  /** The committed entries. The position in the array is the index of the entry. */
  private readonly committed: Committed[] = [];
  /** For each node, the highest index up to which its committed entries have been recorded in `committed`. */
  private readonly noted = new Map<number, number>();

  constructor(
    private readonly durable: (node: number) => Pick<DurableLog, 'has'>,
    private readonly actorOf: ActorOfNode = nodeActor,
  ) {}

  check(change: NodeChange): void {
    if (isElected(change)) this.checkLog(change.after);
    this.note(change);
  }

  private checkLog(leader: NodeView): void {
    this.committed.forEach(({ term, inTerm }, index) => {
      if (inTerm >= leader.term || index < leader.start || termOf(leader, index) === term) return;
      const found = termOf(leader, index);
      const message =
        `Entry ${index} of term ${term} was committed in term ${inTerm}. Expected it in the log of ` +
        `${this.actorOf(leader.node)}, the leader of term ${leader.term}, found ` +
        `${found === undefined ? 'no entry' : `an entry of term ${found}`}.`;
      throw violated('leader completeness', 'figure 3; section 5.4', message, () => ({ index }));
    });
  }

  /**
   * Records newly committed entries. The first node that knows of a commit is the leader that made it. An entry that is
   * committed only in the leader's memory is recorded once it is durable.
   */
  private note(change: NodeChange): void {
    const { after: view, isSameIncarnation } = change;
    let noted = Math.max(isSameIncarnation ? (this.noted.get(view.node) ?? 0) : 0, view.start);
    const last = Math.min(view.commit, lastIndexOf(view));
    while (noted < last && !isCommitVolatile(change, noted + 1, this.durable)) {
      noted++;
      this.committed[noted] ??= { term: termOf(view, noted)!, inTerm: view.term };
    }
    this.noted.set(view.node, noted);
  }
}
