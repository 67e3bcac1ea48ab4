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
 * The status of the transaction `request.lockTs`, judged by its primary key
 * `request.primaryKey`. Clients that meet a lock of the transaction ask for it.
 * The response is one of three, and its unused fields are 0:
 *
 * - `lockTtl`, the whole TTL of the lock: the transaction holds a lock that is
 *   not expired.
 * - `commitVersion`: the transaction has committed at this timestamp.
 * - Neither: the transaction is rolled back, and can never commit.
 *
 * `action` says whether this request rolled the transaction back:
 * `TTLExpireRollback` if it removed an expired lock, `LockNotExistRollback` if
 * there was no lock to remove. With `NoAction`, nothing is written.
 *
 * A lock is **expired** if more milliseconds than its TTL have passed between
 * the physical parts of its start timestamp and of `request.currentTs`.
 */
export function kvCheckTxnStatus(
  store: MvccStore,
  request: CheckTxnStatusRequest,
): Promise<CheckTxnStatusResponse> {
  throw new NotImplemented('lab4c: kvCheckTxnStatus');
}
