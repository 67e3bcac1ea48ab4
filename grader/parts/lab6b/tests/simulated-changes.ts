import { gradedTest } from '#grader/catalogue/define-test';
import type { ScenarioContext } from '#harness/scenario/context';
import { checkIndex } from '#harness/scenario/sql/check-index';
import { SimulatedSqlCluster } from '#harness/scenario/sql/sql-cluster';
import { UnreplicatedStore } from '#harness/scenario/store/unreplicated-store';
import { f1 } from '#grader/parts/scenarios/references';

import { RowWorkload } from './scenarios/row-workload';

export const simulatedChanges = gradedTest('lab6b', 'simulated-changes', {
  title:
    'While three nodes write, an index is added, dropped and added again: ' +
    'in every snapshot each row has its entry, and each entry its row',
  points: 6,
  seeds: 5,
  method: 'simulation',
  references: f1('section 3'),
  docsAnchor: 'the-two-invariants',
  coveragePoints: ['a transaction was aborted'],
  run: simulate,
});

async function simulate(context: ScenarioContext): Promise<void> {
  const { scheduler } = await UnreplicatedStore.start(context);
  const cluster = await SimulatedSqlCluster.start(context, {
    scheduler,
    times: [{ refreshMs: 20 }, { refreshMs: 110 }, { refreshMs: 230 }],
  });
  const workload = new RowWorkload(context, cluster, { pauseMs: 20, longPauseMs: 300 });
  const [first, second, third] = cluster.nodes;
  await workload.fill(first!);
  const writers = cluster.nodes.map((node, i) => workload.run(node, i));
  await context.simulation.sleep(50);
  const check = async (): Promise<void> => {
    for (const { service } of cluster.nodes) await checkIndex(service!, cluster.log, cluster.lastIndexId);
  };
  await cluster.addIndex(first!);
  await check();
  await cluster.dropIndex(second!);
  await check();
  await cluster.addIndex(third!);
  await check();
  workload.stop();
  await Promise.all(writers);
  await check();
  await workload.checkNeighbours(first!);
  cluster.log.checkUpdates();
}
