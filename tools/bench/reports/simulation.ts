/** Prints the benchmarks of the simulation and its checkers. */
import { UsageError } from '#grader/usage-error';
import { benchLinearizability } from '#harness/checkers/linearizability/linearizability.bench';
import { TypeKVError } from '#kit/errors';
import { manyRegions } from '#tools/bench/many-regions';
import { pingPong } from '#tools/bench/ping-pong';
import { repeatSeeds } from '#tools/bench/repeat-seeds';
import { storeSimulation } from '#tools/bench/store-simulation';
import { commitLatencies, transactionsPerSecond } from '#tools/bench/transactions';

import { print, rounded } from './print';

const MESSAGES = 300_000;

export async function benchSimulation(): Promise<void> {
  // The first run warms up the JIT compiler.
  for (const stores of [2, 2, 5, 50]) {
    const begun = process.hrtime.bigint();
    const events = await pingPong(stores, MESSAGES);
    const perSecond = events / (Number(process.hrtime.bigint() - begun) / 1e9);
    print(
      `simulation: messages forwarded among ${stores} stores, hash and one invariant`,
      `${rounded(perSecond)} events/s`,
    );
  }
}

export async function benchStore(): Promise<void> {
  const { eventsPerSecond, operationsPerSecond } = await storeSimulation();
  const what = 'store: 5 stores, 5 clients in a closed loop, swarm faults, all invariants';
  print(what, `${rounded(eventsPerSecond)} events/s`);
  print(what, `${rounded(operationsPerSecond)} acknowledged operations/s`);
}

export async function benchRegions(): Promise<void> {
  const { idle, operationsPerSecond } = await manyRegions();
  print('regions: 1,000 on 3 stores, idle', `${idle.toFixed(1)} virtual seconds per second`);
  print('regions: 1,000 on 3 stores, one client on each of 10', `${rounded(operationsPerSecond)} operations/s`);
}

export async function benchTransactions(): Promise<void> {
  const what = 'transactions: 3 stores with 4 regions, 5 clients in a closed loop';
  print(what, `${rounded(await transactionsPerSecond())} transactions/s`);
  for (const { protocol, regions, roundTrips } of await commitLatencies())
    print(
      `transactions: writing in ${regions} region${regions === 1 ? '' : 's'}, ${protocol}`,
      `${roundTrips.toFixed(1)} round trips`,
    );
}

const PROTOCOL_SEEDS = 10_000;

export async function benchProtocol(): Promise<void> {
  const begun = process.hrtime.bigint();
  const { events, hash } = await repeatSeeds(PROTOCOL_SEEDS);
  const seconds = (Number(process.hrtime.bigint() - begun) / 1e9).toFixed(1);
  process.stdout.write(`seeds 1 to ${PROTOCOL_SEEDS}, each twice: ${events} events, ${seconds} s, hash ${hash}\n`);
}

/** @throws UsageError if a published history cannot be read */
export async function benchHistories(histories: string | undefined): Promise<void> {
  try {
    await benchLinearizability({ histories });
  } catch (error) {
    if (error instanceof TypeKVError) throw new UsageError(`--histories ${histories}: ${error.message}`);
    throw error;
  }
}
