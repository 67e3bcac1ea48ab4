import { STORE_DEFAULTS } from '#grader/parts/scenarios/store/store-defaults';
import { startTransactions } from '#grader/parts/scenarios/transactions/transaction-cluster';
import { ALL_KINDS } from '#grader/parts/scenarios/transactions/transaction-kinds';
import { TransactionWorkload } from '#grader/parts/scenarios/transactions/transaction-workload';
import type { ScenarioContext } from '#harness/scenario/context';
import { runScenario } from '#harness/scenario/run-scenario';
import type { TransactionCluster } from '#harness/scenario/transactions/transaction-cluster';
import { TransactionSession } from '#harness/scenario/transactions/transaction-session';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';

import { referenceCode } from './reference-code';

const SEEDS = 10;
const UNTIL_MS = 3_000;

/**
 * Committed transactions per second of wall time: 3 stores with 4 regions, 5 clients in a closed loop, with the trace
 * hash and all invariants.
 */
export async function transactionsPerSecond(): Promise<number> {
  let committed = 0;
  const seconds = await run(SEEDS, async (context) => {
    const cluster = await startTransactions(context, { stores: 3, bounds: ['e', 'm', 't'] });
    const workload = new TransactionWorkload(context, cluster, {
      clients: 5,
      untilMs: UNTIL_MS,
      kinds: ALL_KINDS,
      everyMs: 0,
    });
    await workload.open();
    await workload.run();
    committed += cluster.log.transactions.filter(({ status }) => status === 'committed').length;
  });
  return committed / seconds;
}

/**
 * The one-way network latency. Nothing else takes time in this simulation, so a duration divided by twice this value is
 * the number of sequential round trips.
 */
const LATENCY_MS = 100;
const TRANSACTIONS = 20;

export interface CommitLatency {
  /** The commit protocol of the clients. */
  readonly protocol: string;
  /** The number of regions in which a transaction writes one key. */
  readonly regions: number;
  /** The network round trips from the start of the transaction until its commit is answered. */
  readonly roundTrips: number;
}

const PROTOCOLS: Readonly<Record<string, TransactionCluster['options']>> = {
  'two-phase commit': {},
  'async commit': { usesAsyncCommit: true },
  'one-phase commit': { usesOnePhaseCommit: true },
};

/** Measures the latency of a write-only transaction with each commit protocol. */
export async function commitLatencies(): Promise<CommitLatency[]> {
  const latencies: CommitLatency[] = [];
  for (const [protocol, options] of Object.entries(PROTOCOLS)) {
    for (const regions of options.usesOnePhaseCommit === true ? [1] : [1, 2]) {
      let roundTrips = 0;
      await run(
        1,
        async (context) => void (roundTrips = await latencyOf(context, options, ['a', 'z'].slice(0, regions))),
      );
      latencies.push({ protocol, regions, roundTrips });
    }
  }
  return latencies;
}

async function latencyOf(
  context: ScenarioContext,
  options: TransactionCluster['options'],
  keys: readonly string[],
): Promise<number> {
  const { simulation } = context;
  const config = { tickMs: 500, hibernateTicks: 0 };
  const cluster = await startTransactions(context, {
    stores: 3,
    bounds: ['m'],
    config,
    options: { lockTtlMs: 60_000, ...options },
  });
  const session = new TransactionSession(context, cluster);
  let number = 0;
  const write = (): Promise<unknown> =>
    session.run({ what: 'write', number: ++number }, async (transaction) =>
      keys.forEach((key) => transaction.put(key, '1')),
    );
  // The first transaction is a warm-up: it looks up the regions and their leaders.
  await write();
  const latencies: number[] = [];
  for (let i = 0; i < TRANSACTIONS; i++) {
    // Wait until the previous transaction's background commits are done.
    await simulation.sleep(20 * LATENCY_MS);
    const begunAt = simulation.now;
    await write();
    latencies.push((simulation.now - begunAt) / MICROSECONDS_PER_MILLISECOND);
  }
  return latencies.sort((left, right) => left - right)[TRANSACTIONS / 2]! / (2 * LATENCY_MS);
}

/** @returns the seconds of wall time that all seeds took */
async function run(seeds: number, scenario: (context: ScenarioContext) => Promise<void>): Promise<number> {
  const code = referenceCode();
  const latency = LATENCY_MS * MICROSECONDS_PER_MILLISECOND;
  const network = seeds === 1 ? { latencyMin: latency, latencyMax: latency } : STORE_DEFAULTS.network;
  const begun = process.hrtime.bigint();
  for (let seed = 1; seed <= seeds; seed++) {
    const test = {
      ...STORE_DEFAULTS,
      maxMilliseconds: 600_000,
      id: 'bench transactions',
      faults: [],
      network,
      run: scenario,
    };
    const { failure } = await runScenario(test, { seed, code, keepEvents: false });
    if (failure !== undefined) throw new Error(`seed ${seed}: ${failure.message}`);
  }
  return Number(process.hrtime.bigint() - begun) / 1e9;
}
