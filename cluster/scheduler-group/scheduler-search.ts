import { TryTimeout } from '#cluster/client/try-timeout';
import { methodNames } from '#cluster/services/method-table';
import { SCHEDULER_METHODS, type SchedulerCalls } from '#cluster/services/scheduler-methods';
import type { Runtime } from '#kit/runtime';
import { Unavailable } from '#kit/unavailable';

/** A store that may be the scheduler. */
export interface Candidate {
  /**
   * Calls a method of the scheduler on this store.
   * @throws Unavailable if the store is not the scheduler, or does not answer in time
   */
  call(method: string, request: object, timeoutMs: number): Promise<object>;
}

export interface SchedulerSearchOptions {
  /** The timeout of one attempt, in milliseconds. It grows if the scheduler is slow (`TryTimeout`). Default 1,000. */
  readonly tryTimeoutMs?: number | undefined;
  /** The timeout of a call with all its attempts, in milliseconds. Default 5,000. */
  readonly timeoutMs?: number | undefined;
  /** Called on the first successful call after a failed attempt. The scheduler may have moved to another store. */
  readonly reconnected?: (() => void) | undefined;
  /** Called after every successful call. */
  readonly answered?: () => void;
}

/** The mean pause between two rounds of attempts, in milliseconds. */
const PAUSE_MS = 20;

/**
 * Sends calls to the store that is currently the scheduler, and tries the stores in turn to find it. A call may be sent
 * more than once. That is safe: unused timestamps and ids do no harm, and the other methods are idempotent.
 */
export class SchedulerSearch<Store extends Candidate> {
  readonly calls: SchedulerCalls;
  /** The store that is asked first. */
  current: Store;
  /** If set, a failed attempt is not repeated. */
  isClosed = false;
  private hasFailed = false;
  private readonly tryTimeout: TryTimeout;
  private readonly timeoutMs: number;

  /** @param stores the candidates, at least one. The caller may replace the list later */
  constructor(
    public stores: readonly Store[],
    private readonly runtime: Pick<Runtime, 'now' | 'sleep' | 'random'>,
    private readonly options: SchedulerSearchOptions = {},
  ) {
    const { tryTimeoutMs = 1_000, timeoutMs = 5_000 } = options;
    this.current = stores[0]!;
    this.timeoutMs = timeoutMs;
    this.tryTimeout = new TryTimeout(tryTimeoutMs, Math.max(tryTimeoutMs, timeoutMs));
    const calls = methodNames(SCHEDULER_METHODS).map((name) => [name, (request: object) => this.call(name, request)]);
    this.calls = Object.fromEntries(calls) as SchedulerCalls;
  }

  /**
   * Tries the stores in turn until one answers.
   * @throws Unavailable if none has answered before the deadline
   */
  private async call(method: string, request: object): Promise<object> {
    const { runtime } = this;
    const deadline = runtime.now() + this.timeoutMs;
    let lostAttempts = 0;
    for (let attempts = 1; ; attempts++) {
      const { current } = this;
      const timeoutMs = this.tryTimeout.next(lostAttempts);
      const calledAt = runtime.now();
      try {
        const response = await current.call(method, request, timeoutMs);
        this.answered(runtime.now() - calledAt);
        return response;
      } catch (error) {
        this.hasFailed = true;
        if (runtime.now() - calledAt >= timeoutMs) lostAttempts++;
        if (!(error instanceof Unavailable) || this.isClosed || runtime.now() >= deadline) throw error;
        // A concurrent call may have chosen the next store already.
        if (this.current === current)
          this.current = this.stores[(this.stores.indexOf(current) + 1) % this.stores.length]!;
        // Pause only after all stores were tried, because the next store may well be the scheduler.
        if (attempts % this.stores.length === 0) await runtime.sleep(runtime.random(2 * PAUSE_MS));
      }
    }
  }

  private answered(durationMs: number): void {
    this.tryTimeout.answered(durationMs);
    if (this.hasFailed) this.options.reconnected?.();
    this.hasFailed = false;
    this.options.answered?.();
  }
}
