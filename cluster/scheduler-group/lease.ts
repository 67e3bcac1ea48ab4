import type { Runtime } from '#kit/runtime';

/** The default duration. Shorter than an election timeout, because a new scheduler waits for so long. */
const LEASE_MS = 400;

/**
 * How much longer a successor waits than the lease of its predecessor lasts: the clock of one may run 1 % faster than
 * the clock of the other.
 */
const DRIFT_FACTOR = 1.03;

/**
 * Tells the leader of a group whether it may answer with its own knowledge. A deposed leader may not know that it was
 * deposed: its answers would be older than those of its successor.
 *
 * - A leader reads through the log, and may then answer for the duration of the lease, counted from before the read. No
 *   other leader was elected before that read.
 * - A new leader answers only when the lease of its predecessor must be over.
 *
 * So the leases of two leaders never overlap, whatever the network does, as long as the clocks run at about the same
 * speed.
 */
export class Lease {
  private confirmedAt = -Infinity;
  private renewing: Promise<void> | undefined;
  private readonly startsAt: number;

  /**
   * Created when the leader was elected.
   * @param confirm reads through the log in the term of the leader
   * @param durationMs how long one confirmation lasts; the same for all members
   */
  constructor(
    private readonly runtime: Pick<Runtime, 'now' | 'sleep'>,
    private readonly confirm: () => Promise<void>,
    private readonly durationMs = LEASE_MS,
  ) {
    this.startsAt = runtime.now() + durationMs * DRIFT_FACTOR;
  }

  /**
   * Completes when the leader may answer a request that arrived before the call.
   * @throws what `confirm` throws if it leads no more
   */
  async hold(): Promise<void> {
    const early = this.startsAt - this.runtime.now();
    if (early > 0) await this.runtime.sleep(early);
    // A confirmation in flight may have begun before the request. The next one begins after it, so it is enough for
    // this request, even if it takes longer than the lease lasts.
    if (this.remaining() <= 0) await this.renewing;
    if (this.remaining() <= 0) await this.renew();
    // Renewed ahead of time, so that requests seldom wait. If it fails, the next request that waits reports the error.
    if (this.remaining() < this.durationMs / 2) this.renew().catch(() => undefined);
  }

  private remaining(): number {
    return this.confirmedAt + this.durationMs - this.runtime.now();
  }

  private renew(): Promise<void> {
    this.renewing ??= this.renewNow().finally(() => (this.renewing = undefined));
    return this.renewing;
  }

  private async renewNow(): Promise<void> {
    const beganAt = this.runtime.now();
    await this.confirm();
    this.confirmedAt = beganAt;
  }
}
