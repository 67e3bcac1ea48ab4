import type { Peer } from '#cluster/store/peer';
import { FakeCallback, ONE_ANSWER } from '#grader/parts/scenarios/store/fake-callback';
import { check, checkSame } from '#harness/scenario/check';

import type { SnapshotFields } from './compacted-log';

interface Pending {
  readonly index: number;
  readonly term: number;
  readonly callback: FakeCallback;
}

/**
 * Proposals of a former leader around the index of a snapshot that will be installed. The snapshot covers a proposal if
 * the proposal's index is at most the snapshot's, whatever its term is. The peer will never apply an entry at such an
 * index, so the installation must answer the proposal.
 */
export class PendingProposals {
  private readonly pending: readonly Pending[];
  private readonly answered = new Set<FakeCallback>();

  /** @param later the number of proposals after the snapshot's index that must continue to wait */
  constructor(
    private readonly peer: Peer,
    private readonly snapshot: SnapshotFields,
    private readonly later = 1,
  ) {
    const { index, term } = snapshot;
    const pending = (at: number, ofTerm: number): Pending => {
      return {
        index: at,
        term: ofTerm,
        callback: new FakeCallback(`the command that was proposed as ${at}@${ofTerm}`),
      };
    };
    const first = peer.applyState.appliedIndex + 1;
    const earlier = Array.from({ length: Math.max(0, index - 2 - first) }, (_, i) => first + i);
    // The peer has led three terms. Its log was truncated in between, so a later proposal can have a lower index.
    // The one at `index + 2` of `term - 1` is not covered, but it is lost: it cannot follow an entry of `term`.
    this.pending = [
      ...[...earlier, index - 2, index + 2].map((at) => pending(at, term - 1)),
      ...[index - 1, index, ...this.laterIndexes()].map((at) => pending(at, term)),
      pending(index, term + 1),
    ].filter((proposal) => proposal.index >= first);
    for (const { callback, ...proposal } of this.pending) {
      callback.mayTakeEffect = true;
      callback.onRecorded = () => this.answered.add(callback);
      peer.proposals.push({ ...proposal, callback: callback.view() });
    }
  }

  private laterIndexes(): number[] {
    return Array.from({ length: this.later }, (_, i) => this.snapshot.index + 1 + i);
  }

  expectAnswers(what: string): void {
    const { index, term } = this.snapshot;
    const snapshot = `the snapshot as of ${index}@${term}`;
    for (const proposal of this.pending) {
      if (proposal.term > term) expectLost(proposal, this.answered.has(proposal.callback), what);
      else if (proposal.index <= index)
        proposal.callback.expectUnknown(`${snapshot} was installed, and may include the command`);
      else if (proposal.term === term)
        proposal.callback.expectNothingYet(`after ${snapshot}, the entry may still be applied`);
      else proposal.callback.expectNotDone(`${snapshot} has a later term, so the entry is lost`);
    }
    const kept = this.peer.proposals.find((proposal) => proposal.index <= index);
    check(
      kept === undefined,
      ONE_ANSWER,
      () => `${what}. Expected no proposal up to index ${index} in peer.proposals, found ${kept!.index}@${kept!.term}.`,
    );
    const waiting = this.peer.proposals.filter((proposal) => proposal.term === term).map((proposal) => proposal.index);
    checkSame(waiting, this.laterIndexes(), ONE_ANSWER, {
      print: (indexes) => indexes.join(', ') || 'none',
      message: (expected, found) =>
        `${what}. Expected in peer.proposals of term ${term} only the indexes ${expected}, found ${found}.`,
    });
  }
}

/**
 * The snapshot covers this proposal, so it needs an answer. But its command has not taken effect, because the
 * snapshot's last entry has an earlier term. So a refusal is accepted as well as `outcomeUnknown`.
 */
function expectLost({ callback }: Pending, isAnswered: boolean, what: string): void {
  callback.expectNotDone(`${what}, and its last entry has an earlier term`);
  check(isAnswered, ONE_ANSWER, () => `${what}. ${callback.what}: expected a call of outcomeUnknown, found no answer.`);
}
