import { rollbackKey } from '#labs/lab4c/batch-rollback';
import { currentWrite, getLock } from '#labs/lab4a/mvcc';
import { lockInfo } from '#kit/mvcc/key-errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { WriteKind } from '#kit/mvcc/write';
import { type CheckSecondaryLocksRequest, CheckSecondaryLocksResponse, type LockInfo } from '#kit/wire/kvrpc';

/**
 * Finds out whether a transaction with async commit has locked all of `request.keys`. If so, the response has the
 * locks. If the transaction has committed one of the keys, it has the commit timestamp. Otherwise a lock is missing:
 * the key is rolled back, so that it cannot be locked later, and the response has neither. The transaction can then not
 * commit any more.
 */
export function kvCheckSecondaryLocks(
  store: MvccStore,
  request: CheckSecondaryLocksRequest,
): Promise<CheckSecondaryLocksResponse> {
  const { keys, startVersion } = request;
  return store.update(startVersion, keys, async (transaction) => {
    const locks: LockInfo[] = [];
    for (const key of keys) {
      const lock = await getLock(transaction, key);
      if (lock?.startTimestamp === startVersion) {
        locks.push(lockInfo(key, lock));
        continue;
      }
      const write = await currentWrite(transaction, key);
      const isCommitted = write !== undefined && write.kind !== WriteKind.Rollback;
      if (isCommitted) return CheckSecondaryLocksResponse.create({ commitTs: write.commitTimestamp });
      await rollbackKey(transaction, key);
      return CheckSecondaryLocksResponse.create();
    }
    return CheckSecondaryLocksResponse.create({ locks });
  });
}
