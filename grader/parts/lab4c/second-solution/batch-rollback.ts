// Rolls back keys of a transaction.
import { printBytes } from '#kit/bytes';
import { aborted } from '#kit/mvcc/key-errors';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import { WriteKind } from '#kit/mvcc/write';
import { type BatchRollbackRequest, BatchRollbackResponse, type KeyError } from '#kit/wire/kvrpc';
import { currentWrite, deleteLock, deleteValue, getLock, putWrite } from '#labs/lab4a/mvcc';

export function kvBatchRollback(
  store: MvccStore,
  { startVersion, keys }: BatchRollbackRequest,
): Promise<BatchRollbackResponse> {
  return store.update(startVersion, keys, async (transaction) => {
    // Choice: the keys have no order, so all of them are rolled back at the same time.
    const errors = await Promise.all(keys.map((key) => rollbackKey(transaction, key)));
    const error = errors.findLast((found) => found !== undefined);
    if (error) transaction.batch.splice(0);
    return BatchRollbackResponse.create({ error });
  });
}

export async function rollbackKey(transaction: MvccTransaction, key: Uint8Array): Promise<KeyError | undefined> {
  const { startTimestamp } = transaction;
  const record = await currentWrite(transaction, key);
  if (record)
    return record.kind === WriteKind.Rollback ? undefined : aborted(`the transaction has committed ${printBytes(key)}`);
  const lock = await getLock(transaction, key);
  putWrite(transaction, key, startTimestamp, { kind: WriteKind.Rollback, startTimestamp });
  if (lock?.startTimestamp !== startTimestamp) return undefined;
  // Choice: only a value "that the transaction has stored" must be deleted, and only a put stores one.
  if (lock.kind === WriteKind.Put) deleteValue(transaction, key);
  deleteLock(transaction, key);
  return undefined;
}
