import { startTransactions } from '#grader/parts/scenarios/transactions/transaction-cluster';
import type { ScenarioContext } from '#harness/scenario/context';
import { checkSnapshotIsolation } from '#harness/scenario/transactions/check-snapshot-isolation';
import { TransactionSession } from '#harness/scenario/transactions/transaction-session';
import type { FreeRunSize } from '#grader/catalogue/free-run-size';

import { turn } from './turn';

const TRANSACTIONS = 6;
const KEYS = ['x', 'y'];

/**
 * Runs transactions on two keys. Each client reads one key, waits, reads the other key, and writes one of them. Clients
 * 1 and 2 write different keys.
 */
export async function runTransactions(context: ScenarioContext, { stores, clients }: FreeRunSize): Promise<void> {
  const cluster = await startTransactions(context, {
    stores,
    bounds: [],
    config: { compacts: false, hibernateTicks: 0 },
  });
  const work = async (session: TransactionSession): Promise<void> => {
    const key = KEYS[(session.id - 1) % KEYS.length]!;
    for (let number = 1; number <= TRANSACTIONS; number++) {
      await turn(context, session.id, 'begin a transaction, read "x"');
      await session.run({ what: `read "x" and "y", write "${key}"`, number }, async (transaction) => {
        await transaction.get(KEYS[0]!);
        await turn(context, session.id, `read "y", write "${key}", commit`);
        await transaction.get(KEYS[1]!);
        transaction.put(key, `${session.id}.${number}`);
      });
      checkSnapshotIsolation(cluster, cluster.log.soFar());
    }
  };
  await Promise.all(Array.from({ length: clients }, () => work(new TransactionSession(context, cluster))));
}
