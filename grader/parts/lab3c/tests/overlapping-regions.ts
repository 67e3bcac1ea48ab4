import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardRanges } from '#grader/parts/scenarios/awkward-data';
import { extremeTriples } from '#grader/parts/scenarios/regions/extreme-bounds';
import { EXTREME_KEYS } from '#grader/parts/scenarios/settings';
import { tidb } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';

import { heartbeatsAmongRegions, staleAgain } from './large-clusters';
import { type HeartbeatOptions, ReportedCluster, heartbeatOf } from './reported-cluster';

const PROPERTY = 'region heartbeats';

export const overlappingRegions = gradedTest('lab3c', 'overlapping-regions', {
  title: 'The region of an accepted heartbeat replaces all known regions that overlap it. Other regions stay',
  points: 2,
  settings: [EXTREME_KEYS, PADDING],
  recordsName: true,
  references: tidb('section 4.1.3'),
  docsAnchor: 'accepted-heartbeats',
  cases: () => [
    testCase('Either half of a split replaces the old region, but not the other half', split),
    testCase('A region with all keys replaces all known regions', wider),
    testCase('A region replaces those that it overlaps or whose id it has, and no others', partly),
    testCase('A region does not replace its neighbours, even if their bounds are similar', similarBounds),
    testCase('The heartbeat of an unknown region on unknown stores is accepted', unknownRegions),
    testCase('The rules for heartbeats hold among any number of regions', heartbeatsAmongRegions),
    testCase('Overlaps are found even if the bounds are extreme keys', extremeKeys, { onlyWith: EXTREME_KEYS }),
    testCase('A stale heartbeat is refused however often it is sent', staleAgain, { onlyWith: PADDING }),
  ],
});

const FIRST = { id: 1, range: ['', 'g'], version: 2 } as const;
const SECOND = { id: 2, range: ['g', 'p'], version: 2, stores: [2, 3, 4] } as const;
const THIRD = { id: 3, range: ['p', ''], version: 2, stores: [3, 4, 5] } as const;

/**
 * Starts a scheduler that knows the regions `known`, sends it the heartbeat `next`, and checks that it then knows
 * exactly `expected`.
 */
async function expectKnownAfter(
  context: ScenarioContext,
  known: readonly HeartbeatOptions[],
  next: HeartbeatOptions,
  expected: readonly HeartbeatOptions[],
) {
  const cluster = await ReportedCluster.knowing(context, ...known);
  cluster.expectAccepted(next, PROPERTY, 'its epoch is not lower than that of a region that it overlaps');
  const regions = expected.map(heartbeatOf);
  cluster.expectRegions(regions, PROPERTY, `The heartbeat of region ${next.id} was accepted`);
}

/** After a split, the scheduler learns of the new left region only from that region's own heartbeat. */
async function split(context: ScenarioContext): Promise<void> {
  const old = { id: 1, version: 2, size: 100 };
  const right = { id: 1, range: ['m', ''], version: 3, size: 40 } as const;
  const left = { id: 9, range: ['', 'm'], version: 3, size: 60 } as const;
  await expectKnownAfter(context, [old], right, [right]);
  await expectKnownAfter(context, [old], left, [left]);
  await expectKnownAfter(context, [old, right], left, [left, right]);
  await expectKnownAfter(context, [old, left], right, [left, right]);
}

async function wider(context: ScenarioContext): Promise<void> {
  const all = { id: 4, version: 3, stores: [4, 5, 6] };
  await expectKnownAfter(context, [FIRST, SECOND, THIRD], all, [all]);
  const same = { id: 2, version: 3, term: 2, stores: [4, 5, 6] };
  await expectKnownAfter(context, [FIRST, SECOND, THIRD], same, [same]);
}

async function partly(context: ScenarioContext): Promise<void> {
  const across = { id: 4, range: ['f', 'h'], version: 2 } as const;
  await expectKnownAfter(context, [FIRST, SECOND, THIRD], across, [across, THIRD]);
  const exact = { id: 4, range: ['g', 'p'], version: 2, size: 3 } as const;
  await expectKnownAfter(context, [FIRST, SECOND, THIRD], exact, [FIRST, exact, THIRD]);
  const inside = { id: 4, range: ['h', 'i'], version: 2 } as const;
  await expectKnownAfter(context, [FIRST, SECOND, THIRD], inside, [FIRST, inside, THIRD]);
  const moved = { id: 1, range: ['q', ''], version: 3 } as const;
  await expectKnownAfter(context, [FIRST, SECOND, THIRD], moved, [SECOND, moved]);
}

/** Two similar keys are the bounds between three regions. A heartbeat must replace only the middle region. */
async function similarBounds(context: ScenarioContext): Promise<void> {
  for (const [start, end] of awkwardRanges()) {
    const [left, right] = [{ ...FIRST, range: ['', start] } as const, { ...THIRD, range: [end, ''] } as const];
    const middle = { id: 4, range: [start, end], version: 3 } as const;
    await expectKnownAfter(context, [left, { ...SECOND, range: [start, end] }, right], middle, [left, middle, right]);
  }
}

/** A region is split at an extreme key. Its right half has no end, and reports first. */
async function extremeKeys(context: ScenarioContext): Promise<void> {
  for (const [start, key] of extremeTriples()) {
    const whole = { ...SECOND, range: [start, ''] } as const;
    const left = { ...SECOND, range: [start, key], version: 3 } as const;
    const right = { ...THIRD, range: [key, ''], version: 3 } as const;
    await expectKnownAfter(context, [whole], right, [right]);
    await expectKnownAfter(context, [right], left, [left, right]);
    const cluster = await ReportedCluster.knowing(context, right);
    cluster.expectRefused(whole, 'stale heartbeats', 'it overlaps a region with a higher version');
  }
}

/** A restarted scheduler knows no regions, and their stores may not have registered yet. */
async function unknownRegions(context: ScenarioContext): Promise<void> {
  const first = { id: 77, range: ['g', 'p'], version: 12, confVer: 31, term: 8, stores: [21, 22, 23] } as const;
  await expectKnownAfter(context, [], first, [first]);
  const next = { id: 50, range: ['p', ''], stores: [31] } as const;
  await expectKnownAfter(context, [first], next, [first, next]);
}
