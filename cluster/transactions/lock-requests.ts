import { printBytes } from '#kit/bytes';
import { aborted, lockInfo } from '#kit/mvcc/key-errors';
import { decodeUserKey, lockKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import {
  type LockInfo,
  type ScanLockRequest,
  ScanLockResponse,
  type TxnHeartBeatRequest,
  TxnHeartBeatResponse,
} from '#kit/wire/kvrpc';
import { getLock, putLock } from '#labs/lab4a/mvcc';

/**
 * Returns the first `request.limit` locks of the region in the range from `request.startKey` to `request.endKey`. Only
 * locks of transactions that started at or before `request.maxVersion` count. The limit 0 means no limit, and an empty
 * `request.endKey` means no end.
 */
export function kvScanLock(store: MvccStore, request: ScanLockRequest): Promise<ScanLockResponse> {
  const { maxVersion, startKey, endKey, limit } = request;
  return store.read(maxVersion, async ({ reader }) => {
    const range = { start: lockKey(startKey), ...(endKey.length > 0 && { end: lockKey(endKey) }) };
    const entries = reader.iterator('lock', range);
    const locks: LockInfo[] = [];
    try {
      while (limit === 0 || locks.length < limit) {
        const entry = await entries.next();
        if (entry === undefined) break;
        const lock = decodeLock(entry.value);
        if (lock.startTimestamp <= maxVersion) locks.push(lockInfo(decodeUserKey(entry.key), lock));
      }
    } finally {
      entries.close();
    }
    return ScanLockResponse.create({ locks });
  });
}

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
