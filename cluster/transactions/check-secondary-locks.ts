import { rollbackKey } from '#labs/lab4c/batch-rollback';
import { currentWrite, getLock } from '#labs/lab4a/mvcc';
import { lockInfo } from '#kit/mvcc/key-errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { WriteKind } from '#kit/mvcc/write';
import { type CheckSecondaryLocksRequest, CheckSecondaryLocksResponse, type LockInfo } from '#kit/wire/kvrpc';

/**
 * Checks whether an async-commit transaction has locked all of `request.keys`. There are three outcomes:
 *
 * - All keys are locked: the response has the locks.
 * - A key is committed: the response has the commit timestamp.
 * - A key has neither a lock nor a commit: the response is empty. The key is rolled back, so that a late prewrite fails
 *   and the transaction can never commit.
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
