import { setTimeout as sleep } from 'node:timers/promises';

import type { Findings } from './findings';

/** A request that begins this long after one store was paused must succeed, in milliseconds. */
export const FAILOVER_MS = 3_000;

/** Runs a request. `failure` says why its result is a failure, or returns `undefined`. A conflict is no failure. */
export type Observe = <Result>(
  request: () => Promise<Result>,
  failure: (result: Result) => string | undefined,
) => Promise<Result>;

/** Checks that the cluster serves all requests while one store is paused, after the time for a failover. */
export class PauseCheck {
  /** The number of requests that had to succeed. */
  requests = 0;
  private pausedAt = 0;
  /** While requests are checked: the failure of each, or `undefined`. */
  private checked: Promise<string | undefined>[] | undefined;

  /** @param sendRequests starts requests of new clients, because the others may all wait for earlier requests */
  constructor(
    private readonly findings: Findings,
    private readonly sendRequests: () => void,
    private readonly wait: (delayMs: number) => Promise<void> = sleep,
  ) {}

  readonly observe: Observe = (request, failure) => {
    const began = this.sincePause();
    const timed = (reason: string | undefined): string | undefined =>
      reason && `${reason} (${began} to ${this.sincePause()} s)`;
    const result = request();
    this.checked?.push(result.then(failure, (error: Error) => error.message).then(timed));
    return result;
  };

  /**
   * Call this when the store was paused, and resume the store afterwards. It completes when the checked requests have
   * ended. Otherwise a request could succeed only because it waits until the pause is over.
   */
  async during(storeId: number, lastsMs: number): Promise<void> {
    this.pausedAt = performance.now();
    await this.wait(Math.min(lastsMs, FAILOVER_MS));
    if (lastsMs <= FAILOVER_MS) return;
    const checked = (this.checked = []) as Promise<string | undefined>[];
    this.sendRequests();
    await this.wait(lastsMs - FAILOVER_MS);
    this.checked = undefined;
    const failures = (await Promise.all(checked)).filter((failure) => failure !== undefined);
    this.requests += checked.length;
    if (failures.length > 0)
      this.findings.add(
        `${failures.length} of ${checked.length} requests failed that began more than ${FAILOVER_MS / 1000} s after ` +
          `store ${storeId} was paused: ${failures.slice(0, 5).join('; ')}. ` +
          'This is no loss of data. An overloaded machine can cause it, too',
      );
  }

  private sincePause(): string {
    return ((performance.now() - this.pausedAt) / 1000).toFixed(1);
  }
}
