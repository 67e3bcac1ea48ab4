import { bytesOf, compareBytes } from '#kit/bytes';
import type { RegionInfo } from '#kit/scheduler/region-info';
import { sampleInfo } from '#kit/scheduler/testing/sample-info';
import type { Peer } from '#kit/wire/meta';
import type { Draws } from '#grader/parts/scenarios/draws';

const STORES = [1, 2, 3, 4, 5];
const REGIONS_MAX = 8;
/** The keys at which regions can be split. */
const SPLIT_KEYS: readonly Uint8Array[] = Array.from('bcdefghijklmnopqrstuvwxy').map(bytesOf);

/** The true state of a cluster's regions, independent of the scheduler's view. The regions change at random. */
export class RandomRegions {
  private infos: readonly RegionInfo[] = [sampleInfo({ size: 50 })];
  private nextId = 2;
  /** An added peer gets an id that no peer had before. */
  private nextPeerId = 100 * (REGIONS_MAX + 1);

  /** The eras of all heartbeats except the first one. */
  private readonly eras = new Map<RegionInfo, number>();
  private lastEra = 0;

  constructor(private readonly draws: Draws) {}

  /** When the region of a heartbeat last had a split, a membership change or an election, as a position in history. */
  eraOf(info: RegionInfo): number {
    return this.eras.get(info) ?? 0;
  }

  /** All regions, sorted by start key. */
  get all(): readonly RegionInfo[] {
    return this.infos;
  }

  /**
   * Makes a random change.
   * @returns the heartbeats that it causes, possibly including one from a leader that it deposed
   */
  change(): readonly RegionInfo[] {
    const info = this.draws.oneOf(this.infos);
    const what = this.draws.weighted({ split: 1, 'change peers': 2, elect: 1, 'size and pending peers': 4 });
    if (what === 'split' && this.infos.length < REGIONS_MAX) return this.split(info);
    if (what === 'split' || what === 'change peers') return this.changePeers(info);
    if (what === 'elect') return this.elect(info);
    const next = { ...info, approximateSize: this.draws.between(1, 99), pendingPeers: this.drawPending(info) };
    return this.inEraOf(info, this.replace(info, next));
  }

  /** Changes one property of a region. The sizes are few, so a region often returns to an earlier heartbeat. */
  changeSlightly(info: RegionInfo): readonly RegionInfo[] {
    const { region, term } = info;
    // A peer was added and removed between two heartbeats.
    const regionEpoch = { ...region.regionEpoch!, confVer: region.regionEpoch!.confVer + 2 };
    const change = this.draws.oneOf<Partial<RegionInfo>>([
      { approximateSize: this.draws.between(1, 2) },
      { pendingPeers: this.drawPending(info) },
      { term: term + 1 },
      { region: { ...region, regionEpoch } },
    ]);
    const next = this.replace(info, { ...info, ...change });
    return 'term' in change || 'region' in change ? next : this.inEraOf(info, next);
  }

  private inEraOf(info: RegionInfo, heartbeats: readonly RegionInfo[]): readonly RegionInfo[] {
    for (const each of heartbeats) this.eras.set(each, this.eraOf(info));
    return heartbeats;
  }

  /** The new states begin a new era. */
  private replace(info: RegionInfo, ...next: readonly RegionInfo[]): readonly RegionInfo[] {
    this.infos = this.infos.flatMap((other) => (other === info ? next : [other]));
    for (const each of next) this.eras.set(each, ++this.lastEra);
    return next;
  }

  private split(info: RegionInfo): readonly RegionInfo[] {
    const { region } = info;
    const inside = SPLIT_KEYS.filter((key) => compareBytes(region.startKey, key) < 0 && isBefore(key, region.endKey));
    if (inside.length === 0) return [];
    const key = this.draws.oneOf(inside);
    const regionEpoch = { ...region.regionEpoch!, version: region.regionEpoch!.version + 1 };
    const id = this.nextId++;
    const peers = region.peers.map(({ storeId }) => ({ id: id * 100 + storeId, storeId }));
    const half = { pendingPeers: [], approximateSize: this.draws.between(1, 99) };
    const left = {
      ...half,
      region: { id, startKey: region.startKey, endKey: key, regionEpoch, peers },
      leader: peers[0]!,
      term: 1,
    };
    const right = {
      ...info,
      ...half,
      approximateSize: this.draws.between(1, 99),
      region: { ...region, startKey: key, regionEpoch },
    };
    return this.replace(info, left, right);
  }

  private changePeers(info: RegionInfo): readonly RegionInfo[] {
    const { region, leader } = info;
    const followers = region.peers.filter(({ id }) => id !== leader.id);
    const absent = STORES.filter((storeId) => region.peers.every((peer) => peer.storeId !== storeId));
    const removes = followers.length > 0 && (absent.length === 0 || this.draws.oneIn(2));
    const removed = removes ? this.draws.oneOf(followers) : undefined;
    const storeId = removes ? 0 : this.draws.oneOf(absent);
    const peers = removed
      ? region.peers.filter(({ id }) => id !== removed.id)
      : [...region.peers, { id: this.nextPeerId++, storeId }];
    const regionEpoch = { ...region.regionEpoch!, confVer: region.regionEpoch!.confVer + 1 };
    const next = { ...info, region: { ...region, peers, regionEpoch } };
    return this.replace(info, { ...next, pendingPeers: this.drawPending(next) });
  }

  /** Elects a new leader. The result includes a heartbeat of the deposed leader. */
  private elect(info: RegionInfo): readonly RegionInfo[] {
    const leader = this.draws.oneOf(info.region.peers);
    const deposed = { ...info, approximateSize: this.draws.between(1, 99) };
    return [
      ...this.replace(info, { ...info, leader, term: info.term + 1, pendingPeers: [] }),
      ...this.inEraOf(info, [deposed]),
    ];
  }

  private drawPending({ region, leader }: RegionInfo): readonly Peer[] {
    return region.peers.filter(({ id }) => id !== leader.id && this.draws.oneIn(4));
  }
}

function isBefore(key: Uint8Array, endKey: Uint8Array): boolean {
  return endKey.length === 0 || compareBytes(key, endKey) < 0;
}
