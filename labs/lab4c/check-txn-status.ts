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
 * Reports whether the transaction `request.lockTs` is still running, has
 * committed, or is rolled back, and can roll it back on its primary key. A
 * client sends this request when it meets one of the transaction's locks.
 *
 * The rules are in "The status of a transaction" and "Expired locks":
 * `npx typekv docs lab4c#the-status-of-a-transaction`. `Action` comes from
 * `#kit/wire/kvrpc`, and `decomposeTimestamp` from `#kit/timestamp`.
 */
export function kvCheckTxnStatus(
  store: MvccStore,
  request: CheckTxnStatusRequest,
): Promise<CheckTxnStatusResponse> {
  throw new NotImplemented('lab4c: kvCheckTxnStatus');
}
