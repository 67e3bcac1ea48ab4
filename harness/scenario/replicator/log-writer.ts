import { check } from '#harness/scenario/check';
import { leavesGap } from '#harness/scenario/replicator/replicator-checks';
import type { WriteOperation } from '#kit/engine';
import type { Ready } from '#kit/raft/ready';
import { type DurableRaftState, deleteEntry, putEntry, putRaftState } from '#kit/store/records';

/** Converts the entries and hard state that a replicator persists into write batches for its store's disk. */
export class LogWriter {
  /** @param state the state that the log on disk will have once all batches so far are written */
  constructor(
    private readonly actor: string,
    private readonly regionId: number,
    private state: DurableRaftState,
  ) {}

  /** The write batch that persists the entries and the hard state; empty if nothing changes. */
  batch({ entries, hardState = this.state.hardState }: Pick<Ready, 'entries' | 'hardState'>): WriteOperation[] {
    if (entries.length === 0 && hardState === this.state.hardState) return [];
    this.checkOrder(entries);
    const { lastIndex: before } = this.state;
    const { index: lastIndex, term: lastTerm } = entries.at(-1) ?? { index: before, term: this.state.lastTerm };
    this.state = { hardState, lastIndex, lastTerm };
    const replaced = Array.from({ length: Math.max(0, before - lastIndex) }, (_, i) =>
      deleteEntry(this.regionId, lastIndex + 1 + i),
    );
    return [
      ...entries.map((entry) => putEntry(this.regionId, entry)),
      ...replaced,
      putRaftState(this.regionId, this.state),
    ];
  }

  private checkOrder(entries: Ready['entries']): void {
    let before = this.state.lastIndex;
    entries.forEach(({ index }, i) => {
      const follows = i === 0 ? index <= before + 1 : index === before + 1;
      check(
        follows,
        'log on disk',
        () =>
          `${this.actor} persists entry ${index} after entry ${before}. Expected entry ${before + 1}: ` +
          'a log has no gaps.',
        () => ({ unsafe: leavesGap(this.state.lastIndex, entries) }),
      );
      before = index;
    });
  }
}
