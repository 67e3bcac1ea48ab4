import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { ALL_FIELDS } from '#grader/parts/scenarios/settings';
import { tidb } from '#grader/parts/scenarios/references';
import { checkSame } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { type SampleOptions, sampleInfo } from '#kit/scheduler/testing/sample-info';
import { describeCounters, indented } from '#grader/parts/scenarios/describe';

import { ReportedCluster } from './reported-cluster';

const PROPERTY = 'region heartbeats';

export const sameEpoch = gradedTest('lab3c', 'same-epoch', {
  title: "Even if the epoch is unchanged, a heartbeat updates the region's leader, term, pending peers and size",
  points: 1,
  settings: [ALL_FIELDS],
  recordsName: true,
  references: tidb('section 4.1.3'),
  docsAnchor: 'accepted-heartbeats',
  cases: () => [
    testCase('A heartbeat is stored, whichever of its fields has changed', eachField),
    testCase('A repeated heartbeat is accepted, and is not counted twice', repeated),
    testCase('Each number of a heartbeat counts, even if it is huge', singleFields, { onlyWith: ALL_FIELDS }),
  ],
});

/** A sequence of heartbeats, each of which changes some fields of the previous one. */
const CHANGES: readonly (readonly [string, SampleOptions])[] = [
  ['another leader in a higher term', { stores: [2, 1, 3], term: 2 }],
  ['a larger size', { size: 30 }],
  ['a smaller size', { size: 1 }],
  ['two pending peers', { pending: [1, 3] }],
  ['one pending peer', { pending: [3] }],
  ['another pending peer', { pending: [1] }],
  ['no pending peers', { pending: [] }],
  ['a new peer', { stores: [2, 1, 3, 4], confVer: 2, pending: [4] }],
  ['one peer less', { stores: [2, 1, 4], confVer: 3, pending: [] }],
];

/** Elections, writes and slow peers change no epoch. So an equal epoch does not mean that a heartbeat has no news. */
async function eachField(context: ScenarioContext): Promise<void> {
  let heartbeat: SampleOptions = { pending: [3] };
  const cluster = await ReportedCluster.knowing(context, heartbeat);
  for (const [what, change] of CHANGES) {
    heartbeat = { ...heartbeat, ...change };
    cluster.expectAccepted(heartbeat, PROPERTY, 'its epoch and its term are not lower');
    cluster.expectRegions([sampleInfo(heartbeat)], PROPERTY, `A heartbeat with ${what} was accepted`);
  }
}

/** Each heartbeat differs from the one before in a single number, by 1, by 2^32, or up to its limit. */
async function singleFields(context: ScenarioContext): Promise<void> {
  let heartbeat = { id: 7, term: 11, version: 13, confVer: 17, size: 2 ** 20, pending: [2] };
  const cluster = await ReportedCluster.knowing(context, heartbeat);
  for (const field of ['term', 'version', 'confVer', 'size'] as const)
    for (const step of [1, 2 ** 32]) {
      heartbeat = { ...heartbeat, [field]: heartbeat[field] + step };
      const when = `A heartbeat whose ${field} is greater by ${step} was accepted`;
      cluster.expectAccepted(heartbeat, PROPERTY, 'its epoch and its term are not lower');
      cluster.expectRegions([sampleInfo(heartbeat)], PROPERTY, when);
      cluster.expectCounters('store counters', when);
    }
  const max = Number.MAX_SAFE_INTEGER;
  for (const change of [
    { size: 1 },
    { size: 2 ** 52 },
    { size: 1 },
    { term: max },
    { version: max },
    { confVer: max },
  ]) {
    heartbeat = { ...heartbeat, ...change };
    const when = 'A heartbeat with a number at the end of its range was accepted';
    cluster.expectAccepted(heartbeat, PROPERTY, 'its epoch and its term are not lower');
    cluster.expectRegions([sampleInfo(heartbeat)], PROPERTY, when);
    cluster.expectCounters('store counters', when);
  }
  for (const field of ['version', 'confVer'])
    cluster.expectRefused({ ...heartbeat, [field]: max - 1 }, PROPERTY, `its ${field} is lower`);
}

async function repeated(context: ScenarioContext): Promise<void> {
  const heartbeat = { pending: [3], size: 7 };
  const cluster = await ReportedCluster.knowing(context, heartbeat);
  const { counters } = cluster.state;
  for (let i = 0; i < 3; i++) {
    cluster.expectAccepted(heartbeat, PROPERTY, 'it is the same as the last one');
    cluster.expectRegions([sampleInfo(heartbeat)], PROPERTY, 'A heartbeat was repeated');
    checkSame(cluster.state.counters, counters, 'store counters', {
      print: describeCounters,
      message: (wanted, found) =>
        `A heartbeat was repeated. Expected the counters\n${indented(wanted)}\nFound:\n${indented(found)}`,
    });
  }
}
