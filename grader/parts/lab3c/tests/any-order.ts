import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { type ScriptedCode, loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { tidb } from '#grader/parts/scenarios/references';
import { type SampleOptions, sampleInfo } from '#kit/scheduler/testing/sample-info';
import { describeInfos, indented } from '#grader/parts/scenarios/describe';

import { ReportedCluster } from './reported-cluster';

const PROPERTY = 'region heartbeats';

export const anyOrder = gradedTest('lab3c', 'any-order', {
  title: 'The scheduler keeps the newest heartbeats, even if heartbeats arrive twice or in the wrong order',
  points: 1,
  seeds: 1,
  recordsName: true,
  references: tidb('section 4.1.3'),
  docsAnchor: 'accepted-heartbeats',
  async cases(context) {
    const code = await loadCode(context);
    return [
      testCase("In any order, a region's newest heartbeat stays", () => everyOrder(code, ONE_REGION)),
      testCase('In any order, both halves of a split stay', () => everyOrder(code, A_SPLIT)),
      testCase('In any order, all three regions of two splits stay', () => everyOrder(code, TWO_SPLITS)),
    ];
  },
});

interface History {
  readonly old: readonly SampleOptions[];
  /** The heartbeats that the scheduler must end up with, in key order. */
  readonly newest: readonly SampleOptions[];
}

const ONE_REGION: History = {
  old: [{}, { stores: [2, 1, 3], term: 2 }, { stores: [2, 1, 3, 4], term: 2, confVer: 2, pending: [4] }],
  newest: [{ stores: [4, 2, 3], term: 3, confVer: 3, size: 44 }],
};

const A_SPLIT: History = {
  old: [
    { id: 1, term: 5, size: 100 },
    { id: 1, term: 6, stores: [3, 1, 2], size: 101 },
  ],
  newest: [
    { id: 2, range: ['', 'm'], version: 2, term: 1, stores: [2, 1, 3], size: 60 },
    { id: 1, range: ['m', ''], version: 2, term: 6, stores: [3, 1, 2], size: 41 },
  ],
};

const TWO_SPLITS: History = {
  old: [
    { id: 1, size: 100 },
    { id: 2, range: ['', 'm'], version: 2, size: 60 },
  ],
  newest: [
    { id: 3, range: ['', 'f'], version: 3, size: 20 },
    { id: 2, range: ['f', 'm'], version: 3, size: 40, confVer: 2, stores: [1, 2] },
    { id: 1, range: ['m', ''], version: 2, size: 40 },
  ],
};

/** The network can reorder and repeat heartbeats, so only their epochs and terms may decide which ones stay. */
function everyOrder(code: ScriptedCode, { old, newest }: History): void {
  const heartbeats = [...old, ...newest].map((options) => sampleInfo(options));
  const expected = newest.map((options) => sampleInfo(options));
  for (const order of permutations(heartbeats)) {
    const cluster = new ReportedCluster(code.fresh());
    // Deliver the first heartbeat again. It must not restore outdated information.
    cluster.report(order[0]!);
    cluster.expectCounters('region heartbeats', `The first heartbeat was:\n${indented(describeInfos([order[0]!]))}\n`);
    for (const info of [...order.slice(1), order[0]!]) cluster.report(info);
    const when =
      'These heartbeats arrived in this order, and the first one again at the end:\n' +
      `${indented(describeInfos(order))}\n`;
    cluster.expectRegions(expected, PROPERTY, when);
    cluster.expectCounters('store counters', when);
  }
  // The same heartbeats must also fill a second, empty `cluster`, so all state must be in `cluster`.
  leadsAgain(code.fresh(), newest);
}

/** A replicated scheduler begins each term as leader with an empty `cluster`, in a process that keeps running. */
function leadsAgain(code: ScriptedCode, heartbeats: readonly SampleOptions[]): void {
  const before = new ReportedCluster(code);
  for (const options of heartbeats) before.report(sampleInfo(options));
  const again = new ReportedCluster(code);
  const infos = heartbeats.map((options) => sampleInfo(options));
  for (const info of infos) again.report(info);
  const when =
    'A scheduler has become the leader again. Its `cluster` is new and empty, but the variables of your modules have ' +
    `kept their values. Then these heartbeats arrived:\n${indented(describeInfos(infos))}\n`;
  again.expectRegions(infos, 'region heartbeats', when);
  again.expectCounters('region heartbeats', when);
}

function permutations<Item>(items: readonly Item[]): Item[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, i) => permutations(items.filter((_, j) => j !== i)).map((rest) => [item, ...rest]));
}
