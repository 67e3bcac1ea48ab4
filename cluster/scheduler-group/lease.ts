import type { Runtime } from '#kit/runtime';

/**
 * The default duration of the lease, in milliseconds. It is shorter than an election timeout, because each new
 * scheduler must wait this long before it serves timestamps.
 */
const LEASE_MS = 400;

/**
 * A new leader waits this many lease durations for the old lease to expire. The margin allows for clocks whose rates
 * differ by 1 %.
 */
const DRIFT_FACTOR = 1.03;

/**
 * A leader lease: it lets the leader answer from its memory, without a round of Raft per request. Without a lease, a
 * deposed leader that has not noticed the election could return stale answers.
 *
 * - The leader confirms its leadership with a linearizable read. The lease counts from the start of that read.
 * - A new leader waits until the lease of its predecessor must have expired.
 *
 * So the leases of two leaders never overlap, whatever the network does, as long as the clocks run at about the same
 * speed.
 */
export class Lease {
  private confirmedAt = -Infinity;
  private renewing: Promise<void> | undefined;
  private readonly startsAt: number;

  /**
   * Create the lease when the leader is elected.
   * @param confirm makes a linearizable read in the leader's term
   * @param durationMs how long one confirmation is valid. All members must use the same value
   */
  constructor(
    private readonly runtime: Pick<Runtime, 'now' | 'sleep'>,
    private readonly confirm: () => Promise<void>,
    private readonly durationMs = LEASE_MS,
  ) {
    this.startsAt = runtime.now() + durationMs * DRIFT_FACTOR;
  }

  /**
   * Waits until the lease is valid, and renews it if necessary. The leader may then answer a request that arrived
   * before this call.
   * @throws the error of `confirm` if this member is no longer the leader
   */
  async hold(): Promise<void> {
    const waitMs = this.startsAt - this.runtime.now();
    if (waitMs > 0) await this.runtime.sleep(waitMs);
    // A renewal in flight may have started before the request arrived, so its lease may already be over when it
    // completes. In that case start a new renewal. That one began after the request arrived, so it is sufficient even
    // if it takes longer than the lease lasts.
    if (this.remaining() <= 0) await this.renewing;
    if (this.remaining() <= 0) await this.renew();
    // Renew in the background at half time, so that requests rarely wait. If this fails, the next request that needs a
    // renewal reports the error.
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
