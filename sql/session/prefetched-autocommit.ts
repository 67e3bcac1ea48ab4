import { cover } from '#cluster/coverage';
import { FreshTimestampNeeded } from '#cluster/client/transactions/prefetched-transaction';
import { Unavailable } from '#kit/unavailable';
import type { TrackedTransaction } from '#sql/catalogue/tracked-transaction';
import type { WriteNode } from '#sql/parser/ast';
import type { WriteResult } from '#sql/statements/statement-context';

import { outcomeUnknown } from './error-for-client';
import { type AutocommitEnvironment, mustGiveWay } from './autocommit';

/**
 * The statements that cannot run with a prefetched timestamp: they failed with `FreshTimestampNeeded`, because they
 * read keys that they do not write. From then on, they always run in a normal transaction.
 */
const needsFreshTimestamp = new WeakSet<WriteNode>();

/**
 * Runs an autocommit statement with a prefetched timestamp (see `PrefetchedTransaction`), which saves a round trip to
 * the scheduler.
 * @returns `undefined` if the statement had no effect, and must be retried in a normal transaction
 * @throws SqlError ER_UNKNOWN_ERROR if the outcome of the commit is unknown
 */
export async function tryPrefetchedAutocommit(
  { node, commit, turns }: AutocommitEnvironment,
  statement: WriteNode,
  work: (tracked: TrackedTransaction) => Promise<WriteResult>,
): Promise<WriteResult | undefined> {
  const tracked = needsFreshTimestamp.has(statement) ? undefined : node.beginPrefetched();
  if (tracked === undefined) return undefined;
  try {
    const result = await work(tracked);
    if (mustGiveWay(turns, tracked)) return undefined;
    const { hasMutations } = tracked.transaction;
    const { kind } = await commit(tracked);
    // Without a write, no fence has proven that the schema is current.
    if (!hasMutations) return undefined;
    if (kind === 'committed') cover('a statement committed with a prefetched timestamp');
    if (kind === 'aborted') cover('a statement with a prefetched timestamp had a conflict, and was repeated');
    if (kind !== 'unknown') return kind === 'committed' ? result : undefined;
  } catch (error) {
    if (error instanceof Unavailable) throw error;
    if (error instanceof FreshTimestampNeeded) {
      cover('a statement with a prefetched timestamp read more than it wrote, and was repeated');
      needsFreshTimestamp.add(statement);
    }
    // The error may be caused by a stale snapshot, so retry in a normal transaction. A real error will occur there
    // again.
    return undefined;
  } finally {
    node.end(tracked);
  }
  throw outcomeUnknown();
}
