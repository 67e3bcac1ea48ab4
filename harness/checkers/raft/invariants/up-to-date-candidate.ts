import { type NodeChange, type NodeView, lastIndexOf, termOf } from '#harness/checkers/raft/node-view';
import { capitalized } from '#harness/checkers/raft/invariants/print-nodes';
import { type ActorOfNode, type RaftInvariant, nodeActor, violated } from '#harness/checkers/raft/raft-invariant';
import type { Message } from '#kit/wire/raft';

interface LastEntry {
  readonly index: number;
  readonly term: number;
}

/** A node votes only for a candidate whose log is at least as up-to-date as its own. */
export class UpToDateCandidate implements RaftInvariant {
  /**
   * The last entries of the candidates, keyed by term, then by candidate. The log of a candidate does not change during
   * its election.
   */
  private readonly candidates = new Map<number, Map<number, LastEntry>>();
  /** For each node, the last term in which it has granted its vote. */
  private readonly grantedIn = new Map<number, number>();

  constructor(private readonly actorOf: ActorOfNode = nodeActor) {}

  grantsVote({ from, term }: Message): void {
    this.grantedIn.set(from, term);
  }

  check({ before, after, isSameIncarnation }: NodeChange): void {
    if (!isSameIncarnation) this.restart(after);
    if (after.role === 'candidate') this.note(after);
    const isNewVote = isSameIncarnation && (before!.vote !== after.vote || before!.term !== after.term);
    if (isNewVote && after.vote !== 0 && after.vote !== after.node) this.checkVote(after);
  }

  /**
   * Forgets a candidacy whose term was not durable when the node crashed. The node sent no vote request, and may
   * campaign in that term again.
   */
  private restart({ node, term }: NodeView): void {
    for (const [later, candidates] of this.candidates) if (later > term) candidates.delete(node);
  }

  private note(candidate: NodeView): void {
    let ofTerm = this.candidates.get(candidate.term);
    if (ofTerm === undefined) this.candidates.set(candidate.term, (ofTerm = new Map()));
    if (!ofTerm.has(candidate.node)) ofTerm.set(candidate.node, lastEntryOf(candidate));
  }

  /**
   * Checks a vote against the candidate's last entry. The candidate may be unknown, if it crashed right after sending
   * its requests.
   */
  private checkVote(voter: NodeView): void {
    const candidate = this.candidates.get(voter.term)?.get(voter.vote);
    const own = lastEntryOf(voter);
    if (
      candidate === undefined ||
      candidate.term > own.term ||
      (candidate.term === own.term && candidate.index >= own.index)
    )
      return;
    const [who, whom] = [this.actorOf(voter.node), this.actorOf(voter.vote)];
    const message =
      `${capitalized(who)} voted for ${whom} in term ${voter.term}. Expected the log of ${whom} ` +
      `to be at least as up-to-date as its own, found that the last entry of ${whom} is ` +
      `${printEntry(candidate)}, and the last entry of ${who} is ${printEntry(own)}.`;
    // A node that records the vote and then refuses it has only wasted its vote.
    const unsafe = this.grantedIn.get(voter.node) === voter.term;
    throw violated('vote for an up-to-date log', 'figure 2, RequestVote; section 5.4.1', message, () => ({ unsafe }));
  }
}

function lastEntryOf(view: NodeView): LastEntry {
  const index = lastIndexOf(view);
  return { index, term: termOf(view, index)! };
}

function printEntry({ index, term }: LastEntry): string {
  return index === 0 ? 'none' : `entry ${index} of term ${term}`;
}
