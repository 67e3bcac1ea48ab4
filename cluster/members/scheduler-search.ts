import { RequestRefused } from '#cluster/client/request-refused';
import { problemsOf, type AddressProblem, Unreachable } from '#cluster/client/connection-problem';
import { TryTimeout } from '#cluster/client/try-timeout';
import { cover } from '#cluster/coverage';
import { methodNames } from '#cluster/services/method-table';
import { SCHEDULER_METHODS, type SchedulerCalls } from '#cluster/services/scheduler-methods';
import type { Runtime } from '#kit/runtime';
import { Unavailable } from '#kit/unavailable';
import type { RequestHeader } from '#kit/wire/scheduler';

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
  /** Gets the problems of each failed attempt of a call. */
  readonly failed?: (problems: readonly AddressProblem[]) => void;
  /** Called whenever all known stores have failed in turn. The scheduler may be on a store that is not known yet. */
  readonly exhausted?: () => void;
}

/** The way of a request to a store that may be the scheduler. */
export interface Route {
  readonly storeId: number;
  /** The store that forwards the request, which makes the route a **detour**. Missing for the direct route. */
  readonly via?: number | undefined;
}

interface Request {
  readonly header?: RequestHeader | undefined;
}

/** The mean pause between two rounds of attempts, in milliseconds. */
const PAUSE_MS = 20;

/**
 * Sends calls to the store that is currently the scheduler, and tries the stores in turn to find it. A call may be sent
 * more than once. That is safe: unused timestamps and ids do no harm, and the other methods are idempotent.
 *
 * The search itself tries only direct routes, so a failover never waits for a detour. It takes a detour when `prefer`
 * names one, and until an attempt on it fails.
 */
export class SchedulerSearch {
  readonly calls: SchedulerCalls;
  /** The route that is tried first. */
  route: Route;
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
    this.route = { storeId: this.after(0) };
    this.timeoutMs = timeoutMs;
    this.tryTimeout = new TryTimeout(tryTimeoutMs, Math.max(tryTimeoutMs, timeoutMs));
    this.calls = callsOf((method, request) => this.call(method, request));
  }

  /** Takes this route next, because the scheduler has answered on it. */
  prefer(route: Route): void {
    this.hasFailed ||= route.storeId !== this.route.storeId;
    this.route = route;
  }

  /** Makes one attempt. */
  attempt({ storeId, via }: Route, method: string, request: Request, timeoutMs: number): Promise<object> {
    const { call } = this.environment;
    if (via === undefined) return call(storeId, method, request, timeoutMs);
    return call(via, method, withForwardTo(request, BigInt(storeId)), timeoutMs);
  }

  /**
   * Adds the other end of a detour to a store's own methods. Each request is forwarded by itself, and never shares the
   * answer to an earlier one, so a timestamp or a safe point is as fresh as on the direct route. It is forwarded only
   * once, so it cannot run in a circle. The timeout is long, because the caller decides when to give up.
   */
  withForwarding(own: SchedulerCalls): SchedulerCalls {
    return callsOf((method, request) => {
      const forwardTo = request.header?.forwardTo;
      if (forwardTo === undefined) return own[method](request as never);
      cover('a store forwarded a request to the scheduler');
      return this.environment.call(Number(forwardTo), method, withForwardTo(request, undefined), this.timeoutMs);
    });
  }

  /**
   * Tries the stores in turn until one answers.
   * @throws Unavailable if none has answered before the deadline
   * @throws RequestRefused if all refuse the caller. One is not enough: another cluster may have reused its address
   */
  private async call(method: string, request: Request): Promise<object> {
    const { runtime, directory } = this.environment;
    const deadline = runtime.now() + this.timeoutMs;
    let lostAttempts = 0;
    let refusals = 0;
    // The last store that is asked may only say that it is not the scheduler, so the error names the others too.
    const problems = new Map<number, readonly AddressProblem[]>();
    for (let attempts = 1; ; attempts++) {
      const { route } = this;
      const timeoutMs = this.tryTimeout.next(lostAttempts);
      const calledAt = runtime.now();
      try {
        const response = await this.attempt(route, method, request, timeoutMs);
        this.answered(runtime.now() - calledAt);
        return response;
      } catch (error) {
        this.hasFailed = true;
        if (runtime.now() - calledAt >= timeoutMs) lostAttempts++;
        refusals = error instanceof RequestRefused ? refusals + 1 : 0;
        if (refusals === 0 ? !(error instanceof Unavailable) : refusals >= directory.ids().length) throw error;
        // A concurrent call may have chosen another route already.
        if (this.route.storeId === route.storeId && this.route.via === route.via)
          this.route = { storeId: this.after(route.storeId) };
        this.options.failed?.(problemsOf(error));
        problems.set(route.via ?? route.storeId, problemsOf(error));
        if (this.isClosed || runtime.now() >= deadline) throw searchError(error, [...problems.values()].flat());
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

function searchError(last: unknown, problems: readonly AddressProblem[]): unknown {
  return problems.length === 0 ? last : new Unreachable('the scheduler does not answer', problems);
}

function callsOf(call: (method: keyof SchedulerCalls, request: Request) => Promise<object>): SchedulerCalls {
  const calls = methodNames(SCHEDULER_METHODS).map((name) => [name, (request: Request) => call(name, request)]);
  return Object.fromEntries(calls) as SchedulerCalls;
}

function withForwardTo(request: Request, forwardTo: bigint | undefined): Request {
  return { ...request, header: { clusterId: request.header?.clusterId ?? 0, forwardTo } };
}
