// Part lab4b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab4b`. `npx typekv docs lab4b` opens the lesson.
/** Part 4b: the second phase of two-phase commit. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { CommitRequest, CommitResponse, KeyError } from '#kit/wire/kvrpc';

/**
 * Commits `request.keys` of the transaction `request.startVersion` at the
 * timestamp `request.commitVersion`. (Percolator, figure 6, `Commit`.) The
 * client commits the primary key first, alone. That decides the outcome of the
 * transaction.
 *
 * Each key is committed as `commitKey` says. If that fails for a key, the
 * response has its error, and nothing is written.
 */
export function kvCommit(
  store: MvccStore,
  { startVersion, commitVersion, keys }: CommitRequest,
): Promise<CommitResponse> {
  throw new NotImplemented('lab4b: kvCommit');
}

/**
 * Commits one key: replaces the lock of the transaction by a record with the
 * kind of the lock. It writes nothing if the transaction has committed the key
 * before, or if it fails. It never changes the lock of another transaction.
 *
 * @returns `undefined` if the transaction has committed the key, now or
 *   earlier; otherwise the error `aborted`
 */
export async function commitKey(
  transaction: MvccTransaction,
  key: Uint8Array,
  commitTimestamp: bigint,
): Promise<KeyError | undefined> {
  throw new NotImplemented('lab4b: commitKey');
}
