import type { Caller } from '#cluster/services/caller';
import { methodNames } from '#cluster/services/method-table';
import { STORE_METHODS, type StoreCalls } from '#cluster/services/store-methods';
import type { Peer } from '#cluster/store/peer';

import { QuorumRounds } from './quorum-rounds';

/**
 * The metrics of a store's process, as plain data. Counters are totals since its start, so a rate is the difference of
 * two readings.
 */
export interface StoreMetrics {
  /** The metrics by method name. Methods that were never called are missing. */
  readonly requests: Readonly<Record<string, RequestMetrics>>;
  /** How often a peer has moved to a later term. */
  readonly termChanges: number;
  /** The current number of entries in the Raft logs of all peers. */
  readonly logEntries: number;
  /** Writes that were synced to disk. Several requests can share one. */
  readonly syncedWrites: number;
  /** See `QuorumRounds`. */
  readonly quorumRounds: number;
  readonly cpuSeconds: number;
  /** The current resident memory of the process. */
  readonly memoryBytes: number;
  /** When the process started, in seconds since 1970. */
  readonly startTime: number;
}

/** The answered requests of one method. */
export interface RequestMetrics {
  /** A histogram of durations: one count for each of `DURATION_LIMITS_SECONDS`, and one for slower requests. */
  readonly byDuration: readonly number[];
  readonly seconds: number;
  /** The number of requests that failed or must be retried, for example because the store does not lead the region. */
  readonly refused: number;
}

export const DURATION_LIMITS_SECONDS = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

type Counted = { -readonly [Field in keyof RequestMetrics]: RequestMetrics[Field] extends number ? number : number[] };

/** Counts what a store does. It is called for every request, so it must be cheap. */
export class MetricsCollector {
  syncedWrites = 0;
  readonly quorumRounds = new QuorumRounds();
  private readonly methods = new Map<string, Counted>();

  /** Wraps the methods so that their calls are counted and timed. */
  counted<Calls extends Partial<StoreCalls>>(calls: Calls): Calls {
    const present = methodNames(STORE_METHODS).filter((name) => calls[name] !== undefined);
    const counting = present.map((name) => [
      name,
      (request: never, caller?: Caller) => this.measure(name, () => calls[name]!(request, caller)),
    ]);
    return Object.fromEntries(counting) as Calls;
  }

  collect(termChanges: number, peers: readonly Pick<Peer, 'raft' | 'applyState'>[]): StoreMetrics {
    const { user, system } = process.cpuUsage();
    return {
      requests: Object.fromEntries(this.methods),
      termChanges,
      logEntries: peers.reduce(
        (sum, { raft, applyState }) => sum + raft.status().lastIndex - applyState.truncatedIndex,
        0,
      ),
      syncedWrites: this.syncedWrites,
      quorumRounds: this.quorumRounds.count,
      cpuSeconds: (user + system) / 1e6,
      memoryBytes: process.memoryUsage.rss(),
      startTime: Date.now() / 1000 - process.uptime(),
    };
  }

  private async measure(method: string, call: () => Promise<object>): Promise<object> {
    const start = performance.now();
    let isRefused = true;
    try {
      const response = await call();
      isRefused = hasError(response);
      return response;
    } finally {
      this.add(method, (performance.now() - start) / 1000, isRefused);
    }
  }

  private add(method: string, seconds: number, isRefused: boolean): void {
    let counted = this.methods.get(method);
    if (counted === undefined) {
      counted = { byDuration: [...DURATION_LIMITS_SECONDS, Infinity].map(() => 0), seconds: 0, refused: 0 };
      this.methods.set(method, counted);
    }
    const limit = DURATION_LIMITS_SECONDS.findIndex((most) => seconds <= most);
    counted.byDuration[limit === -1 ? DURATION_LIMITS_SECONDS.length : limit]!++;
    counted.seconds += seconds;
    if (isRefused) counted.refused++;
  }
}

/** Whether a response counts as refused. A transaction's key error, such as a lock, is a normal response. */
function hasError(response: unknown): boolean {
  const { regionError, error } = (response ?? {}) as { readonly regionError?: unknown; readonly error?: unknown };
  return regionError !== undefined || (typeof error === 'string' && error !== '');
}

export function requestCount({ byDuration }: RequestMetrics): number {
  return byDuration.reduce((sum, count) => sum + count, 0);
}
