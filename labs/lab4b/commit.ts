// Part lab4b: write what throws NotImplemented, then run `npx typekv grade lab4b`. `npx typekv docs lab4b` opens the page.
/** Part 4b: the second phase of two-phase commit. */

import { NotImplemented } from '#kit/errors';
import type { MvccStore, MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { CommitRequest, CommitResponse, KeyError } from '#kit/wire/kvrpc';

/**
 * Commits `request.keys` of the transaction `request.startVersion` at the timestamp `request.commitVersion`. (Percolator, figure 6, `Commit`.) The
 * client commits the primary key first, alone. That decides about the transaction.
 *
 * Each key is committed as `commitKey` says. If that fails for a key, the response has its error, and the request writes nothing.
 */
export function kvCommit(store: MvccStore, { startVersion, commitVersion, keys }: CommitRequest): Promise<CommitResponse> {
  throw new NotImplemented('lab4b: kvCommit');
}

/**
 * Commits one key: replaces the lock of the transaction by a record with the kind of the lock. Its value stays where the prewrite has put it.
 *
 * If the key does not have the lock of this transaction, nothing is written. Then the record of the transaction decides:
 *
 * - it has committed the key: the request is a repeated one, and succeeds;
 * - it was rolled back, or has no record: `aborted`. The client must not believe that the write is visible.
 *
 * The lock of another transaction stays.
 *
 * @returns why the key cannot be committed; `undefined` if it is committed
 */
export async function commitKey(transaction: MvccTransaction, key: Uint8Array, commitTimestamp: bigint): Promise<KeyError | undefined> {
  throw new NotImplemented('lab4b: commitKey');
}
