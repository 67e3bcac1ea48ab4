// Part lab4c: write what throws NotImplemented, then run `npx typekv grade lab4c`. `npx typekv docs lab4c` opens the page.
/** Part 4c: rolls back keys of a transaction. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { BatchRollbackRequest, BatchRollbackResponse, KeyError } from '#kit/wire/kvrpc';

/**
 * Rolls back `request.keys` of the transaction `request.startVersion`, each as `rollbackKey` says. If that fails for a key, the response has its error,
 * and the request writes nothing.
 */
export function kvBatchRollback(store: MvccStore, { startVersion, keys }: BatchRollbackRequest): Promise<BatchRollbackResponse> {
  throw new NotImplemented('lab4c: kvBatchRollback');
}

/**
 * Rolls back one key: deletes the lock and the value of the transaction, and adds a record of kind `Rollback` at its start timestamp.
 *
 * The record is also added if the key has no lock of this transaction: the prewrite may still be in flight, and must then fail. The lock
 * of another transaction stays. If the transaction was already rolled back on the key, nothing is written.
 *
 * @returns `aborted` if the transaction has committed the key, which nobody can undo; `undefined` if it is rolled back
 */
export async function rollbackKey(transaction: MvccTransaction, key: Uint8Array): Promise<KeyError | undefined> {
  throw new NotImplemented('lab4c: rollbackKey');
}
