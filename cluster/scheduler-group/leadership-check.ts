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

export interface LeaseOptions {
  /** Whether the scheduler trusts its clock, and answers from a lease. Members may differ in this. Default false. */
  readonly usesLease?: boolean | undefined;
  /** How long one confirmation is valid as a lease, in milliseconds. All members must use the same value. */
  readonly leaseMs?: number | undefined;
}

/**
 * Keeps a deposed scheduler, which has not noticed the election, from answering with the stale state in its memory.
 *
 * The leader confirms its leadership with a linearizable read that starts after the request has arrived. If that read
 * succeeds, no later leader had answered anything when the request arrived. So the answer is in order with all earlier
 * answers, however long the leader pauses afterwards. No clock is involved.
 *
 * With a **lease**, a confirmation also covers the requests that arrive soon after its start. Each new leader waits
 * until such a lease must have expired, because it cannot know whether its predecessor had one. This is only safe if
 * all clocks run at about the same speed.
 */
export class LeadershipCheck {
  private readonly usesLease: boolean;
  private readonly leaseMs: number;
  private readonly startsAt: number;
  /** When the latest successful confirmation started. */
  private confirmedAt = -Infinity;
  private inFlight: Promise<void> | undefined;
  /** The confirmation that starts when the one in flight has ended. */
  private queued: Promise<void> | undefined;

  /**
   * Create it when the leader is elected.
   * @param read makes a linearizable read in the leader's term
   */
  constructor(
    private readonly runtime: Pick<Runtime, 'now' | 'sleep'>,
    private readonly read: () => Promise<void>,
    { usesLease = false, leaseMs = LEASE_MS }: LeaseOptions = {},
  ) {
    this.usesLease = usesLease;
    this.leaseMs = leaseMs;
    this.startsAt = runtime.now() + leaseMs * DRIFT_FACTOR;
  }

  /**
   * Completes when the leader may answer a request that arrived before this call.
   * @throws the error of `read` if this member is no longer the leader
   */
  pass(): Promise<void> {
    const now = this.runtime.now();
    if (now < this.startsAt) return this.runtime.sleep(this.startsAt - now).then(() => this.confirm());
    const remainingMs = this.confirmedAt + this.leaseMs - now;
    if (!this.usesLease || remainingMs <= 0) return this.confirm();
    // Renew in the background at half time, so that requests rarely wait. If this fails, the next request that needs a
    // confirmation reports the error.
    if (remainingMs < this.leaseMs / 2 && this.inFlight === undefined) this.confirm().catch(() => undefined);
    return Promise.resolve();
  }

  /**
   * A confirmation that starts now or later. The one in flight proves nothing for this caller, because the followers
   * may have answered it and then elected another leader. All callers that arrive during it share the next one.
   */
  private confirm(): Promise<void> {
    if (this.queued !== undefined) return this.queued;
    if (this.inFlight === undefined) return (this.inFlight = this.readOnce());
    const startNext = (): Promise<void> => {
      this.queued = undefined;
      return this.confirm();
    };
    return (this.queued = this.inFlight.then(startNext, startNext));
  }

  private async readOnce(): Promise<void> {
    const beganAt = this.runtime.now();
    try {
      await this.read();
      this.confirmedAt = beganAt;
    } finally {
      this.inFlight = undefined;
    }
  }
}
