import { TypeKVError } from '#kit/errors';
import type { SchedulerClient } from '#kit/scheduler-client';
import { RegionRefusal, staleCommand } from '#kit/store/region-errors';
import { LOGICAL_LIMIT } from '#kit/timestamp';
import { Unavailable } from '#kit/unavailable';

/** The difference of two timestamps that are a millisecond apart. */
const MILLISECOND = BigInt(LOGICAL_LIMIT);
const MINUTE = 60_000n * MILLISECOND;

/** How far a timestamp of a write may be after the scheduler's. Such a write blocks its keys for that long. */
const LEAD_MAX = 10n * MINUTE;

/**
 * The same for the end of a lock's TTL. With thousands of years, not even the garbage collector would find the lock
 * expired. The TTL itself has no limit: it counts from the start timestamp, which can be from before a leap.
 */
const EXPIRY_LEAD_MAX = 365n * 24n * 60n * MINUTE;

/** The numbers that a request would store. */
interface StoredTimes {
  readonly startVersion?: bigint;
  readonly commitVersion?: bigint;
  readonly lockTs?: bigint;
  readonly lockTtl?: number;
  readonly adviseLockTtl?: number;
}

/** Has a mark, because code that is loaded with a solution has its own copy of the class. */
class FutureTimestamp extends TypeKVError {
  readonly isFutureTimestamp = true;

  constructor(message: string) {
    super('InvalidArgument', message);
  }
}

export function isFutureTimestamp(error: unknown): error is Error {
  return error instanceof Error && 'isFutureTimestamp' in error;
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
    const { lockTs = 0n, startVersion = lockTs, commitVersion = 0n } = request;
    const ttlMs = request.lockTtl ?? request.adviseLockTtl ?? 0;
    const timestamp = later(startVersion, commitVersion);
    // The scheduler must have reached this timestamp.
    const needed = later(timestamp - LEAD_MAX, startVersion + BigInt(ttlMs) * MILLISECOND - EXPIRY_LEAD_MAX);
    if (needed <= this.known - LEAD_MAX / 2n) return;
    if (needed <= this.known) return this.renew();
    // Do not share a call in flight: its answer may be older than this request, and the timestamps may have leapt.
    await this.ask();
    if (needed <= this.known) return;
    const after = `after the scheduler's timestamp ${this.known}`;
    if (timestamp > this.known + LEAD_MAX)
      throw new FutureTimestamp(`the timestamp ${timestamp} is more than 10 minutes ${after}: use one from Tso`);
    throw new FutureTimestamp(`the TTL of ${ttlMs} ms ends more than a year ${after}: use a shorter one`);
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
      this.known = later(this.known, timestamp);
    } catch (error) {
      throw error instanceof Unavailable ? new RegionRefusal(staleCommand()) : error;
    }
  }
}

function later(left: bigint, right: bigint): bigint {
  return left > right ? left : right;
}
