/** Part 4c: finds out what became of a transaction, and ends it if its client has probably crashed. */
import { currentWrite, getLock } from '#labs/lab4a/mvcc';
import type { Lock } from '#kit/mvcc/lock';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { WriteKind } from '#kit/mvcc/write';
import { decomposeTimestamp } from '#kit/timestamp';
import { Action, type CheckTxnStatusRequest, type CheckTxnStatusResponse } from '#kit/wire/kvrpc';

import { rollbackKey } from './batch-rollback';

/**
 * Reports what became of the transaction `request.lockTs`, judging by its primary key `request.primaryKey`. A client
 * sends this request when it meets one of the transaction's locks. There are three responses, and the fields that a
 * response does not use are 0:
 *
 * - `lockTtl` is the lock's whole TTL: the transaction holds a lock that has not expired.
 * - `commitVersion` is the commit timestamp: the transaction has committed.
 * - Both are 0: the transaction is rolled back, and can never commit.
 *
 * `action` says whether this request is the one that rolled the transaction back: `Action.TTLExpireRollback` if it
 * removed an expired lock, and `Action.LockNotExistRollback` if there was no lock to remove. Otherwise it is
 * `Action.NoAction`, and nothing is written. `Action` comes from `#kit/wire/kvrpc`.
 *
 * A lock has **expired** if more milliseconds than its TTL lie between its start timestamp and `request.currentTs`.
 * `decomposeTimestamp` from `#kit/timestamp` returns the milliseconds of a timestamp as `physicalMs`.
 *
 * @hint
 * Read and decide inside `store.update`. The lock of another transaction counts as no lock. There are five cases:
 *
 * - A lock of the transaction that is not expired: answer with its TTL.
 * - A lock of the transaction that is expired: roll back the key, and answer `TTLExpireRollback`.
 * - A commit of the transaction: answer with its commit timestamp.
 * - A rollback of the transaction: answer with zeros.
 * - None of these: the prewrite is lost or late. Roll back the key so that it fails, and answer `LockNotExistRollback`.
 */
export function kvCheckTxnStatus(store: MvccStore, request: CheckTxnStatusRequest): Promise<CheckTxnStatusResponse> {
  const { primaryKey: key, lockTs, currentTs } = request;
  return store.update(lockTs, [key], async (transaction) => {
    const lock = await getLock(transaction, key);
    const hasLock = lock?.startTimestamp === lockTs;
    if (hasLock && !isExpired(lock, currentTs)) return { lockTtl: lock.ttlMs, commitVersion: 0n, action: Action.NoAction };
    const write = await currentWrite(transaction, key);
    if (write !== undefined) {
      const commitVersion = write.kind === WriteKind.Rollback ? 0n : write.commitTimestamp;
      return { lockTtl: 0, commitVersion, action: Action.NoAction };
    }
    await rollbackKey(transaction, key);
    return { lockTtl: 0, commitVersion: 0n, action: hasLock ? Action.TTLExpireRollback : Action.LockNotExistRollback };
  });
}

function isExpired({ startTimestamp, ttlMs }: Lock, now: bigint): boolean {
  return decomposeTimestamp(now).physicalMs - decomposeTimestamp(startTimestamp).physicalMs > ttlMs;
}
