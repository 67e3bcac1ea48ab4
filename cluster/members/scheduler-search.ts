import { RequestRefused } from '#cluster/client/request-refused';
import { TryTimeout } from '#cluster/client/try-timeout';
import { methodNames } from '#cluster/services/method-table';
import { SCHEDULER_METHODS, type SchedulerCalls } from '#cluster/services/scheduler-methods';
import type { Runtime } from '#kit/runtime';
import { Unavailable } from '#kit/unavailable';

import type { StoreDirectory } from './store-directory';

export interface SearchEnvironment {
  /** The stores that may be the scheduler. */
  readonly directory: StoreDirectory;
  /**
   * Calls a method of the scheduler's service on a store.
   * @throws Unavailable if the store is not the scheduler, or does not answer in time
   */
  readonly call: (storeId: number, method: string, request: object, timeoutMs: number) => Promise<object>;
  readonly runtime: Pick<Runtime, 'now' | 'sleep' | 'random'>;
}

export interface SchedulerSearchOptions {
  /** The timeout of one attempt, in milliseconds. It grows if the scheduler is slow (`TryTimeout`). Default 1,000. */
  readonly tryTimeoutMs?: number | undefined;
  /** The timeout of a call with all its attempts, in milliseconds. Default 5,000. */
  readonly timeoutMs?: number | undefined;
  /** Called on the first successful call after a failed attempt. The scheduler may have moved to another store. */
  readonly reconnected?: (() => void) | undefined;
  /** Called whenever all known stores have failed in turn. The scheduler may be on a store that is not known yet. */
  readonly exhausted?: () => void;
}

/** The mean pause between two rounds of attempts, in milliseconds. */
const PAUSE_MS = 20;

/**
 * Sends calls to the store that is currently the scheduler, and tries the stores in turn to find it. A call may be sent
 * more than once. That is safe: unused timestamps and ids do no harm, and the other methods are idempotent.
 */
export class SchedulerSearch {
  readonly calls: SchedulerCalls;
  /** The id of the store that is asked first. */
  current: number;
  /** If set, a failed attempt is not repeated. */
  isClosed = false;
  private hasFailed = false;
  private readonly tryTimeout: TryTimeout;
  private readonly timeoutMs: number;

  constructor(
    private readonly environment: SearchEnvironment,
    private readonly options: SchedulerSearchOptions = {},
  ) {
    const { tryTimeoutMs = 1_000, timeoutMs = 5_000 } = options;
    this.current = this.after(0);
    this.timeoutMs = timeoutMs;
    this.tryTimeout = new TryTimeout(tryTimeoutMs, Math.max(tryTimeoutMs, timeoutMs));
    const calls = methodNames(SCHEDULER_METHODS).map((name) => [name, (request: object) => this.call(name, request)]);
    this.calls = Object.fromEntries(calls) as SchedulerCalls;
  }

  /** Asks this store next, because it says that it is the scheduler. */
  prefer(storeId: number): void {
    this.hasFailed ||= storeId !== this.current;
    this.current = storeId;
  }

  /**
   * Tries the stores in turn until one answers.
   * @throws Unavailable if none has answered before the deadline
   * @throws RequestRefused if all refuse the caller. One is not enough: another cluster may have reused its address
   */
  private async call(method: string, request: object): Promise<object> {
    const { runtime, directory, call } = this.environment;
    const deadline = runtime.now() + this.timeoutMs;
    let lostAttempts = 0;
    let refusals = 0;
    for (let attempts = 1; ; attempts++) {
      const { current } = this;
      const timeoutMs = this.tryTimeout.next(lostAttempts);
      const calledAt = runtime.now();
      try {
        const response = await call(current, method, request, timeoutMs);
        this.answered(runtime.now() - calledAt);
        return response;
      } catch (error) {
        this.hasFailed = true;
        if (runtime.now() - calledAt >= timeoutMs) lostAttempts++;
        refusals = error instanceof RequestRefused ? refusals + 1 : 0;
        if (refusals === 0 ? !(error instanceof Unavailable) : refusals >= directory.ids().length) throw error;
        // A concurrent call may have chosen the next store already.
        if (this.current === current) this.current = this.after(current);
        if (this.isClosed || runtime.now() >= deadline) throw error;
        // Pause only after all stores were tried, because the next store may well be the scheduler.
        if (attempts < directory.ids().length) continue;
        attempts = 0;
        this.options.exhausted?.();
        await runtime.sleep(runtime.random(2 * PAUSE_MS));
      }
    }
  }

  /** The known store whose turn is after this one. */
  after(storeId: number): number {
    const ids = this.environment.directory.ids();
    return ids.find((id) => id > storeId) ?? ids[0] ?? storeId;
  }

  private answered(durationMs: number): void {
    this.tryTimeout.answered(durationMs);
    if (this.hasFailed) this.options.reconnected?.();
    this.hasFailed = false;
  }
}
