// Part lab4b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab4b`. `npx typekv docs lab4b` opens the lesson.
/** Part 4b: the first phase of two-phase commit. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import type { PrewriteRequest, PrewriteResponse } from '#kit/wire/kvrpc';

/**
 * Locks the keys of all `request.mutations` for the transaction
 * `request.startVersion`, and stores the values of those that put. The writes
 * become visible later, with the commit. (Percolator, figure 6, `Prewrite`.)
 *
 * The response has one error per mutation that fails, in the order of the
 * mutations. If there is one, nothing is written.
 *
 * - `locked`: another transaction has a lock on the key. This error takes
 *   precedence.
 * - `conflict`: the key has a record at or after the start of this transaction.
 *   `conflictTs` is the newest one's timestamp.
 *
 * A request can be repeated. A key that already has the lock of this
 * transaction succeeds, and stays as it is.
 */
export function kvPrewrite(
  store: MvccStore,
  request: PrewriteRequest,
): Promise<PrewriteResponse> {
  throw new NotImplemented('lab4b: kvPrewrite');
}
