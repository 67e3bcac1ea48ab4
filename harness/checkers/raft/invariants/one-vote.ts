import type { NodeChange } from '#harness/checkers/raft/node-view';
import { type ActorOfNode, type RaftInvariant, nodeActor, violated } from '#harness/checkers/raft/raft-invariant';

/** A node votes for at most one candidate per term, and keeps its vote. */
export class OneVote implements RaftInvariant {
  constructor(private readonly actorOf: ActorOfNode = nodeActor) {}

  check({ before, after, isSameIncarnation }: NodeChange): void {
    if (!isSameIncarnation || before!.term !== after.term || before!.vote === 0 || before!.vote === after.vote) return;
    const message =
      `Expected ${this.actorOf(after.node)} to keep its vote for ${this.actorOf(before!.vote)} ` +
      `in term ${after.term}, found ${after.vote === 0 ? 'no vote' : `a vote for ${this.actorOf(after.vote)}`}.`;
    throw violated('one vote per term', 'figure 2; section 5.2', message);
  }
}
