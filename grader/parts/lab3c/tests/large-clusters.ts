/**
 * Clusters with more stores and regions than a plausible limit in a loop. Their inputs are too long for a message, so
 * each is described in words.
 */
import { check, checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Setting } from '#harness/scenario/settings';
import type { BalanceInput, RegionMove } from '#kit/scheduler/balance';
import type { RegionInfo } from '#kit/scheduler/region-info';
import { sampleInfo } from '#kit/scheduler/testing/sample-info';
import { describeMove } from '#grader/parts/scenarios/describe';

import { BalanceDecisions, inputOf, moveOf, rangeAt, storesOf } from './balance-decisions';
import { ReportedCluster } from './reported-cluster';

const MANY = 1_200;

/** The number of regions with the setting `manyItems`. */
export const THOUSANDS = 4_200;

/** Each input has exactly one allowed move, which comes after many forbidden ones. */
export async function oneMoveAmongMany(context: ScenarioContext): Promise<void> {
  const count = context.inputs.size('regions', MANY);
  const decisions = await BalanceDecisions.start(context);
  const expect = (input: BalanceInput, expected: RegionMove, why: string): void => {
    checkSame(decisions.decide(input), expected, 'source and target', {
      print: describeMove,
      message: (wanted, found) => `${why}. Expected ${wanted}, found ${found}.`,
    });
  };
  const large = Array.from({ length: count }, (_, i) => ({ id: i + 1, stores: [2, 1, 3], size: 60 }));
  expect(
    inputOf(storesOf([100, 10, 10, 0]), ...large, { id: count + 1, stores: [2, 1, 3], size: 1 }),
    moveOf(count + 1, 1, 4),
    `Store 1 is the fullest store and has ${count + 1} regions. ` +
      'All but the last one in the input are too large to move',
  );
  const full = Array.from({ length: count }, () => 100);
  expect(
    inputOf(storesOf([...full, 50, 40, 40, 0]), { id: 7, stores: [count + 1, count + 2, count + 3] }),
    moveOf(7, count + 1, count + 4),
    `The ${count} fullest stores have no region`,
  );
  const replicas = Array.from({ length: 50 }, (_, i) => i + 1);
  expect(
    {
      ...inputOf(storesOf([100, ...replicas.slice(1).map(() => 0), 10]), { id: 7, stores: replicas }),
      maxReplicas: replicas.length,
    },
    moveOf(7, 1, 51),
    'maxReplicas is 50, and the 49 emptiest stores have a peer of the region',
  );
}

/** The source has thousands of peers with one role, and the last of them must move. */
export async function lastOfThousands(context: ScenarioContext): Promise<void> {
  const count = context.inputs.size('regions', THOUSANDS);
  const decisions = await BalanceDecisions.start(context);
  const roles = { leaders: {}, followers: { stores: [2, 1, 3] }, 'pending peers': { stores: [2, 1, 3], pending: [1] } };
  for (const [role, options] of Object.entries(roles)) {
    const regions = Array.from({ length: count }, (_, i) => ({ ...options, id: i + 1, size: i + 1 < count ? 60 : 1 }));
    checkSame(
      decisions.decide(inputOf(storesOf([100, 10, 10, 0]), ...regions)),
      moveOf(count, 1, 4),
      'source and target',
      {
        print: describeMove,
        message: (wanted, found) =>
          `Store 1 is the fullest store and has ${count} ${role}. All but the last one in the input are too large ` +
          `to move. Expected ${wanted}, found ${found}.`,
      },
    );
  }
}

/**
 * One heartbeat overlaps all known regions. Only the last of them has a newer epoch, which makes the heartbeat stale.
 */
export async function manyReplaced(context: ScenarioContext, countMax = MANY): Promise<void> {
  const count = context.inputs.size('regions', countMax);
  const known = Array.from({ length: count }, (_, i) =>
    sampleInfo({ id: i + 1, range: rangeAt(i, count), version: i === count - 1 ? 3 : 1 }),
  );
  const cluster = await ReportedCluster.start(context);
  cluster.preload(known);
  const heartbeat = { id: count + 1, stores: [1, 2, 3, 4, 5, 6, 7, 8, 9] };
  const what =
    `The scheduler knows ${count} regions. The last one has version 3, and all others have version 1. ` +
    'A heartbeat of a region with all keys';
  const old = cluster.report(sampleInfo({ ...heartbeat, version: 2 }));
  check(
    !old,
    'stale heartbeats',
    () => `${what} has version 2. Expected that it is refused as stale, found that it is accepted.`,
  );
  const next = sampleInfo({ ...heartbeat, version: 3 });
  check(
    cluster.report(next),
    'region heartbeats',
    () => `${what} has version 3. Expected that it is accepted, found that it is refused.`,
  );
  cluster.expectRegions([next], 'region heartbeats', `${what} has version 3, and replaces them`);
  cluster.expectCounters('store counters', `${what} has version 3, and replaces them`);
}

export const KNOWN_REGIONS: Setting<number> = {
  name: 'knownRegions',
  meaning: 'The number of regions that the scheduler knows before one more reports.',
  default: 0,
  values: [300, MANY],
};

export async function countedAmongMany(context: ScenarioContext): Promise<void> {
  const count = context.inputs.size('known regions', context.setting(KNOWN_REGIONS));
  const bound = (position: number): string => String(position).padStart(5, '0');
  const infoAt = (i: number): RegionInfo => sampleInfo({ id: i + 1, range: [bound(i), bound(i + 1)], pending: [2] });
  const cluster = await ReportedCluster.start(context);
  cluster.preload(Array.from({ length: count }, (_, i) => infoAt(i)));
  cluster.report(infoAt(count));
  const when =
    `The scheduler knew ${count} regions of 10 bytes, with their leaders on store 1 and pending peers on store 2. ` +
    'One more such region has reported';
  const all = count + 1;
  const sums = { regionCount: all, leaderCount: 0, pendingCount: 0, regionSize: 10 * all };
  cluster.expectStore(1, { ...sums, leaderCount: all }, 'store counters', when);
  cluster.expectStore(2, { ...sums, pendingCount: all }, 'store counters', when);
}
