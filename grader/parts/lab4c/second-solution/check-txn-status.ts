// Answers what became of a transaction, and ends one whose client seems to be gone.
import type { Lock } from '#kit/mvcc/lock';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { WriteKind } from '#kit/mvcc/write';
import { decomposeTimestamp } from '#kit/timestamp';
import { Action, type CheckTxnStatusRequest, CheckTxnStatusResponse } from '#kit/wire/kvrpc';
import { currentWrite, getLock } from '#labs/lab4a/mvcc';
import { rollbackKey } from '#labs/lab4c/batch-rollback';

export function kvCheckTxnStatus(store: MvccStore, request: CheckTxnStatusRequest): Promise<CheckTxnStatusResponse> {
  const { primaryKey, lockTs, currentTs } = request;
  return store.update(lockTs, [primaryKey], async (transaction) => {
    // Choice: the rows of the page's table exclude each other, so the record is looked up before the lock.
    const record = await currentWrite(transaction, primaryKey);
    if (record)
      return CheckTxnStatusResponse.create(
        record.kind === WriteKind.Rollback ? {} : { commitVersion: record.commitTimestamp },
      );
    const lock = await getLock(transaction, primaryKey);
    const isLocked = lock?.startTimestamp === lockTs;
    if (isLocked && !isExpired(lock, currentTs)) return CheckTxnStatusResponse.create({ lockTtl: lock.ttlMs });
    await rollbackKey(transaction, primaryKey);
    return CheckTxnStatusResponse.create({ action: isLocked ? Action.TTLExpireRollback : Action.LockNotExistRollback });
  });
}

function isExpired({ startTimestamp, ttlMs }: Lock, now: bigint): boolean {
  return decomposeTimestamp(now).physicalMs - decomposeTimestamp(startTimestamp).physicalMs > ttlMs;
}
