/**
 * An adaptive timeout for one attempt of a request. A fixed timeout fails when the cluster is slower than the timeout,
 * for example on a busy machine: every attempt times out, and the retries add more load. So this timeout follows the
 * observed response times.
 */
export class TryTimeout {
  private currentMs: number;

  /** @param maxMs the upper bound. If it equals `minMs`, the timeout is fixed */
  constructor(
    private readonly minMs: number,
    readonly maxMs: number,
  ) {
    this.currentMs = minMs;
  }

  /**
   * The timeout of the next attempt, in milliseconds.
   * @param lostAttempts how many attempts of this request have timed out. The timeout doubles only from the second one
   *   on, because a single timeout usually means that one store is paused
   */
  next(lostAttempts: number): number {
    return Math.min(this.maxMs, this.currentMs * 2 ** Math.max(0, lostAttempts - 1));
  }

  /**
   * Adapts the timeout to a response time: it grows at once after a slow response, and shrinks gradually after fast
   * ones.
   */
  answered(tookMs: number): void {
    if (2 * tookMs > this.currentMs) this.currentMs = Math.min(this.maxMs, 3 * tookMs);
    else this.currentMs = Math.max(this.minMs, 0.95 * this.currentMs);
  }
}
