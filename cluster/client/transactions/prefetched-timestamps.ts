import type { TransactionOptions } from './transaction-options';

export interface PrefetchedTimestamp {
  readonly timestamp: bigint;
  /** When the timestamp was requested, in milliseconds of the runtime's clock. */
  readonly requestedAt: number;
}

/**
 * A prefetched timestamp is discarded after this many milliseconds, because an old start timestamp makes write
 * conflicts more likely.
 */
const AGE_MAX_MS = 200;

/** A pool of prefetched timestamps, so that a transaction can start without a round trip to the scheduler. */
export class PrefetchedTimestamps {
  /** The unused timestamps, from the oldest to the newest. */
  private pool: PrefetchedTimestamp[] = [];
  /** The number of timestamps to fetch with the next request. */
  private missing = 0;
  private isWaiting = false;

  constructor(private readonly options: Pick<Required<TransactionOptions>, 'timestamp' | 'runtime'>) {}

  /**
   * Takes the newest timestamp from the pool. Every call also prefetches one more in the background.
   * @returns `undefined` if the pool has no recent timestamp
   */
  take(): PrefetchedTimestamp | undefined {
    const taken = this.pool.pop();
    this.missing++;
    if (!this.isWaiting) void this.fill();
    if (taken !== undefined && this.options.runtime.now() - taken.requestedAt <= AGE_MAX_MS) return taken;
    this.pool = [];
    return undefined;
  }

  /**
   * Refills the pool. Only one request is in flight at a time. All timestamps that are taken meanwhile are replaced by
   * one further request.
   */
  private async fill(): Promise<void> {
    this.isWaiting = true;
    while (this.missing > 0) {
      const requestedAt = this.options.runtime.now();
      const requests = Array.from({ length: this.missing }, () => this.options.timestamp());
      this.missing = 0;
      // Prefetching is optional. If the scheduler does not answer, the pool just stays smaller.
      const timestamps = await Promise.all(requests).catch(() => []);
      for (const timestamp of timestamps) this.pool.push({ timestamp, requestedAt });
    }
    this.isWaiting = false;
  }
}
