// Part lab4c: write what throws NotImplemented, then run `npx typekv grade lab4c`. `npx typekv docs lab4c` opens the page.
/** Part 4c: ends a transaction on all keys of a region. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import type { ResolveLockRequest, ResolveLockResponse } from '#kit/wire/kvrpc';

/**
 * Ends the transaction `request.startVersion` on all keys of the region that have its lock: commits them at `request.commitVersion`, or rolls
 * them back if that is 0. The client has asked for the status of the transaction before (`kvCheckTxnStatus`).
 *
 * The keys are not in the request. They must be read before their latches can be acquired. Between the two, another request may end the
 * transaction on some of them, which is not an error.
 */
export async function kvResolveLock(store: MvccStore, { startVersion, commitVersion }: ResolveLockRequest): Promise<ResolveLockResponse> {
  throw new NotImplemented('lab4c: kvResolveLock');
}
