import { ChangeMerger } from '#labs/lab6c/change-merger';
import type { ResolvedChanges } from '#kit/changes/change';
import type { Runtime } from '#kit/runtime';

import type { ExpiredLocks } from './expired-locks';
import { RegionChanges, type RegionChangesOptions } from './region-changes';

export interface ChangeReaderOptions extends RegionChangesOptions {
  /** The feed has the changes with commit timestamps above this one. */
  readonly from: bigint;
  readonly runtime: Pick<Runtime, 'now'>;
  /** The safe point of garbage collection (`SchedulerClient.gcSafePoint`). */
  readonly safePoint: () => Promise<bigint>;
  readonly expiredLocks: Pick<ExpiredLocks, 'end'>;
  /** If the feed has not advanced for this time, it looks for locks of crashed clients. In milliseconds. */
  readonly lockTtlMs: number;
}

/** The feed cannot continue: some of the changes after its position are deleted. */
export class PositionTooOld extends Error {
  override readonly name = 'PositionTooOld';

  /** @param safePoint a feed can begin here, without the missing changes */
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
  private readonly merger: ChangeMerger;
  private readonly regions: RegionChanges;
  private resolved: bigint;
  private advancedAt: number;

  constructor(private readonly options: ChangeReaderOptions) {
    this.merger = new ChangeMerger(options.range, options.from);
    this.regions = new RegionChanges(options, this.merger);
    this.resolved = options.from;
    this.advancedAt = options.runtime.now();
  }

  /**
   * Asks all regions once. There may be no new transactions.
   * @throws PositionTooOld; Unavailable if the scheduler does not answer: then call it again
   */
  async next(): Promise<ResolvedChanges> {
    await this.regions.read();
    // Afterwards: the safe point rises before versions are deleted. And each time: the feed can be held back for long.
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
