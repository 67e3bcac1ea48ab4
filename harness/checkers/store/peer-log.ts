import type { DurableLog } from '#harness/checkers/raft/durable-log';
import type { HardState } from '#kit/wire/raft';

/**
 * The durable log of one peer. A store has one log per region, so the durable entries may belong to an earlier peer
 * that has since been removed. The term and the vote carry over from that peer.
 */
export class PeerLog implements DurableLog {
  /**
   * @param isOwn whether the durable log was written by this peer
   * @param splitOf see `DurableLog.split`
   */
  constructor(
    private readonly log: DurableLog,
    private readonly isOwn: () => boolean,
    private readonly splitOf: () => string | undefined,
  ) {}

  get split(): string | undefined {
    return this.splitOf();
  }

  hardState(): HardState {
    const found = this.log.hardState();
    return this.isOwn() ? found : { ...found, commit: 0 };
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
