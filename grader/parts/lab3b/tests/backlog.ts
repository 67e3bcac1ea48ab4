import { FakeCallback, ONE_ANSWER } from '#grader/parts/scenarios/store/fake-callback';
import { check } from '#harness/scenario/check';
import type { Proposal } from '#kit/store/store-peer';

import type { FakeRegionPeer } from './fake-region-peer';
import { NO_BACKLOG } from './fake-region-raft';

/** The proposals of a backlog take long to create, so the peers of a store share them. */
export class BacklogReads {
  readonly waiting = new FakeCallback('A read that waits for its commit');
  private readonly known = new Map<string, readonly Proposal[]>();

  from(first: number, count: number, term: number): readonly Proposal[] {
    const key = `${count} from ${first}@${term}`;
    if (!this.known.has(key)) {
      const [proposals, callback] = [[] as Proposal[], this.waiting.view()];
      for (let i = 0; i < count; i++) proposals.push({ index: first + i, term, callback });
      this.known.set(key, proposals);
    }
    return this.known.get(key)!;
  }
}

/**
 * The many reads that a busy leader has proposed, and whose clients wait. They exist only during a call of the
 * solution, so a case sees just its own entries and proposals.
 */
export class ProposalBacklog {
  private isApplied = false;

  /** The peer's log must be empty. It then begins after the backlog. */
  constructor(
    private readonly peer: FakeRegionPeer,
    private readonly count: number,
    private readonly reads: BacklogReads,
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
    this.withProposals(this.reads.from(start + 1, count, 1), 0, name, call);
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
    const [{ raftState }, { lastIndex, term }] = [peer, peer.raft.status()];
    // The index is rounded up, so that most calls have the same reads.
    const reads = this.reads.from(count * (Math.ceil(lastIndex / count) + 2) + 1, count, term);
    const added = reads.at(-1)!.index - lastIndex;
    peer.raft.backlog = { commit: count, applied: -count, lastIndex: added };
    const hardState = { ...raftState.hardState, commit: raftState.hardState.commit + count };
    peer.raftState = { hardState, lastIndex: lastIndex + added, lastTerm: term };
    const result = this.withProposals(reads, peer.proposals.length, name, call);
    peer.raftState = raftState;
    return result;
  }

  private withProposals<Result>(reads: readonly Proposal[], at: number, name: string, call: () => Result): Result {
    const { peer } = this;
    peer.proposals = peer.proposals.slice(0, at).concat(reads, peer.proposals.slice(at));
    const result = call();
    this.reads.waiting.expectNothingYet(`${name} decides nothing about it`);
    const { proposals } = peer;
    let kept = 0;
    while (kept < reads.length && isSame(proposals[at + kept], reads[kept]!)) kept++;
    const lost = reads[kept];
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

function isSame(found: Proposal | undefined, read: Proposal): boolean {
  return found === read || (found?.index === read.index && found.callback === read.callback);
}
