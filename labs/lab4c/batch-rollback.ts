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
 * Rolls back the transaction `request.startVersion` on all of `request.keys`,
 * each as `rollbackKey` describes. If that fails for any key, the response has
 * its error, and nothing is written.
 */
export function kvBatchRollback(
  store: MvccStore,
  { startVersion, keys }: BatchRollbackRequest,
): Promise<BatchRollbackResponse> {
  throw new NotImplemented('lab4c: kvBatchRollback');
}

/**
 * Rolls back the transaction on one key. Afterwards the key has neither a lock
 * nor a value of this transaction. It has a record of kind `Rollback` at the
 * transaction's start timestamp, so the transaction can never lock or commit
 * the key again. Other transactions' locks, values and records stay. A repeated
 * rollback writes nothing.
 *
 * @returns `undefined` if the key is rolled back; or, if the transaction has
 *   committed the key, which nobody can undo, an error built with `aborted`
 *   from `#kit/mvcc/key-errors`
 */
export async function rollbackKey(
  transaction: MvccTransaction,
  key: Uint8Array,
): Promise<KeyError | undefined> {
  throw new NotImplemented('lab4c: rollbackKey');
}
