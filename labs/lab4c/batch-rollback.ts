// Part lab4c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab4c`. `npx typekv docs lab4c` opens the lesson.
/** Part 4c: rolls back keys of a transaction. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type {
  BatchRollbackRequest,
  BatchRollbackResponse,
  KeyError,
} from '#kit/wire/kvrpc';

/**
 * Rolls back `request.keys` of the transaction `request.startVersion`, each as
 * `rollbackKey` says. If that fails for a key, the response has its error, and
 * nothing is written.
 */
export function kvBatchRollback(
  store: MvccStore,
  { startVersion, keys }: BatchRollbackRequest,
): Promise<BatchRollbackResponse> {
  throw new NotImplemented('lab4c: kvBatchRollback');
}

/**
 * Rolls back one key. Afterwards the key has no lock and no value of the
 * transaction, and a record of kind `Rollback` at its start timestamp: the
 * transaction can never lock or commit the key again. What other transactions
 * have on the key stays. A repeated rollback writes nothing.
 *
 * @returns `aborted` if the transaction has committed the key, which nobody can
 *   undo; `undefined` if it is rolled back
 */
export async function rollbackKey(
  transaction: MvccTransaction,
  key: Uint8Array,
): Promise<KeyError | undefined> {
  throw new NotImplemented('lab4c: rollbackKey');
}
