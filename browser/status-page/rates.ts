import type { PageState } from '#operations/cluster/status-page/page-state';

/** The rates of the stores between two polls of the cluster. */
export interface Rates {
  /** In milliseconds since 1970. */
  readonly at: number;
  readonly requests: number;
  /** The rates per second, by store id. */
  readonly stores: ReadonlyMap<number, StoreRates>;
}

export interface StoreRates {
  readonly requests: number;
  /** The processor use, as a fraction of one core. */
  readonly cpu: number;
}

/** Computes the rates between two polls. The counters of a restarted store begin at 0 again. */
export function ratesBetween(before: PageState, after: PageState): Rates {
  const seconds = Math.max(0.001, (after.at - before.at) / 1000);
  const stores = new Map<number, StoreRates>();
  for (const [id, now] of Object.entries(after.processes)) {
    const last = before.processes[Number(id)];
    const isSame = last !== undefined && last.requests <= now.requests && last.cpuSeconds <= now.cpuSeconds;
    const since = isSame ? last : { requests: 0, cpuSeconds: now.cpuSeconds };
    stores.set(Number(id), {
      requests: (now.requests - since.requests) / seconds,
      cpu: (now.cpuSeconds - since.cpuSeconds) / seconds,
    });
  }
  return { at: after.at, requests: [...stores.values()].reduce((sum, { requests }) => sum + requests, 0), stores };
}
