/**
 * Goal: the leaders of many regions are balanced quickly, but only a limited number moves at once. Method: all regions
 * report together every five seconds, as hibernating ones do, and follow their orders after the last report.
 */
import { handleRegionHeartbeat } from '#labs/lab3c/region-heartbeat';
import type { RegionInfo } from '#kit/scheduler/region-info';
import { sampleInfo } from '#kit/scheduler/testing/sample-info';
import { StoreState } from '#kit/wire/meta';

import { Coordinator } from './coordinator';
import { schedulerConfigWithDefaults } from './scheduler-config';
import { StoreTable } from './store-table';

const STORES = [1, 2, 3];
const ROUND_MS = 5_000;

/** Store 1 leads all regions at first. */
class HibernatingRegions {
  nowMs = 0;
  running = STORES;
  private infos: RegionInfo[];
  private readonly table: StoreTable;
  private readonly coordinator: Coordinator;

  constructor(regions: number) {
    const config = schedulerConfigWithDefaults({ clusterId: 1 });
    const now = () => this.nowMs;
    const stores = STORES.map((id) => ({ id, address: '', state: StoreState.Up }));
    this.table = new StoreTable(stores, config.storeDownAfterMs, now);
    this.coordinator = new Coordinator(config, this.table, { take: () => undefined }, now);
    const bound = (i: number) => (i % regions === 0 ? '' : String(i).padStart(5, '0'));
    this.infos = Array.from({ length: regions }, (_, i) =>
      sampleInfo({ id: i + 1, range: [bound(i), bound(i + 1)], stores: STORES }),
    );
  }

  /** @returns the stores to which leaders were ordered, one for each order */
  round(): number[] {
    const targets: number[] = [];
    this.nowMs += ROUND_MS;
    for (const storeId of this.running) this.table.hear(storeId);
    this.infos = this.infos.map((info) => {
      const leader = this.report(info).transferLeader?.peer;
      if (leader === undefined) return info;
      targets.push(leader.storeId);
      return this.running.includes(leader.storeId) ? { ...info, leader, term: info.term + 1 } : info;
    });
    // A new leader reports at once.
    const known = this.coordinator.cluster.regions;
    for (const info of this.infos) if (known.get(info.region.id) !== info) this.report(info);
    return targets;
  }

  private report(info: RegionInfo) {
    handleRegionHeartbeat(this.coordinator.cluster, info);
    return this.coordinator.orderFor(info);
  }

  /** The orders of all rounds in these seconds. */
  ordersIn(seconds: number): number[][] {
    return Array.from({ length: (seconds * 1_000) / ROUND_MS }, () => this.round());
  }

  get leaders(): number[] {
    return STORES.map((id) => this.infos.filter(({ leader }) => leader.storeId === id).length);
  }
}

test.each([
  { regions: 40, seconds: 40 },
  { regions: 1_000, seconds: 40 },
  { regions: 1_900, seconds: 80 },
])(
  '$regions leaders are even after $seconds s; none moves twice, and about 100 move at once',
  ({ regions, seconds }) => {
    const cluster = new HibernatingRegions(regions);
    const rounds = cluster.ordersIn(seconds);
    const share = Math.floor(regions / 3);
    expect(cluster.leaders).toEqual([share + 1, share, share]);
    expect(rounds.flat()).toHaveLength(2 * share);
    expect(Math.max(...rounds.map(({ length }) => length))).toBeLessThanOrEqual(101);
    expect(cluster.round()).toEqual([]);
  },
);

test('a silent store gets no orders after ten seconds, the others are balanced, and it gets its share later', () => {
  const cluster = new HibernatingRegions(300);
  cluster.running = [1, 2];
  expect(cluster.ordersIn(10).flat()).toContain(3);
  expect(cluster.ordersIn(20).flat()).not.toContain(3);
  expect(cluster.leaders).toEqual([150, 150, 0]);
  cluster.running = STORES;
  cluster.ordersIn(20);
  expect(cluster.leaders).toEqual([100, 100, 100]);
});
