import { gradedTest } from '#grader/catalogue/define-test';
import { RegionOperator } from '#grader/parts/scenarios/regions/region-operator';
import { STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import { waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import { startTransactions } from '#grader/parts/scenarios/transactions/transaction-cluster';
import { f1 } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { checkIndex } from '#harness/scenario/sql/check-index';
import { handleOfId } from '#harness/scenario/sql/numbers-table';
import { SimulatedSqlCluster } from '#harness/scenario/sql/sql-cluster';
import { untilAnswered } from '#harness/scenario/sql/until-answered';
import { lockKey } from '#kit/mvcc/keys';
import { indexPrefix, rowKey } from '#kit/sql/keys';

import { ROW_IDS, RowWorkload } from './scenarios/row-workload';

const TABLE = { id: 1 };

/** The keys at which regions are split: between the index and the rows, and between two rows. */
const SPLIT_KEYS = [
  indexPrefix(TABLE, { id: 1 }),
  rowKey(TABLE, handleOfId(0)),
  rowKey(TABLE, handleOfId(ROW_IDS[3]!)),
  rowKey(TABLE, handleOfId(ROW_IDS[6]!)),
].map(lockKey);

/** Random faults start only before this time, in virtual milliseconds. */
const FAULTS_MS = 1_500;

/** The time allowed after the faults end, in which the leases of dead nodes expire and other nodes finish the job. */
const DONE_WITHIN_MS = 30_000;

export const everything = gradedTest('lab6b', 'everything', {
  ...STORE_DEFAULTS,
  title:
    'An index becomes complete while SQL nodes and stores crash and are paused, messages are lost, and regions ' +
    'are split; no update is lost',
  points: 7,
  ...withFurtherFaults(3, 1),
  faults: ['loss', 'delay', 'partition', 'crash', 'pause', 'slow store'],
  references: f1('section 3'),
  docsAnchor: 'the-two-invariants',
  coveragePoints: ['a SQL node crashed', 'a region was split', 'a store crashed'],
  run: simulate,
});

async function simulate(context: ScenarioContext): Promise<void> {
  const { group, scheduler } = await startTransactions(context, {
    stores: 3,
    bounds: [],
    storage: { readsLocally: true },
  });
  const cluster = await SimulatedSqlCluster.start(context, {
    scheduler,
    times: [{ refreshMs: 200 }, { refreshMs: 300 }, { refreshMs: 400 }],
  });
  const workload = new RowWorkload(context, cluster, { pauseMs: 250, longPauseMs: 400 });
  const [owner] = cluster.nodes;
  await workload.fill(owner!);
  const nowMs = context.simulation.now / 1_000;
  const clients = cluster.nodes.map((node, i) => workload.run(node, i));
  const operator = new RegionOperator(context, group, {
    untilMs: nowMs + FAULTS_MS,
    mix: ['split', 'transfer'],
    splitKeys: SPLIT_KEYS,
    everyMs: 300,
  });
  context.injectFaults([...group.nodes, ...cluster.nodes], { untilMs: nowMs + FAULTS_MS, longestMs: FAULTS_MS / 2 });
  // Do not await the result: it never comes if the node crashes.
  cluster.addIndex(owner!).catch(() => undefined);
  await operator.run();
  context.heal();
  await waitUntil(
    context,
    'All SQL nodes serve again',
    () => cluster.nodes.every(({ service }) => service !== undefined),
    DONE_WITHIN_MS,
  );
  // If the owner crashed before the job was stored in the schema, start the job again. A stored job continues in the
  // background.
  await untilAnswered(context.simulation, async () => {
    if ((await owner!.service!.host.readSchema()).tables[0]!.indexes.length === 0) await cluster.beginIndex(owner!);
  });
  const isDone = (): boolean => cluster.nodes.every((node) => cluster.stateOn(node) === 'public');
  await waitUntil(context, 'The index is public after all faults have ended', isDone, DONE_WITHIN_MS);
  workload.stop();
  await Promise.all(clients);
  for (const { service } of cluster.nodes)
    await untilAnswered(context.simulation, () => checkIndex(service!, cluster.log, cluster.lastIndexId));
  cluster.log.checkUpdates();
}
