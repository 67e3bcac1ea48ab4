import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { awkwardRanges } from '#grader/parts/scenarios/awkward-data';
import { tidb } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';

import { ReportedCluster } from './reported-cluster';

const PROPERTY = 'stale heartbeats';

export const staleOverlap = gradedTest('lab3c', 'stale-overlap', {
  title:
    'Even the heartbeat of an unknown region is refused if that region overlaps a known region with a higher version',
  points: 2,
  recordsName: true,
  references: tidb('section 4.1.3'),
  docsAnchor: 'stale-heartbeats',
  cases: () => [
    testCase('A heartbeat from before a split is refused if the new half is known', beforeSplit),
    testCase('A heartbeat is refused if any region that it overlaps has a higher version', everyNeighbour),
    testCase('A heartbeat is refused if its own region is newer, even if another is older', ownRegionToo),
    testCase('A newer region that only borders on a heartbeat does not make it stale', noOverlap),
    testCase('Overlaps are found by comparing keys as bytes', orderOfBytes),
    testCase('Overlaps are found even if the bounds are similar keys', similarBounds),
  ],
});

/**
 * Region 2 was split from region 1, and reports first. Then a heartbeat of region 1 comes that was sent before the
 * split.
 */
async function beforeSplit(context: ScenarioContext): Promise<void> {
  const cluster = await ReportedCluster.knowing(context, { id: 2, range: ['', 'm'], version: 2 });
  cluster.expectRefused({ id: 1, version: 1, size: 99 }, PROPERTY, 'it overlaps region 2, whose version is higher');
  cluster.expectAccepted({ id: 1, range: ['m', ''], version: 2 }, PROPERTY, 'it does not overlap region 2');
  const changed = await ReportedCluster.knowing(context, { id: 2, range: ['m', ''], version: 2, confVer: 3 });
  // This may be accepted or refused, because a solution may compare only the versions of different regions.
  changed.expectEither({ id: 1, version: 3, confVer: 2 }, PROPERTY);
}

/** A heartbeat overlaps three regions, one of which has a higher epoch. Each of the three takes that role once. */
async function everyNeighbour(context: ScenarioContext): Promise<void> {
  for (const newest of [1, 2, 3]) {
    for (const field of ['version', 'confVer'] as const) {
      const epoch = (id: number) => ({ version: 2, confVer: 2, [field]: id === newest ? 3 : 2 });
      const cluster = await ReportedCluster.knowing(
        context,
        { id: 1, range: ['', 'g'], ...epoch(1) },
        { id: 2, range: ['g', 'p'], ...epoch(2) },
        { id: 3, range: ['p', ''], ...epoch(3) },
      );
      const heartbeat = { id: 4, range: ['f', 'q'], version: 2, confVer: 2 } as const;
      // A solution may compare only the versions of different regions, so it may overlook a higher confVer.
      if (field === 'confVer') cluster.expectEither(heartbeat, PROPERTY);
      else cluster.expectRefused(heartbeat, PROPERTY, `it overlaps region ${newest}, whose version is higher`);
    }
  }
}

async function ownRegionToo(context: ScenarioContext): Promise<void> {
  const known = [
    { id: 1, range: ['', 'g'], version: 3 },
    { id: 2, range: ['g', ''], version: 1 },
  ] as const;
  const cluster = await ReportedCluster.knowing(context, ...known);
  cluster.expectRefused(
    { id: 1, range: ['c', 'k'], version: 2 },
    PROPERTY,
    'its region is known with a higher version',
  );
  // This may be accepted or refused, because a solution may compare a known region only with its own heartbeats.
  cluster.expectEither({ id: 2, range: ['c', ''], version: 2 }, PROPERTY);
}

/** A region includes its start key, and not its end key. */
async function noOverlap(context: ScenarioContext): Promise<void> {
  const newer = { id: 2, range: ['g', 'p'], version: 9, confVer: 9 } as const;
  const cluster = await ReportedCluster.knowing(context, newer);
  const why = 'it only borders on region 2';
  cluster.expectAccepted({ id: 1, range: ['', 'g'] }, PROPERTY, why);
  cluster.expectAccepted({ id: 3, range: ['p', ''] }, PROPERTY, why);
}

/**
 * Keys are compared byte by byte: "M" < "Z" < "a" < "c" < "d" < "z" < "é", and a prefix comes first. A solution that
 * compares bytes as decimal strings would sort 100 ("d") before 99 ("c").
 */
async function orderOfBytes(context: ScenarioContext): Promise<void> {
  const cluster = await ReportedCluster.knowing(
    context,
    { id: 2, range: ['Z', 'd'], version: 9, confVer: 9 },
    { id: 3, range: ['z', 'é'], version: 9, confVer: 9 },
  );
  for (const range of [
    ['M', 'a'],
    ['c', 'ca'],
    ['c', 'e'],
    ['A', 'y'],
  ] as const)
    cluster.expectRefused({ id: 1, range }, PROPERTY, 'as bytes, it overlaps region 2');
  for (const range of [
    ['za', 'zb'],
    ['y', 'z\0'],
    ['zz', ''],
  ] as const)
    cluster.expectRefused({ id: 1, range }, PROPERTY, 'as bytes, it overlaps region 3');
  cluster.expectAccepted({ id: 1, range: ['d', 'y'] }, PROPERTY, 'as bytes, it lies between the regions 2 and 3');
  cluster.expectAccepted({ id: 4, range: ['M', 'Z'] }, PROPERTY, 'as bytes, it lies before region 2');
  cluster.expectAccepted({ id: 5, range: ['éa', ''] }, PROPERTY, 'as bytes, it lies after region 3');
}

/**
 * Region 2 lies between two similar keys. A comparison that takes them for equal, or swaps them, misses an overlap or
 * finds a false one.
 */
async function similarBounds(context: ScenarioContext): Promise<void> {
  for (const [start, end] of awkwardRanges()) {
    const cluster = await ReportedCluster.knowing(context, { id: 2, range: [start, end], version: 9, confVer: 9 });
    for (const range of [
      ['', end],
      [start, end],
      [start, ''],
    ] as const)
      cluster.expectRefused({ id: 1, range }, PROPERTY, 'as bytes, it overlaps region 2');
    cluster.expectAccepted({ id: 1, range: ['', start] }, PROPERTY, 'as bytes, it lies before region 2');
    cluster.expectAccepted({ id: 3, range: [end, ''] }, PROPERTY, 'as bytes, it lies after region 2');
  }
}
