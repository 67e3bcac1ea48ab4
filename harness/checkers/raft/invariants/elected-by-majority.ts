import type { DurableLogs } from '#harness/checkers/raft/durable-log';
import { capitalized, printNodes } from '#harness/checkers/raft/invariants/print-nodes';
import { type NodeChange, type NodeView, groupsOf, isElected } from '#harness/checkers/raft/node-view';
import { type ActorOfNode, type RaftInvariant, nodeActor, violated } from '#harness/checkers/raft/raft-invariant';
import { quantity } from '#kit/quantity';

/** A node becomes the leader of a term only when a majority of its members have voted for it in this term. */
export class ElectedByMajority implements RaftInvariant {
  /**
   * The candidate that each node voted for, by term and then by voter. Old terms are kept, because a voter may be in a
   * later term before its vote is counted.
   */
  private readonly votes = new Map<number, Map<number, number>>();

  constructor(
    private readonly durable: DurableLogs,
    private readonly actorOf: ActorOfNode = nodeActor,
  ) {}

  check(change: NodeChange): void {
    const { after, isSameIncarnation } = change;
    if (!isSameIncarnation) this.restart(after.node);
    this.note(after.node, after);
    if (isElected(change)) this.checkVotes(after);
  }

  /**
   * Forgets a vote that was not durable when the voter crashed. That vote was never sent, so the voter may vote again
   * in that term.
   */
  private restart(voter: number): void {
    const hardState = this.durable(voter).hardState();
    for (const [term, votes] of this.votes) if (term >= hardState.term) votes.delete(voter);
    this.note(voter, hardState);
  }

  private note(voter: number, { term, vote }: { readonly term: number; readonly vote: number }): void {
    if (vote === 0) return;
    let votes = this.votes.get(term);
    if (votes === undefined) this.votes.set(term, (votes = new Map()));
    if (!votes.has(voter)) votes.set(voter, vote);
  }

  private checkVotes(view: NodeView): void {
    for (const group of groupsOf(view)) this.checkGroup(view, group);
  }

  private checkGroup({ node, term, groups }: NodeView, members: readonly number[]): void {
    const voters = members.filter((member) => this.voteOf(member, term) === node);
    if (voters.length * 2 > members.length) return;
    const message =
      `${capitalized(this.actorOf(node))} became the leader of term ${term}. Expected that a majority of the ` +
      `${groups === undefined ? 'members' : 'voters'}, ${printNodes(members, this.actorOf)}, ` +
      `have voted for it in this term, found ${voters.length} of ${quantity(members.length, 'vote')}: ` +
      `${members.map((member) => this.printVote(member, term)).join(', ')}.`;
    throw violated('elected by a majority', 'figure 2, candidates; section 5.2', message);
  }

  /**
   * A member's vote in a term. If no vote was observed, the member's disk is checked, because the member may have
   * crashed right after sending the vote.
   */
  private voteOf(member: number, term: number): number {
    const hardState = this.durable(member).hardState();
    return this.votes.get(term)?.get(member) ?? (hardState.term === term ? hardState.vote : 0);
  }

  private printVote(member: number, term: number): string {
    const vote = this.voteOf(member, term);
    return `${this.actorOf(member)} ${vote === 0 ? 'has not voted' : `voted for ${this.actorOf(vote)}`}`;
  }
}
