import { TypeKVError } from '#kit/errors';
import type { SchedulerClient } from '#kit/scheduler-client';
import { RegionRefusal, staleCommand } from '#kit/store/region-errors';
import { composeTimestamp } from '#kit/timestamp';
import { Unavailable } from '#kit/unavailable';

/** How far a timestamp of a write may be after the scheduler's. Such a write blocks its keys for that long. */
const LEAD_MINUTES_MAX = 10;
const LEAD_MAX = composeTimestamp({ physicalMs: LEAD_MINUTES_MAX * 60_000, logical: 0 });

/** One year. With a TTL of thousands of years, not even the garbage collector would find the lock expired. */
const TTL_MS_MAX = 365 * 24 * 3_600_000;

/** The numbers that a request would store. */
interface StoredTimes {
  readonly startVersion?: bigint;
  readonly commitVersion?: bigint;
  readonly lockTs?: bigint;
  readonly lockTtl?: number;
  readonly adviseLockTtl?: number;
}

/**
 * Refuses writes far in the future. A lock or a record at such a timestamp would conflict with every transaction on its
 * key until then. Reads are not checked: they store nothing, and commit timestamps come only from the scheduler.
 *
 * The guard compares with the last timestamp that it got from the scheduler, and never with a clock, because timestamps
 * run ahead of all clocks after an import. It renews that timestamp in the background, so a busy store never waits.
 */
export class FutureGuard {
  private known = 0n;
  private isRenewing = false;

  constructor(private readonly scheduler: Pick<SchedulerClient, 'timestamp'>) {}

  /**
   * @throws TypeKVError `InvalidArgument` if a timestamp or a TTL is beyond its limit; RegionRefusal if the scheduler
   *   is needed and does not answer, so that the client retries
   */
  async check(request: StoredTimes): Promise<void> {
    checkTtl(request.lockTtl ?? request.adviseLockTtl ?? 0);
    const { lockTs = 0n, startVersion = lockTs, commitVersion = 0n } = request;
    const timestamp = commitVersion > startVersion ? commitVersion : startVersion;
    if (timestamp <= this.known + LEAD_MAX / 2n) return;
    if (timestamp <= this.known + LEAD_MAX) return this.renew();
    // Do not share a call in flight: its answer may be older than this request, and the timestamps may have leapt.
    await this.ask();
    if (timestamp <= this.known + LEAD_MAX) return;
    throw new TypeKVError(
      'InvalidArgument',
      `the timestamp ${timestamp} is more than ${LEAD_MINUTES_MAX} minutes after that of the scheduler, ` +
        `${this.known}: get the timestamps of a transaction from the scheduler`,
    );
  }

  private renew(): void {
    if (this.isRenewing) return;
    this.isRenewing = true;
    // After a failure, the next write tries again.
    const end = (): void => void (this.isRenewing = false);
    this.ask().then(end, end);
  }

  private async ask(): Promise<void> {
    try {
      const timestamp = await this.scheduler.timestamp();
      if (timestamp > this.known) this.known = timestamp;
    } catch (error) {
      throw error instanceof Unavailable ? new RegionRefusal(staleCommand()) : error;
    }
  }
}

function checkTtl(ttlMs: number): void {
  if (ttlMs <= TTL_MS_MAX) return;
  throw new TypeKVError('InvalidArgument', `the TTL of a lock is at most ${TTL_MS_MAX} ms (one year), not ${ttlMs}`);
}
