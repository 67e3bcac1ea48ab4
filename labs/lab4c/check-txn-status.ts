// Part lab4c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab4c`. `npx typekv docs lab4c` opens the lesson.
/**
 * Part 4c: finds out what became of a transaction, and ends it if its client
 * has probably crashed.
 */

import { NotImplemented } from '#kit/errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import type {
  CheckTxnStatusRequest,
  CheckTxnStatusResponse,
} from '#kit/wire/kvrpc';

/**
 * Reports what became of the transaction `request.lockTs`, judging by its
 * primary key `request.primaryKey`. A client sends this request when it meets
 * one of the transaction's locks. There are three responses, and the fields
 * that a response does not use are 0:
 *
 * - `lockTtl` is the lock's whole TTL: the transaction holds a lock that has
 *   not expired.
 * - `commitVersion` is the commit timestamp: the transaction has committed.
 * - Both are 0: the transaction is rolled back, and can never commit.
 *
 * `action` says whether this request is the one that rolled the transaction
 * back: `Action.TTLExpireRollback` if it removed an expired lock, and
 * `Action.LockNotExistRollback` if there was no lock to remove. Otherwise it is
 * `Action.NoAction`, and nothing is written. `Action` comes from
 * `#kit/wire/kvrpc`.
 *
 * A lock has **expired** if more milliseconds than its TTL lie between its
 * start timestamp and `request.currentTs`. `decomposeTimestamp` from
 * `#kit/timestamp` returns the milliseconds of a timestamp as `physicalMs`.
 */
export function kvCheckTxnStatus(
  store: MvccStore,
  request: CheckTxnStatusRequest,
): Promise<CheckTxnStatusResponse> {
  throw new NotImplemented('lab4c: kvCheckTxnStatus');
}
