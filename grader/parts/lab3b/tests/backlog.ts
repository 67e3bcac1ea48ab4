import { FakeCallback, ONE_ANSWER } from '#grader/parts/scenarios/store/fake-callback';
import { check } from '#harness/scenario/check';
import type { Proposal } from '#kit/store/store-peer';

import type { FakeRegionPeer } from './fake-region-peer';
import { NO_BACKLOG } from './fake-region-raft';

/**
 * The many reads that a busy leader has proposed, and whose clients wait. They exist only during a call of the
 * solution, so a case sees just its own entries and proposals.
 */
export class Backlog {
  private readonly waiting = new FakeCallback('A read that waits for its commit');
  /** The reads at the start of the log, until the peer applies its first entry. */
  private ahead: readonly Proposal[] | undefined;
  /** The reads at the end of the log. They are reused until the case's log or term reaches them. */
  private behind: readonly Proposal[] = [];
  private isApplied = false;

  /** The peer's log must be empty. It then begins after the backlog. */
  constructor(
    private readonly peer: FakeRegionPeer,
    private readonly count: number,
  ) {
    peer.startAfter(count);
  }

  /** From now on, the reads at the start of the log count as committed, applied and answered. */
  finish(): void {
    this.isApplied = true;
  }

  /** Proposes a command while the reads before it are not committed. */
  whileProposing(name: string, call: () => void): void {
    const { peer, count } = this;
    if (this.isApplied || count === 0) return call();
    const { applyState, raftState } = peer;
    const start = applyState.appliedIndex - count;
    peer.applyState = { appliedIndex: start, truncatedIndex: start, truncatedTerm: Math.min(start, 1) };
    peer.raftState = { ...raftState, hardState: { ...raftState.hardState, commit: start } };
    peer.raft.backlog = { commit: -count, applied: -count, lastIndex: 0 };
    this.withProposals((this.ahead ??= this.proposals(start + 1, 1)), 0, name, call);
    Object.assign(peer, { applyState, raftState });
  }

  /**
   * Applies a command in the middle of a long ready. Raft's applied index is far before it, and the commit index is far
   * after it. The reads come after that, and are not committed.
   */
  whileApplying<Result>(name: string, call: () => Result): Result {
    const { peer, count } = this;
    this.finish();
    if (count === 0) return call();
    const [{ raftState }, { lastIndex, term }, [first]] = [peer, peer.raft.status(), this.behind];
    if (first?.term !== term || first.index <= lastIndex + count + 1)
      this.behind = this.proposals(lastIndex + 2 * count + 1, term);
    const added = this.behind.at(-1)!.index - lastIndex;
    peer.raft.backlog = { commit: count, applied: -count, lastIndex: added };
    const hardState = { ...raftState.hardState, commit: raftState.hardState.commit + count };
    peer.raftState = { hardState, lastIndex: lastIndex + added, lastTerm: term };
    const result = this.withProposals(this.behind, peer.proposals.length, name, call);
    peer.raftState = raftState;
    return result;
  }

  private proposals(first: number, term: number): Proposal[] {
    const [proposals, callback] = [[] as Proposal[], this.waiting.view()];
    for (let i = 0; i < this.count; i++) proposals.push({ index: first + i, term, callback });
    return proposals;
  }

  private withProposals<Result>(reads: readonly Proposal[], at: number, name: string, call: () => Result): Result {
    const { peer } = this;
    peer.proposals = peer.proposals.slice(0, at).concat(reads, peer.proposals.slice(at));
    const result = call();
    this.waiting.expectNothingYet(`${name} decides nothing about it`);
    const { proposals } = peer;
    const lost = reads.find(({ index, callback }, i) => {
      const found = proposals[at + i];
      return found?.index !== index || found.callback !== callback;
    });
    check(
      lost === undefined,
      ONE_ANSWER,
      () => `${name} was called while ${reads.length} reads waited. Expected that proposal ${lost!.index} stays.`,
    );
    peer.proposals = proposals.toSpliced(at, reads.length);
    peer.raft.backlog = NO_BACKLOG;
    return result;
  }
}
