import type { CreatingSplit, DurableLog } from '#harness/checkers/raft/durable-log';
import type { HardState } from '#kit/wire/raft';

/**
 * The durable log of one peer. A store has one log per region, so the durable entries may belong to an earlier peer
 * that has since been removed. The term and the vote carry over from that peer, unless the store has dropped them.
 */
export class PeerLog implements DurableLog {
  /**
   * @param isOwn whether the durable log was written by this peer
   * @param isHardStateDropped whether the store has dropped the term and the vote of the peer that wrote the log
   * @param splitOf see `DurableLog.split`
   */
  constructor(
    private readonly log: DurableLog,
    private readonly isOwn: () => boolean,
    private readonly isHardStateDropped: () => boolean,
    private readonly splitOf: () => CreatingSplit | undefined,
  ) {}

  get split(): CreatingSplit | undefined {
    return this.splitOf();
  }

  hardState(): HardState {
    const found = this.log.hardState();
    if (this.isOwn()) return found;
    return this.isHardStateDropped() ? { term: 0, vote: 0, commit: 0 } : { ...found, commit: 0 };
  }

  get lastIndex(): number {
    return this.isOwn() ? this.log.lastIndex : 0;
  }

  termAt(index: number): number | undefined {
    return this.isOwn() ? this.log.termAt(index) : undefined;
  }

  has(index: number, term: number): boolean {
    return this.isOwn() && this.log.has(index, term);
  }
}
