import { cover } from '#cluster/coverage';
import { assert } from '#kit/assert';
import { LOGICAL_LIMIT, type TimestampParts } from '#kit/timestamp';

import type { DurableBound } from './durable-bound';

/**
 * The start of the year 3000. The oracle follows no timestamp from then on: a client has made it up, and timestamps
 * would run out.
 */
export const TIMESTAMP_MS_MAX = 32_503_680_000_000;

/**
 * Allocates unique, ascending timestamps, also across restarts (the timestamp oracle of Percolator, section 2.3; TSO in
 * TiKV).
 *
 * The physical part of a timestamp follows the clock. It runs ahead of the clock if the clock was set back, or if the
 * logical counter of a millisecond is exhausted. Even then it advances at the speed of the clock, because lock TTLs are
 * measured with it.
 */
export class TimestampOracle {
  /** The last allocated timestamp. */
  private last: TimestampParts;
  /** The last reading of the clock, in milliseconds. */
  private clockMs: number;
  /** How far the timestamps are ahead of the clock, in milliseconds. */
  private aheadMs: number;

  /**
   * @param bound the durable upper bound, in milliseconds. All allocated timestamps are below it
   * @param batchMs how far one write to the disk moves the bound
   * @param now the clock, in milliseconds. It may begin at any value after a restart
   */
  constructor(
    private readonly bound: DurableBound,
    private readonly batchMs: number,
    private readonly now: () => number,
  ) {
    this.last = { physicalMs: bound.current, logical: -1 };
    this.clockMs = Math.floor(now());
    this.aheadMs = Math.max(0, bound.current - this.clockMs);
  }

  /**
   * Allocates `count` timestamps of the same millisecond, with consecutive logical parts.
   * @param count from 1 to `LOGICAL_LIMIT`
   * @returns the last of them
   * @throws TypeKVError `DiskError`
   */
  async allocate(count = 1): Promise<TimestampParts> {
    assert(count >= 1 && count <= LOGICAL_LIMIT, `${count} timestamps were requested at once`);
    for (;;) {
      const next = this.following(count);
      if (next.physicalMs < this.bound.current) return (this.last = next);
      await this.bound.raiseTo(next.physicalMs + this.batchMs);
    }
  }

  /**
   * Whether the timestamps have reached this millisecond. If the last one has not, it allocates another.
   * @throws TypeKVError `DiskError`
   */
  async hasReached(physicalMs: number): Promise<boolean> {
    return physicalMs <= this.last.physicalMs || physicalMs <= (await this.allocate()).physicalMs;
  }

  /** Makes the next timestamps later than this millisecond. It is durable with the next allocation. */
  advancePast(physicalMs: number): void {
    const behindMs = physicalMs + 1 - this.currentMs();
    if (behindMs > 0) this.aheadMs += behindMs;
  }

  private following(count: number): TimestampParts {
    const { physicalMs, logical } = this.last;
    const nowMs = this.currentMs();
    if (nowMs > physicalMs) return { physicalMs: nowMs, logical: count - 1 };
    if (logical + count < LOGICAL_LIMIT) return { physicalMs, logical: logical + count };
    cover('the timestamps of a millisecond ran out');
    return { physicalMs: physicalMs + 1, logical: count - 1 };
  }

  /** The time of the clock, as if it had never been set back. */
  private currentMs(): number {
    const clockMs = Math.floor(this.now());
    this.aheadMs += Math.max(0, this.clockMs - clockMs);
    this.clockMs = clockMs;
    return clockMs + this.aheadMs;
  }
}
