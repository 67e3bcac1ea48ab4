import { HEALED_WITHIN_MS, waitUntil } from '#grader/parts/scenarios/store/simulate-cluster';
import { STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import type { Scenario } from '#harness/scenario/scenario';
import type { FaultKind } from '#harness/simulation/faults/kinds';
import type { TransactionCluster } from '#harness/scenario/transactions/transaction-cluster';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';
import { decodeUserKey } from '#kit/mvcc/keys';
import { Unavailable } from '#kit/unavailable';
import { ALL_KINDS, type TransactionKind } from '#grader/parts/scenarios/transactions/transaction-kinds';

import { simulatedCollector } from './simulated-collector';
import { runTransactions } from '../whole-transactions';

const UNTIL_MS = 4_000;

/**
 * One garbage collection takes more than two transaction lifetimes. Several concurrent collectors are safe, and make
 * collections frequent.
 */
const COLLECTORS = 5;

/** The maximum lifetime of a transaction. It is short, so that a run has several collections. */
const LIFETIME_MS = 800;

/**
 * Reads a frequently written key repeatedly, for most of the transaction's lifetime. All reads must return the same
 * version, although newer ones exist.
 */
const readAgain: TransactionKind = {
  name: 'read a list again and again',
  async run(transaction, draw, _, { simulation }) {
    for (let i = 0; i < 6; i++) {
      await transaction.get('a/list');
      await simulation.sleep(draw(160));
    }
  },
};

const KINDS = [...ALL_KINDS, readAgain, readAgain, readAgain, readAgain];

/**
 * Runs transactions while garbage collection keeps deleting old versions. It is not graded, because it tests only given
 * code.
 * @param faults the faults to inject; a run without faults completes many more transactions
 */
export function collectedTransactions(faults: readonly FaultKind[]): Scenario {
  return { ...STORE_DEFAULTS, id: 'lab4c/collected-transactions', faults, run };
}

async function run(context: ScenarioContext): Promise<void> {
  const workload = { clients: 8, everyMs: 10, untilMs: UNTIL_MS, kinds: KINDS, crashOneOf: 12 };
  const background = async (started: TransactionCluster): Promise<void> => {
    await Promise.all(Array.from({ length: COLLECTORS }, (_, i) => collectRepeatedly(context, started, i)));
  };
  const options = { lifetimeMs: LIFETIME_MS };
  const cluster = await runTransactions(context, { workload, changesRegions: true, options, background });
  const { group } = cluster;
  await context.within(
    HEALED_WITHIN_MS,
    'A collection ends after all faults have ended',
    simulatedCollector(context, cluster).collect(),
  );
  await waitUntil(context, 'Every peer applies the deletes', () => group.isCaughtUp(), HEALED_WITHIN_MS);
  for (const store of group.stores) checkOneVersion(store);
}

async function collectRepeatedly(
  context: ScenarioContext,
  cluster: TransactionCluster,
  position: number,
): Promise<void> {
  const collector = simulatedCollector(context, cluster);
  await context.simulation.sleep((position * 2 * LIFETIME_MS) / COLLECTORS);
  while (context.simulation.now < UNTIL_MS * MICROSECONDS_PER_MILLISECOND) {
    try {
      await collector.collect();
      context.cover('a collection ended during transactions');
    } catch (error) {
      if (!(error instanceof Unavailable)) throw error;
    }
  }
}

function checkOneVersion({ actor, disk }: TransactionCluster['group']['stores'][number]): void {
  const cursor = disk.tree.cursor('write');
  const keys = new Set<string>();
  for (let entry = cursor.next(); entry !== undefined; entry = cursor.next()) {
    const key = new TextDecoder().decode(decodeUserKey(entry.key));
    check(
      !keys.has(key),
      'old versions',
      () => `Expected one version of ${key} on ${actor} after the last collection, found more.`,
    );
    keys.add(key);
  }
}
