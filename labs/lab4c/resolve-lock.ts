// Part lab4c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab4c`. `npx typekv docs lab4c` opens the lesson.
/** Part 4c: ends a transaction on all keys of a region. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import type { ResolveLockRequest, ResolveLockResponse } from '#kit/wire/kvrpc';

/**
 * Commits or rolls back the locks that the transaction `request.startVersion`
 * has in this region. The client got the decision, `request.commitVersion`,
 * from `kvCheckTxnStatus`.
 *
 * The rules are in "Resolving locks" and "Between reading and latching":
 * `npx typekv docs lab4c#resolving-locks`.
 */
export async function kvResolveLock(
  store: MvccStore,
  { startVersion, commitVersion }: ResolveLockRequest,
): Promise<ResolveLockResponse> {
  throw new NotImplemented('lab4c: kvResolveLock');
}
