import { initialLog } from '#kit/store/initial-peer';
import type { HardState } from '#kit/wire/raft';
import type { CreatingSplit, DurableLog } from '#harness/checkers/raft/durable-log';

const { raftState: FIRST } = initialLog();

/**
 * The durable log of a peer that a split has created. Its initial entries count as durable immediately: if a crash
 * loses the new region's records, the store applies the split again, because the split's entry is durable.
 */
export class LogAfterStart implements DurableLog {
  constructor(private readonly log: DurableLog) {}

  get split(): CreatingSplit | undefined {
    return this.log.split;
  }

  hardState(): HardState {
    const found = this.log.hardState();
    return found.term < FIRST.hardState.term ? FIRST.hardState : found;
  }

  get lastIndex(): number {
    return Math.max(this.log.lastIndex, FIRST.lastIndex);
  }

  termAt(index: number): number | undefined {
    return this.log.termAt(index) ?? (index === FIRST.lastIndex ? FIRST.lastTerm : undefined);
  }

  has(index: number, term: number): boolean {
    return index <= FIRST.lastIndex || this.log.has(index, term);
  }
}
