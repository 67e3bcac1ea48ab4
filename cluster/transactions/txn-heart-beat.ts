import { getLock, putLock } from '#labs/lab4a/mvcc';
import { printBytes } from '#kit/bytes';
import { aborted } from '#kit/mvcc/key-errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import { type TxnHeartBeatRequest, TxnHeartBeatResponse } from '#kit/wire/kvrpc';

/**
 * Extends the TTL of the primary lock of a transaction to `request.adviseLockTtl`, unless it is longer already. The
 * response has the TTL of the lock, or the error `aborted` if the transaction has no lock there: it has ended.
 */
export function kvTxnHeartBeat(store: MvccStore, request: TxnHeartBeatRequest): Promise<TxnHeartBeatResponse> {
  const { primaryLock: key, startVersion, adviseLockTtl } = request;
  return store.update(startVersion, [key], async (transaction) => {
    const lock = await getLock(transaction, key);
    if (lock?.startTimestamp !== startVersion)
      return TxnHeartBeatResponse.create({
        error: aborted(`transaction ${startVersion} has no lock on ${printBytes(key)}`),
      });
    const ttlMs = Math.max(lock.ttlMs, adviseLockTtl);
    if (ttlMs > lock.ttlMs) putLock(transaction, key, { ...lock, ttlMs });
    return TxnHeartBeatResponse.create({ lockTtl: ttlMs });
  });
}
