import type { Box, Stage } from '#browser/figures/scene';
import { startTransactions } from '#grader/scenarios/transactions/transaction-cluster';
import type { RecordedTransaction } from '#harness/scenario/transactions/recorded-transaction';
import type { TransactionCluster } from '#harness/scenario/transactions/transaction-cluster';
import { TransactionSession } from '#harness/scenario/transactions/transaction-session';

import { REGIONS_CONFIG } from './regions-config';
import { VERSIONS_TITLE, newestValue, versionsOn } from './version-boxes';

/** The pause between the reads and the writes of a transfer, so that two transfers overlap. */
const THINKING_MS = 40;

export interface Bank {
  readonly cluster: TransactionCluster;
  readonly clients: readonly [TransactionSession, TransactionSession];
  /** The committed balances, in words: `a=90 and b=110`. */
  readonly balances: () => string;
}

/**
 * Starts three stores with the bank accounts `a` and `b`. The accounts are in different regions, and each has a balance
 * of 100.
 */
export async function startBank(stage: Stage, lockTtlMs: number): Promise<Bank> {
  const cluster = await startTransactions(stage.context, {
    stores: 3,
    bounds: ['b'],
    config: REGIONS_CONFIG,
    options: { lockTtlMs },
  });
  stage.control(cluster.group.stores);
  const versions = (): Readonly<Record<string, readonly Box[]>> =>
    versionsOn(
      cluster.group.stores.map(({ disk }) => disk),
      ['a', 'b'],
    );
  const balances = (): string =>
    Object.entries(versions())
      .map(([key, boxes]) => `${key}=${newestValue(boxes)}`)
      .join(' and ');
  stage.show(VERSIONS_TITLE, versions);
  const clients = [
    new TransactionSession(stage.context, cluster),
    new TransactionSession(stage.context, cluster),
  ] as const;
  await clients[0].run({ what: 'open accounts', number: 1 }, (transaction) => {
    for (const account of ['a', 'b']) transaction.put(account, '100');
    return Promise.resolve();
  });
  return { cluster, clients, balances };
}

/** Moves 10 from `a` to `b`. */
export async function transfer(stage: Stage, transaction: RecordedTransaction): Promise<void> {
  const [from, to] = [Number(await transaction.get('a')), Number(await transaction.get('b'))];
  await stage.context.simulation.sleep(THINKING_MS);
  transaction.put('a', `${from - 10}`);
  transaction.put('b', `${to + 10}`);
}
