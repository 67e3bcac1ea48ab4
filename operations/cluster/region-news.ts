import type { PeerInspection } from '#server/store-process/store-inspection';
import { quantity } from '#kit/quantity';

interface KnownRegion {
  /** The id of the leader's store, or 0 after that store has exited. */
  leader: number;
  readonly region: PeerInspection;
}

/** Tracks the regions of a cluster, and summarizes their changes in a few lines for the terminal. */
export class RegionNews {
  private readonly regions = new Map<number, KnownRegion>();
  private leaderlessSince: number | undefined;
  private lastSummary = '';

  get count(): number {
    return this.regions.size;
  }

  /**
   * Records that a store leads a region.
   * @returns a line to print if this was the last region without a leader
   */
  leads(storeId: number, region: PeerInspection, nowMs: number): string | undefined {
    const last = this.regions.get(region.regionId);
    const isOld =
      last !== undefined && (last.region.term > region.term || (last.leader === 0 && last.region.term === region.term));
    if (isOld) return undefined;
    this.regions.set(region.regionId, { leader: storeId, region });
    const since = this.leaderlessSince;
    if (since === undefined || [...this.regions.values()].some(({ leader }) => leader === 0)) return undefined;
    this.leaderlessSince = undefined;
    return this.count === 1
      ? undefined
      : `All ${this.count} regions have a leader again, after ${((nowMs - since) / 1000).toFixed(1)} s.`;
  }

  /** Records that the process of a store has exited. */
  ended(storeId: number, nowMs: number): void {
    for (const known of this.regions.values()) {
      if (known.leader !== storeId) continue;
      known.leader = 0;
      this.leaderlessSince ??= nowMs;
    }
  }

  /**
   * Describes how many regions there are, and on which stores. `undefined` if nothing has changed since the last
   * summary, or if there is only one region and it has never changed.
   */
  summary(): string | undefined {
    const replicas = new Map<number, number>();
    for (const { region } of this.regions.values())
      for (const storeId of region.stores) replicas.set(storeId, (replicas.get(storeId) ?? 0) + 1);
    const places = [...replicas]
      .sort(([left], [right]) => left - right)
      .map(([storeId, count]) => `${count} on store ${storeId}`);
    const summary = `${quantity(this.count, 'region')}: ${places.join(', ')}.`;
    const isFirst = this.lastSummary === '' && this.count <= 1;
    if (summary === this.lastSummary || this.count === 0) return undefined;
    this.lastSummary = summary;
    return isFirst ? undefined : summary;
  }
}
