import type { ResolvedChanges } from '#kit/changes/change';
import type { Runtime } from '#kit/runtime';

import { BoundedMerger } from './bounded-merger';
import type { ExpiredLocks } from './expired-locks';
import { RegionPoller, type RegionPollerOptions } from './region-poller';

export interface ChangeReaderOptions extends RegionPollerOptions {
  /** The feed delivers the changes whose commit timestamp is greater than this one. */
  readonly from: bigint;
  readonly runtime: Pick<Runtime, 'now'>;
  /** The safe point of garbage collection (`SchedulerClient.gcSafePoint`). */
  readonly safePoint: () => Promise<bigint>;
  readonly expiredLocks: Pick<ExpiredLocks, 'end'>;
  /**
   * If the resolved timestamp has not advanced for this many milliseconds, the reader resolves the expired locks of
   * crashed clients.
   */
  readonly lockTtlMs: number;
  /** The limit of the changes that wait for other regions, in bytes. Default: see `BoundedMerger`. */
  readonly mergedBytes?: number;
}

/** The feed cannot continue, because garbage collection may have deleted changes that it has not delivered yet. */
export class PositionTooOld extends Error {
  override readonly name = 'PositionTooOld';

  /** @param safePoint the earliest timestamp at which a new feed can start. That feed skips the missing changes */
  constructor(
    position: bigint,
    readonly safePoint: bigint,
  ) {
    super(
      `some changes after the timestamp ${position} may be missing, because garbage collection deletes old versions`,
    );
  }
}

/** Reads the changes of a cluster, or of a range of keys. */
export class ChangeReader {
  private readonly merger: BoundedMerger;
  private readonly regions: RegionPoller;
  private resolved: bigint;
  private advancedAt: number;

  constructor(private readonly options: ChangeReaderOptions) {
    this.merger = new BoundedMerger(options.range, options.from, options.mergedBytes);
    this.regions = new RegionPoller(options, this.merger);
    this.resolved = options.from;
    this.advancedAt = options.runtime.now();
  }

  /**
   * Polls the regions once, and returns the next transactions that are complete. The result may be empty. A feed that
   * is far behind needs many calls, because each result has a bounded size.
   * @throws PositionTooOld if garbage collection has overtaken the feed
   * @throws Unavailable if the scheduler does not answer. The call can be retried
   */
  async next(): Promise<ResolvedChanges> {
    await this.regions.read();
    // Garbage collection raises the safe point before it deletes versions, so a check after the read detects every
    // deletion that the read could have missed. Every poll checks, because a lock can stall the feed for a long time.
    await this.checkSafePoint();
    const found = this.merger.take();
    await this.watch(found.resolved);
    return found;
  }

  private async checkSafePoint(): Promise<void> {
    const safePoint = await this.options.safePoint();
    if (safePoint > this.resolved) throw new PositionTooOld(this.resolved, safePoint);
  }

  private async watch(resolved: bigint): Promise<void> {
    const { runtime, lockTtlMs, expiredLocks, range } = this.options;
    const now = runtime.now();
    const isStuck = resolved === this.resolved && now - this.advancedAt > lockTtlMs;
    if (isStuck) await expiredLocks.end(range, resolved);
    if (isStuck || resolved > this.resolved) this.advancedAt = now;
    this.resolved = resolved;
  }
}
