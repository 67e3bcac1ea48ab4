// Part lab4b: write what throws NotImplemented, then run `npx typekv grade lab4b`. `npx typekv docs lab4b` opens the page.
/** Part 4b: the first phase of two-phase commit. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore } from '#kit/mvcc/mvcc-transaction';
import type { PrewriteRequest, PrewriteResponse } from '#kit/wire/kvrpc';

/**
 * Locks the keys of all `request.mutations` for the transaction `request.startVersion`, and stores the values of those that put. The writes become
 * visible later, with the commit. (Percolator, figure 6, `Prewrite`.)
 *
 * A mutation fails, with an error in the response, if
 *
 * - another transaction has a lock on its key, whatever its start timestamp: `locked`;
 * - the newest record of the key has a commit timestamp of at least `request.startVersion`: `conflict`, with that timestamp. Another
 *   transaction has written the key since this one started, or this one was rolled back or has committed.
 *
 * The response has one error per mutation that fails, in the order of the mutations. It is `locked` if both are true. If one mutation fails, the
 * request writes nothing.
 *
 * A request can be repeated, because its response was lost. A key that already has the lock of this transaction stays as it is.
 */
export function kvPrewrite(store: MvccStore, request: PrewriteRequest): Promise<PrewriteResponse> {
  throw new NotImplemented('lab4b: kvPrewrite');
}
