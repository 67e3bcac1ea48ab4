import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { tidb } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';

import { ReportedCluster } from './reported-cluster';

const PROPERTY = 'stale heartbeats';

export const staleEpoch = gradedTest('lab3c', 'stale-epoch', {
  title: 'If the scheduler already knows a newer epoch, it refuses the heartbeat and changes nothing',
  points: 2,
  recordsName: true,
  references: tidb('section 4.1.3'),
  docsAnchor: 'stale-heartbeats',
  cases: () => [
    testCase('A heartbeat with a lower version is refused, and changes nothing', lowerVersion),
    testCase('A heartbeat with the same version and a lower confVer is refused', lowerConfVer),
    testCase('Epochs of the same region are compared even if the ranges do not overlap', elsewhere),
    testCase('A heartbeat is accepted only if its epoch is equal or higher', notLower),
  ],
});

async function lowerVersion(context: ScenarioContext): Promise<void> {
  const cluster = await ReportedCluster.knowing(context, { range: ['', 'm'], version: 3, confVer: 3 });
  const why = 'its version is lower';
  cluster.expectRefused({ version: 2, confVer: 3, size: 99 }, PROPERTY, why);
  // These stale heartbeats look newer in other fields, such as the term or confVer. A failure shows which field the
  // solution wrongly relied on.
  cluster.expectRefused({ version: 2, confVer: 3, term: 9 }, PROPERTY, why);
  cluster.expectRefused({ version: 2, confVer: 4, stores: [1, 2, 4] }, PROPERTY, why);
  cluster.expectRefused({ range: ['', 'm'], version: 1, confVer: 9, stores: [1, 5, 6], pending: [5] }, PROPERTY, why);
}

async function lowerConfVer(context: ScenarioContext): Promise<void> {
  const cluster = await ReportedCluster.knowing(context, { version: 3, confVer: 3, stores: [1, 3, 4] });
  const why = 'its confVer is lower';
  cluster.expectRefused({ version: 3, confVer: 2, size: 99 }, PROPERTY, why);
  cluster.expectRefused({ version: 3, confVer: 2, term: 9 }, PROPERTY, why);
  // These may be accepted or refused, because a solution may ignore the confVer if the versions differ.
  cluster.expectEither({ range: ['m', ''], version: 4, confVer: 2 }, PROPERTY);
  cluster.expectEither({ version: 9, confVer: 1, stores: [1, 5, 6], pending: [5] }, PROPERTY);
}

async function elsewhere(context: ScenarioContext): Promise<void> {
  const cluster = await ReportedCluster.knowing(context, { range: ['m', ''], version: 3, confVer: 3 });
  const why = 'its region is known with a higher epoch, also if the ranges do not overlap';
  cluster.expectRefused({ range: ['', 'm'], version: 2, confVer: 3 }, PROPERTY, why);
  cluster.expectRefused({ range: ['', 'm'], version: 3, confVer: 2 }, PROPERTY, why);
}

async function notLower(context: ScenarioContext): Promise<void> {
  const cluster = await ReportedCluster.knowing(context, { version: 9, confVer: 9 });
  const why = 'neither its version nor its confVer is lower';
  cluster.expectAccepted({ version: 9, confVer: 9, size: 20 }, PROPERTY, why);
  cluster.expectAccepted({ version: 9, confVer: 10, stores: [1, 2] }, PROPERTY, why);
  // This exposes a solution that compares epochs as strings, where 10 sorts before 9.
  cluster.expectAccepted({ range: ['m', ''], version: 10, confVer: 10, stores: [1, 2] }, PROPERTY, why);
  cluster.expectRefused(
    { range: ['m', ''], version: 9, confVer: 11, stores: [1, 2] },
    PROPERTY,
    'its version is lower',
  );
}
