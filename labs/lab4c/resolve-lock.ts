// Part lab4c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab4c`. `npx typekv docs lab4c` opens the lesson.
/** Part 4c: ends a transaction on all keys of a region. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import type { ResolveLockRequest, ResolveLockResponse } from '#kit/wire/kvrpc';

/**
 * Ends the transaction `request.startVersion` on all keys of the region that
 * have its lock, in one batch. It commits them at `request.commitVersion`, or
 * rolls them back if that is `0n`. The client got this decision from
 * `kvCheckTxnStatus`.
 *
 * It is not an error if the transaction has no lock here, or if another request
 * ends it in the same way in the meantime. Other transactions' locks stay.
 */
export async function kvResolveLock(
  store: MvccStore,
  { startVersion, commitVersion }: ResolveLockRequest,
): Promise<ResolveLockResponse> {
  throw new NotImplemented('lab4c: kvResolveLock');
}
