/**
 * Why a request of a transaction failed for a key, as in responses. Each has exactly one field:
 *
 * - `locked`: another transaction has a lock. The client finds out the status of that transaction, and retries.
 * - `conflict`: another transaction has written the key. This one cannot commit. The client can start it again, with a
 *   new start timestamp.
 * - `abort`: this transaction cannot commit any more, or the request is invalid. The message says why.
 */
import { KeyError, LockInfo, type WriteConflict } from '#kit/wire/kvrpc';

import type { Lock } from './lock';

/** Describes the lock of the user key `key`, as responses do. */
export function lockInfo(key: Uint8Array, { primary, startTimestamp, ttlMs, asyncCommit }: Lock): LockInfo {
  const fields = { primaryLock: primary, lockVersion: startTimestamp, key, lockTtl: ttlMs };
  if (asyncCommit === undefined) return LockInfo.create(fields);
  const { minCommitTimestamp: minCommitTs, secondaries } = asyncCommit;
  return LockInfo.create({ ...fields, useAsyncCommit: true, minCommitTs, secondaries: [...secondaries] });
}

/** The error for a user key that has another transaction's lock. */
export function locked(key: Uint8Array, lock: Lock): KeyError {
  return KeyError.create({ locked: lockInfo(key, lock) });
}

/** The error for a key that another transaction has written since this one started. */
export function writeConflict(conflict: WriteConflict): KeyError {
  return KeyError.create({ conflict });
}

/**
 * The error for a transaction that cannot commit any more.
 * @param message says why, for people
 */
export function aborted(message: string): KeyError {
  return KeyError.create({ abort: message });
}
