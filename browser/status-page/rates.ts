import type { PageState } from '#cli/cluster/status-page/page-state';

/** What the stores did between two looks at the cluster. */
export interface Rates {
  /** In milliseconds since 1970. */
  readonly at: number;
  readonly requests: number;
  /** By store, per second. */
  readonly stores: ReadonlyMap<number, StoreRates>;
}

export interface StoreRates {
  readonly requests: number;
  /** The part of one processor. */
  readonly cpu: number;
}

/** A store that has restarted counts from 0 again. */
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
