/**
 * Goal: rows and entries agree whatever other transactions do, and if stores or clients crash. Method: clients change
 * the rows of one table in transactions of several statements, on simulated stores. The rows and the entries are in
 * different regions. Readers compare them in one snapshot.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import { HEALED_WITHIN_MS } from '#grader/parts/scenarios/store/simulate-cluster';
import { STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { startTransactions } from '#grader/parts/scenarios/transactions/transaction-cluster';
import type { ScenarioContext } from '#harness/scenario/context';

import { CHANGE_TEXTS, loadRowCode } from './row-code';
import { ITEMS, TableClients, type TableClientsOptions } from './table-clients';

const REFERENCES =
  'Shute et al., F1: A Distributed SQL Database That Scales (2013), section 3.3; ' +
  'Berenson et al., A Critique of ANSI SQL Isolation Levels (1995), section 4.2';

/** The region bound that separates the index entries of table 7 from its rows. */
const BOUNDS = ['t\0\0\0\u0007r'];

interface ConcurrentRun extends TableClientsOptions {
  readonly stores: number;
}

async function runClients(context: ScenarioContext, { stores, ...options }: ConcurrentRun): Promise<void> {
  const cluster = await startTransactions(context, { stores: context.storeCount(stores, 1), bounds: BOUNDS });
  const code = await loadRowCode(context, CHANGE_TEXTS);
  const clients = new TableClients(context, cluster, code, options);
  await context.within(HEALED_WITHIN_MS, 'A transaction that writes other tables commits', clients.writeNeighbours());
  context.injectFaults([...cluster.group.nodes, cluster.scheduler.node], { untilMs: options.untilMs, longestMs: 200 });
  await clients.run();
  context.heal();
  await context.within(
    HEALED_WITHIN_MS,
    `A transaction reads the table ${ITEMS.name} after all faults have ended`,
    clients.checkAtEnd(),
  );
}

function concurrentTest(
  name: string,
  definition: Pick<SimulatedTest, 'title' | 'points' | 'seeds' | 'docsAnchor' | 'coveragePoints'> &
    Partial<Pick<SimulatedTest, 'faults'>>,
  run: ConcurrentRun,
): SimulatedTest {
  return gradedTest('lab6a', name, {
    ...STORE_DEFAULTS,
    method: 'simulation',
    references: REFERENCES,
    ...definition,
    run: (context) => runClients(context, run),
  });
}

export const concurrentDuplicates = concurrentTest(
  'concurrent-duplicates',
  {
    title: 'If two transactions write the same unique value at the same time, at most one of them commits',
    points: 8,
    seeds: 10,
    docsAnchor: 'unique-keys',
    coveragePoints: ['a transaction was aborted', 'a statement found a duplicate'],
  },
  { stores: 1, clients: 4, untilMs: 2_000 },
);

export const crashes = concurrentTest(
  'crashes',
  {
    title: 'Rows and entries agree in every snapshot, also if stores and clients crash during a transaction',
    points: 6,
    ...withFurtherFaults(8, 2),
    docsAnchor: 'rows-and-entries',
    faults: ['crash', 'pause', 'loss', 'delay'],
    coveragePoints: ['a transaction was aborted', 'a client crashed during a transaction', 'a store crashed'],
  },
  { stores: 3, clients: 3, untilMs: 1_000, crashOneOf: 4 },
);
