/**
 * Goal: after any history of a cluster, the scheduler's view matches the newest heartbeats. Method: random splits,
 * membership changes, elections and size changes, whose heartbeats are delayed and duplicated. The test knows when each
 * heartbeat was made. It is stale if it would replace one from after a later split, membership change or election.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { tidb } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import { MANY, PADDING, PADDING_MAX } from '#harness/scenario/padding';
import { purpose } from '#harness/simulation/choices/choices';
import type { RegionInfo } from '#kit/scheduler/region-info';
import { RegionTree } from '#kit/scheduler/region-tree';
import { describeInfo, describeInfos, indented } from '#grader/parts/scenarios/describe';
import { Draws } from '#grader/parts/scenarios/draws';
import { EPOCH_OFFSET, EXTRA_PEERS, ID_FACTOR, SIZE_FACTOR } from '#grader/parts/scenarios/regions/settings';
import { CLUSTER_INPUTS, KEY_PREFIX, TERM_OFFSET } from '#grader/parts/scenarios/settings';

import { RandomRegions } from './random-regions';
import { ReportedCluster } from './reported-cluster';
import { REPORTS_SNAPSHOTS, variedInfo } from './varied-info';

const HEARTBEATS = purpose('random heartbeats');
const STEPS = 120;
const REPEATS = 8;

export const randomHeartbeats = gradedTest('lab3c', 'random-heartbeats', {
  title: 'After late and repeated heartbeats, the scheduler has the newest regions and the right counters',
  points: 1,
  seeds: 20,
  recordsName: true,
  settings: [
    KEY_PREFIX,
    ID_FACTOR,
    EPOCH_OFFSET,
    { ...TERM_OFFSET, values: EPOCH_OFFSET.values },
    SIZE_FACTOR,
    { ...EXTRA_PEERS, values: [0, 0, 0, 10] },
    REPORTS_SNAPSHOTS,
    CLUSTER_INPUTS,
    PADDING,
  ],
  coveragePoints: ['a delayed heartbeat of a region that was split', 'a heartbeat of a deposed leader'],
  references: tidb('section 4.1.3'),
  docsAnchor: 'store-counters',
  async run(context) {
    const draws = new Draws(context, HEARTBEATS);
    const cluster = await ReportedCluster.start(context, { regionsMax: PADDING_MAX, earlierCallsMax: MANY });
    const accepted = new RegionTree();
    const eras = new Map<RegionInfo, number>();
    const regions = new RandomRegions(draws);
    const inFlight: RegionInfo[] = [];
    const deliver = (info: RegionInfo): void => {
      const newest = regions.all.find(({ region }) => region.id === info.region.id)!;
      if (info.region.regionEpoch!.version < newest.region.regionEpoch!.version)
        context.cover('a delayed heartbeat of a region that was split');
      if (info.term < newest.term) context.cover('a heartbeat of a deposed leader');
      const [sent, era] = [variedInfo(context, info), regions.eraOf(info)];
      eras.set(sent, era);
      const isCurrent = accepted.replacedBy(sent.region).every((known) => eras.get(known)! <= era);
      report(cluster, accepted, sent, isCurrent);
    };
    for (const _ of draws.steps('changes', STEPS)) {
      inFlight.push(...regions.change());
      while (inFlight.length > 0 && draws.oneIn(2)) {
        const position = draws.below(inFlight.length);
        deliver(inFlight[position]!);
        const arrivesAgain = draws.oneIn(3);
        if (!arrivesAgain) inFlight.splice(position, 1);
      }
    }
    for (const info of draws.shuffled(inFlight)) deliver(info);
    for (const info of draws.shuffled(regions.all)) deliver(info);
    cluster.expectRegions(
      regions.all.map((info) => variedInfo(context, info)),
      'region heartbeats',
      'At the end, after all others, the newest heartbeat of each region arrived',
    );
    // Heartbeats that differ in one field alternate. This exposes a solution that skips those that it has seen before.
    if (!context.setting(CLUSTER_INPUTS)) return;
    for (const _ of draws.steps('repeats', REPEATS)) {
      const before = draws.oneOf(regions.all);
      const after = regions.changeSlightly(before);
      for (const info of [before, ...after, before, ...after]) deliver(info);
    }
  },
});

/** @param accepted the heartbeats that the scheduler must know */
function report(cluster: ReportedCluster, accepted: RegionTree, info: RegionInfo, expected: boolean): void {
  const found = cluster.report(info);
  check(
    found === expected,
    'stale heartbeats',
    () =>
      `Expected that this heartbeat is ${expected ? 'accepted' : 'refused, as stale'}:\n` +
      `${indented(describeInfo(info))}\n` +
      `The scheduler knew\n${indented(describeInfos(accepted.all()))}\nFound ${found}.`,
  );
  if (expected) accepted.put(info);
  const when = `This heartbeat was ${expected ? 'accepted' : 'refused'}:\n${indented(describeInfo(info))}\n`;
  cluster.expectRegions(accepted.all(), 'region heartbeats', when);
  cluster.expectCounters('store counters', when);
}
