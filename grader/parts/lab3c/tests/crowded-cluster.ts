/**
 * Goal: other regions do not change what a heartbeat does. Method: `ReportedCluster` repeats each heartbeat in
 * schedulers that also know many other regions. There it must have the same effect as in the small cluster.
 */
import { describeInfo, describeInfos, describeStore, indented, plainInfo } from '#grader/parts/scenarios/describe';
import { check, checkSame } from '#harness/scenario/check';
import { MANY } from '#harness/scenario/padding';
import type { ModuleScope } from '#harness/simulation/code-source';
import { frozen } from '#harness/simulation/own-data';
import { EMPTY_BYTES, concatBytes } from '#kit/bytes';
import { quantity } from '#kit/quantity';
import { ClusterInfo, NO_COUNTERS, type StoreCounters, countersOf } from '#kit/scheduler/cluster-info';
import type { RegionInfo } from '#kit/scheduler/region-info';

/** The ids of the other regions, of their peers and of their own stores begin here. No case has such an id. */
const FIRST_ID = 5_000_000;

/** The keys of the case begin with one of these bytes, and those of the other regions with a byte between them. */
const PREFIXES = { behind: Uint8Array.of(1), before: Uint8Array.of(3) };
const OTHER_KEYS = 2;

/** All runs share the other regions, which are frozen. */
const otherRegions: RegionInfo[] = [];

/** Each has a peer on stores 1 and 2, whose counters become large, and one on another store. */
function otherRegion(i: number): RegionInfo {
  const bound = (position: number): Uint8Array => Uint8Array.of(OTHER_KEYS, position >> 8, position);
  const peers = [1, 2, FIRST_ID + (i % MANY)].map((storeId, place) => ({ id: 2 * FIRST_ID + 3 * i + place, storeId }));
  const regionEpoch = { version: 1 + (i % 20), confVer: 1 + (i % 13) };
  const region = { id: FIRST_ID + i, startKey: bound(i), endKey: bound(i + 1), regionEpoch, peers };
  return frozen({ region, leader: peers[0]!, term: 1 + (i % 11), pendingPeers: [peers[1]!], approximateSize: 10 });
}

/** The counters of the first `count` other regions. */
function otherCounters(count: number): ReadonlyMap<number, StoreCounters> {
  const counters = new Map([
    [1, { regionCount: count, leaderCount: count, pendingCount: 0, regionSize: 10 * count }],
    [2, { regionCount: count, leaderCount: 0, pendingCount: count, regionSize: 10 * count }],
  ]);
  for (let i = 0; i < Math.min(count, MANY); i++) {
    const regionCount = Math.ceil((count - i) / MANY);
    counters.set(FIRST_ID + i, { regionCount, leaderCount: 0, pendingCount: 0, regionSize: 10 * regionCount });
  }
  return counters;
}

export class CrowdedCluster {
  private readonly cluster = new ClusterInfo();
  private readonly others: readonly RegionInfo[];
  private readonly otherCounters: ReadonlyMap<number, StoreCounters>;
  private readonly otherStores: readonly number[];

  /**
   * @param place where the other regions are. On the opposite side, the ranges of the case stay open
   * @param earlierCalls the number of other regions that send a heartbeat before the case begins
   */
  constructor(
    private readonly code: ModuleScope,
    private readonly place: keyof typeof PREFIXES,
    count: number,
    earlierCalls: number,
  ) {
    while (otherRegions.length < count) otherRegions.push(otherRegion(otherRegions.length));
    this.others = otherRegions.slice(0, count);
    this.otherCounters = otherCounters(count);
    this.otherStores = [...this.otherCounters.keys()];
    // These calls come while the cluster is small, because a solution may look at all regions in each call.
    for (const info of this.others.slice(0, earlierCalls)) this.handle(info);
    for (const info of this.others) this.cluster.regions.put(info);
    for (const [storeId, counters] of this.otherCounters) this.cluster.counters.set(storeId, { ...counters });
  }

  /** @returns whether the heartbeat was accepted */
  report(info: RegionInfo): boolean {
    return this.handle(frozen(this.moved(info)));
  }

  private handle(info: RegionInfo): boolean {
    return this.code.load('#labs/lab3c/region-heartbeat').handleRegionHeartbeat(this.cluster, info);
  }

  /** Begins a message about this heartbeat. */
  describe(info: RegionInfo): string {
    const others = `${quantity(this.others.length, 'other region')} ${this.place} those of the case`;
    return `A second scheduler also knows ${others}. It got the same heartbeat:\n${indented(describeInfo(info))}\n`;
  }

  /** Checks that this scheduler knows the other regions, and apart from them the same as `small`. */
  expectLike(small: ClusterInfo, heartbeat: RegionInfo): void {
    const { regions } = this.cluster;
    const count = this.others.length;
    check(
      regions.size === small.regions.size + count,
      'region heartbeats',
      () => `${this.describe(heartbeat)}Expected ${small.regions.size + count} regions in all, found ${regions.size}.`,
    );
    // The regions of the case are at one end, so this takes no time for each other region.
    const own = this.place === 'before' ? regions.all().slice(count) : regions.all().slice(0, -count);
    const expected = small.regions.all().map((info) => this.moved(info));
    checkSame(own.map(plainInfo), expected.map(plainInfo), 'region heartbeats', {
      print: describeInfos,
      message: (wanted, found) =>
        `${this.describe(heartbeat)}Its keys have a prefix. Expected\n${indented(wanted)}\nFound:\n${indented(found)}`,
    });

    const isChanged = (storeId: number): boolean =>
      !areEqual(countersOf(this.cluster, storeId), this.otherCounters.get(storeId) ?? NO_COUNTERS);
    for (const storeId of [...small.counters.keys(), ...this.otherStores.filter(isChanged)]) {
      const sum = sumOf(countersOf(small, storeId), this.otherCounters.get(storeId) ?? NO_COUNTERS);
      const found = countersOf(this.cluster, storeId);
      check(
        areEqual(sum, found),
        'store counters',
        () =>
          `${this.describe(heartbeat)}Expected for store ${storeId}\n  ${describeStore(sum)}\n` +
          `Found:\n  ${describeStore(found)}`,
      );
    }
  }

  /** Moves the range of a region of the case beside the other regions. */
  private moved(info: RegionInfo): RegionInfo {
    const prefix = PREFIXES[this.place];
    const [first, last] = this.place === 'before' ? [prefix, EMPTY_BYTES] : [EMPTY_BYTES, Uint8Array.of(OTHER_KEYS)];
    const bound = (key: Uint8Array, open: Uint8Array): Uint8Array => (key.length > 0 ? concatBytes(prefix, key) : open);
    const { region } = info;
    return {
      ...info,
      region: { ...region, startKey: bound(region.startKey, first), endKey: bound(region.endKey, last) },
    };
  }
}

const FIELDS = ['regionCount', 'leaderCount', 'pendingCount', 'regionSize'] as const;

function areEqual(left: Readonly<StoreCounters>, right: Readonly<StoreCounters>): boolean {
  return (
    left.regionCount === right.regionCount &&
    left.leaderCount === right.leaderCount &&
    left.pendingCount === right.pendingCount &&
    left.regionSize === right.regionSize
  );
}

function sumOf(left: Readonly<StoreCounters>, right: Readonly<StoreCounters>): StoreCounters {
  const sum = { ...left };
  for (const field of FIELDS) sum[field] += right[field];
  return sum;
}
