import type { Timeline } from './timeline';

/**
 * A node of the search: the set of linearized operations, and the state after them. Every operation with a rank below
 * `target` is linearized (see `Timeline`). `bits` marks the other linearized operations: one bit per slot for the open
 * determinate ones, and then, in separate words, one bit per indeterminate one.
 */
export class Configuration {
  target = 0;
  state = 0;
  readonly bits: Int32Array;
  readonly determinateWords: number;
  /** The linearized operations, in order. */
  readonly path: number[] = [];

  constructor(private readonly timeline: Timeline<unknown, unknown>) {
    this.determinateWords = (timeline.slots + 31) >> 5;
    const indeterminate = timeline.operations.length - timeline.determinate;
    this.bits = new Int32Array(this.determinateWords + ((indeterminate + 31) >> 5));
  }

  isLinearized(rank: number): boolean {
    if (rank < this.target) return true;
    const { timeline } = this;
    // An operation that is not open yet (see `Timeline`) has not been linearized. Do not read its bit, which may still
    // belong to another operation.
    if (rank < timeline.determinate && timeline.openSince[rank]! > this.target) return false;
    const bit = this.bitOf(rank);
    return (this.bits[bit >> 5]! & (1 << (bit & 31))) !== 0;
  }

  /** Linearizes an open operation. Does not advance `target`; see `advance`. */
  take(rank: number): void {
    const bit = this.bitOf(rank);
    this.bits[bit >> 5]! |= 1 << (bit & 31);
    this.path.push(rank);
  }

  /**
   * Advances `target` to the first operation that is not linearized yet. Clears the bits of the operations that it
   * passes, so that later operations can reuse them.
   */
  advance(): void {
    const { timeline } = this;
    while (this.target < timeline.determinate) {
      const slot = timeline.slot[this.target]!;
      if ((this.bits[slot >> 5]! & (1 << (slot & 31))) === 0) return;
      this.bits[slot >> 5]! &= ~(1 << (slot & 31));
      this.target++;
    }
  }

  private bitOf(rank: number): number {
    const { timeline } = this;
    if (rank < timeline.determinate) return timeline.slot[rank]!;
    return this.determinateWords * 32 + rank - timeline.determinate;
  }
}
