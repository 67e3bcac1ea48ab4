// Part lab4b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab4b`. `npx typekv docs lab4b` opens the lesson.
/** Part 4b: the first phase of two-phase commit. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import type { PrewriteRequest, PrewriteResponse } from '#kit/wire/kvrpc';

/**
 * Locks the keys of all `request.mutations` for the transaction
 * `request.startVersion`, and stores the values of the puts. A lock's kind is
 * `writeKindOf(mutation.op)`, from `#kit/mvcc/write`. The writes become visible
 * later, with the commit. (Percolator, figure 6, `Prewrite`.)
 *
 * The response has one error per mutation that fails, in the order of the
 * mutations. If any mutation fails, nothing is written. The errors come from
 * `#kit/mvcc/key-errors`:
 *
 * - `locked`: another transaction has a lock on the key. This error takes
 *   precedence.
 * - `writeConflict`: the key has a record at or after this transaction's start.
 *   `conflictTs` is the commit timestamp of the newest record.
 *
 * A request can arrive twice. If a key already has this transaction's lock, its
 * mutation succeeds, and the key stays as it is.
 */
export function kvPrewrite(
  store: MvccStore,
  request: PrewriteRequest,
): Promise<PrewriteResponse> {
  throw new NotImplemented('lab4b: kvPrewrite');
}
