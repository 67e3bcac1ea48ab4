import { RegionIndex } from '#cluster/keys/region-index';
import type { SchedulerClient } from '#kit/scheduler-client';
import { confVerOf, peerOnStore, versionOf } from '#kit/store/region';
import { rangeOf } from '#kit/store/snapshot-data';
import { Unavailable } from '#kit/unavailable';
import type { Peer, Region } from '#kit/wire/meta';

/** Looks up the region that contains a key. Rejects with `Unavailable` if it is not known at the moment. */
export type RegionSource = (key: Uint8Array) => Promise<Region>;

/**
 * A region is looked up again when no peer has served a request for this long, in milliseconds. An election usually
 * takes less: so the death of a leader puts no load on the scheduler.
 */
const DOUBT_AFTER_MS = 3_000;

/** A cached region, and which of its peers to ask next. */
export class CachedRegion {
  private next = 0;
  /** When the first attempt failed since the last success or look-up. */
  private failingSinceMs: number | undefined;

  constructor(readonly region: Region) {}

  /** The peer to ask: the leader, if it is known. */
  get target(): Peer {
    return this.region.peers[this.next % this.region.peers.length]!;
  }

  /**
   * Whether a leader that was named can be a peer of this region. A peer that was added later cannot: the region is
   * outdated.
   */
  hasPeer(leader: Peer | undefined): boolean {
    return leader === undefined || this.positionOf(leader) >= 0;
  }

  /** The peer that was asked named the leader; `undefined` if it knows none. */
  leaderIs(leader: Peer | undefined, asked: Peer): void {
    const known = leader === undefined ? -1 : this.positionOf(leader);
    if (known >= 0) this.next = known;
    else this.tryNext(asked);
  }

  private positionOf({ id }: Peer): number {
    return this.region.peers.findIndex((peer) => peer.id === id);
  }

  /**
   * Asks the next peer from now on. Does nothing if another request has found out before that `asked` does not lead.
   */
  tryNext(asked: Peer): void {
    if (this.target.id === asked.id) this.next++;
  }

  succeeded(): void {
    this.failingSinceMs = undefined;
  }

  /**
   * An attempt has failed, for any reason. If attempts keep failing, all peers in this cache may have been removed from
   * the region. A peer that was removed while it was down does not know this: it names no leader, or an old one.
   * @returns whether to look the region up again
   */
  failed(nowMs: number): boolean {
    this.failingSinceMs ??= nowMs;
    if (nowMs - this.failingSinceMs < DOUBT_AFTER_MS) return false;
    this.failingSinceMs = nowMs;
    return true;
  }
}

/** A client's cache of regions. It asks the source only for unknown regions. A look-up takes logarithmic time. */
export class RegionCache {
  private readonly index = new RegionIndex();
  /** Keyed by region id. */
  private readonly cached = new Map<number, CachedRegion>();

  constructor(private readonly source: RegionSource) {}

  async regionOf(key: Uint8Array): Promise<CachedRegion> {
    const known = this.index.find(key);
    return known === undefined ? this.add(await this.source(key)) : this.cached.get(known.id)!;
  }

  /** Adds a region. It replaces the regions that overlap it. */
  private add(region: Region): CachedRegion {
    for (const { id } of this.index.overlapping(rangeOf(region))) this.delete(id);
    const added = new CachedRegion(region);
    this.index.set(region);
    this.cached.set(region.id, added);
    return added;
  }

  /**
   * Looks a region up again. The old one stays until there is a newer one: the source can be slow or down, or may not
   * have heard of a change yet.
   */
  async refresh(doubtful: CachedRegion, key: Uint8Array): Promise<void> {
    if (!this.isCurrent(doubtful)) return;
    try {
      const found = await this.source(key);
      if (this.isCurrent(doubtful) && isOlder(doubtful.region, found)) this.add(found);
    } catch (error) {
      // If the source itself failed, the next request looks the region up again, waits, and reports the error.
      if (!(error instanceof Unavailable)) this.forget(doubtful);
    }
  }

  private isCurrent({ region }: CachedRegion): boolean {
    return this.cached.get(region.id)?.region === region;
  }

  private delete(regionId: number): void {
    this.index.delete(regionId);
    this.cached.delete(regionId);
  }

  /** Removes a region that is outdated. */
  forget(outdated: CachedRegion): void {
    if (this.isCurrent(outdated)) this.delete(outdated.region.id);
  }

  /**
   * The region is outdated: its leader named these regions in its place. A leader that has not applied all entries yet
   * can know older regions than this cache; those are not added.
   */
  replace(outdated: CachedRegion, current: readonly Region[]): void {
    this.forget(outdated);
    for (const region of current) {
      const known = this.cached.get(region.id)?.region ?? outdated.region;
      if (region.id === known.id && isOlder(region, known)) continue;
      const added = this.add(region);
      if (region.id === outdated.region.id) added.leaderIs(peerOnStore(region, outdated.target.storeId), added.target);
    }
  }
}

function isOlder(region: Region, known: Region): boolean {
  return versionOf(region) < versionOf(known) || confVerOf(region) < confVerOf(known);
}

/**
 * Looks up regions at the scheduler. Rejects with `Unavailable` as its client does, and if it does not know the region.
 */
export function regionsOf(scheduler: Pick<SchedulerClient, 'getRegion'>): RegionSource {
  return async (key) => {
    const found = await scheduler.getRegion(key);
    if (found === undefined) throw new Unavailable('the scheduler does not know the region of this key yet');
    return found.region;
  };
}
