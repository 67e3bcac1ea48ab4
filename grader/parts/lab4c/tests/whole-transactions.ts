/**
 * Goal: whole transactions have snapshot isolation. Method: the given client runs random transactions on replicated
 * regions, whose stores call the solution's handlers. transaction-kinds.ts has the transactions, such as transfers,
 * appends and scans. At the end, all faults stop and each client reads all keys, which resolves the remaining locks.
 * Then each transaction must have read one snapshot, and no two overlapping writers of a key may both have committed.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { ALL_FAULTS, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import { ELECTION_TIMEOUT, HEARTBEAT_INTERVAL } from '#grader/parts/scenarios/settings';
import { storeTimeouts } from '#grader/parts/scenarios/store/settings';
import { STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { RegionOperator } from '#grader/parts/scenarios/regions/region-operator';
import type { ScenarioContext } from '#harness/scenario/context';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import type { StoreGroupOptions } from '#harness/scenario/store/store-group';
import type { TransactionCluster } from '#harness/scenario/transactions/transaction-cluster';
import { bytesOf } from '#kit/bytes';
import { lockKey } from '#kit/mvcc/keys';
import { startTransactions } from '#grader/parts/scenarios/transactions/transaction-cluster';
import { ALL_KINDS } from '#grader/parts/scenarios/transactions/transaction-kinds';
import {
  TransactionWorkload,
  type TransactionWorkloadOptions,
} from '#grader/parts/scenarios/transactions/transaction-workload';

const REFERENCES =
  'Peng & Dabek, Large-scale Incremental Processing Using Distributed Transactions and Notifications (2010), ' +
  'section 2.2; Berenson et al., A Critique of ANSI SQL Isolation Levels (1995), section 4.2';

/** The bounds of four regions. Each region holds keys of every kind that the workload uses. */
const BOUNDS = ['e', 'm', 't'];

/** The keys at which regions are split. Each lies inside a region, and some lie between two keys of the workload. */
const SPLIT_KEYS = ['a/list', 'c', 'e/row 2', 'm/m', 't/row 1', 'z'].map((key) => lockKey(bytesOf(key)));

type Definition = Pick<SimulatedTest, 'title' | 'points' | 'seeds' | 'coveragePoints'> &
  Partial<Pick<SimulatedTest, 'faults' | 'settings'>>;

function transactionsTest(name: string, definition: Definition, run: TransactionsRun): SimulatedTest {
  return gradedTest('lab4c', name, {
    ...STORE_DEFAULTS,
    method: 'simulation',
    references: REFERENCES,
    docsAnchor: 'whole-transactions',
    ...definition,
    run: async (context) => void (await runTransactions(context, run)),
  });
}

export interface TransactionsRun {
  readonly workload: TransactionWorkloadOptions & { readonly untilMs: number };
  /** Whether regions are split and moved. Default: false. */
  readonly changesRegions?: boolean;
  /** The options of the clients. */
  readonly options?: TransactionCluster['options'];
  /** The storage options of the stores. Default: those of the graded tests. */
  readonly storage?: StoreGroupOptions['storage'];
  /** Runs at the same time as the transactions. */
  readonly background?: (cluster: TransactionCluster) => Promise<void>;
}

export async function runTransactions(
  context: ScenarioContext,
  { workload: clients, changesRegions = false, options, storage, background }: TransactionsRun,
): Promise<TransactionCluster> {
  // Moving a region needs a spare store, so a run that changes regions has one store more.
  const stores = changesRegions ? context.storeCount(4, 2) : context.storeCount(3, 1);
  const cluster = await startTransactions(context, {
    stores,
    bounds: BOUNDS,
    config: storeTimeouts(context),
    ...(options && { options }),
    ...(storage && { storage }),
  });
  const workload = new TransactionWorkload(context, cluster, clients);
  await workload.open();
  const { untilMs } = clients;
  const operator = new RegionOperator(context, cluster.group, {
    untilMs: changesRegions ? untilMs : 0,
    mix: ['change peer', 'split', 'transfer', 'transfer'],
    splitKeys: SPLIT_KEYS,
    everyMs: 250,
  });
  context.injectFaults(cluster.group.nodes, { untilMs, longestMs: untilMs / 4 });
  await Promise.all([workload.run(), operator.run(), background?.(cluster)]);
  await workload.finish();
  return cluster;
}

export const concurrentTransactions = transactionsTest(
  'concurrent-transactions',
  {
    title: 'Concurrent transactions on several regions have snapshot isolation. Write skew is still possible',
    points: 4,
    seeds: 10,
    coveragePoints: ['a transaction was aborted', 'write skew'],
  },
  { workload: { clients: 5, untilMs: 1_500, kinds: ALL_KINDS } },
);

export const crashedClients = transactionsTest(
  'crashed-clients',
  {
    title:
      'If a client crashes, other clients finish or roll back its transaction. No reader sees half of a transaction',
    points: 3,
    seeds: 6,
    coveragePoints: ['a client crashed during a transaction', 'a transaction was aborted'],
  },
  { workload: { clients: 5, untilMs: 2_000, kinds: ALL_KINDS, crashOneOf: 3 } },
);

export const everything = transactionsTest(
  'everything',
  {
    title: 'Transactions have snapshot isolation under all faults, while regions split and move',
    points: 6,
    ...withFurtherFaults(16, 2),
    faults: ALL_FAULTS,
    settings: [ELECTION_TIMEOUT, HEARTBEAT_INTERVAL],
    coveragePoints: [
      'a client crashed during a transaction',
      'a region was split',
      'a store crashed',
      'the scheduler crashed',
    ],
  },
  { workload: { clients: 4, untilMs: 2_500, kinds: ALL_KINDS, crashOneOf: 6 }, changesRegions: true },
);
