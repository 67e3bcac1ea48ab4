/**
 * How long a client waits for the answer to one attempt, before it tries another store. A fixed time would fail as soon
 * as the cluster is slower than that, for example on a busy machine: no attempt would ever have an answer, and the
 * repeated ones would slow the cluster down further. So the time follows the answers.
 */
export class TryTimeout {
  private currentMs: number;

  /** @param maxMs if it equals `minMs`, the time is fixed */
  constructor(
    private readonly minMs: number,
    private readonly maxMs: number,
  ) {
    this.currentMs = minMs;
  }

  /**
   * The time for the next attempt, in milliseconds.
   * @param lostAttempts how many attempts of the same request had no answer in time. The first ones mean little: their
   *   store may be paused, and another one answers soon
   */
  next(lostAttempts: number): number {
    return Math.min(this.maxMs, this.currentMs * 2 ** Math.max(0, lostAttempts - 1));
  }

  /** An attempt was answered after this time. */
  answered(tookMs: number): void {
    if (2 * tookMs > this.currentMs) this.currentMs = Math.min(this.maxMs, 3 * tookMs);
    else this.currentMs = Math.max(this.minMs, 0.95 * this.currentMs);
  }
}
