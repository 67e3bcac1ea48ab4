// Part lab4a: write the functions that throw NotImplemented, then run
// `npx typekv grade lab4a`. `npx typekv docs lab4a` opens the lesson.
/**
 * Part 4a: multi-version concurrency control (MVCC). A transaction does not
 * change values in place: it adds a new version of each key. The functions here
 * read the versions and locks of one key, and add operations to the batch of a
 * request. The requests of lab4b and lab4c use only them.
 *
 * The keys of the three column families, and the encodings of locks and writes,
 * are given in kit/mvcc. The functions that write only add to
 * `transaction.batch`. Those that read do not see that batch.
 */

import { NotImplemented } from '#kit/errors';
import type { Lock } from '#kit/mvcc/lock';
import type { MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { CommittedWrite, Write } from '#kit/mvcc/write';

/**
 * The lock of `key`, of whatever transaction; `undefined` if the key is not
 * locked.
 */
export async function getLock(
  { reader }: MvccTransaction,
  key: Uint8Array,
): Promise<Lock | undefined> {
  throw new NotImplemented('lab4a: getLock');
}

/** Locks `key`. Replaces the lock that it has. */
export function putLock(
  { batch }: MvccTransaction,
  key: Uint8Array,
  lock: Lock,
): void {
  throw new NotImplemented('lab4a: putLock');
}

/** Unlocks `key`. A key that has no lock is not an error. */
export function deleteLock({ batch }: MvccTransaction, key: Uint8Array): void {
  throw new NotImplemented('lab4a: deleteLock');
}

/**
 * The value of `key` that the transaction reads: that of the newest version
 * whose commit timestamp is at most the start timestamp of the transaction.
 * `undefined` if there is no such version, or if it is a delete. Puts and
 * deletes are versions. Other records and the lock of the key do not affect the
 * result.
 */
export async function getValue(
  transaction: MvccTransaction,
  key: Uint8Array,
): Promise<Uint8Array | undefined> {
  throw new NotImplemented('lab4a: getValue');
}

/**
 * Stores a value that the transaction writes, under its start timestamp. No one
 * reads it before a record of kind `Put` names it.
 */
export function putValue(
  { batch, startTimestamp }: MvccTransaction,
  key: Uint8Array,
  value: Uint8Array,
): void {
  throw new NotImplemented('lab4a: putValue');
}

/**
 * Deletes the value that the transaction has stored. Values of other
 * transactions stay.
 */
export function deleteValue(
  { batch, startTimestamp }: MvccTransaction,
  key: Uint8Array,
): void {
  throw new NotImplemented('lab4a: deleteValue');
}

/**
 * Adds a record that says what a transaction did to `key`.
 * @param commitTimestamp for a rollback: the start timestamp
 */
export function putWrite(
  { batch }: MvccTransaction,
  key: Uint8Array,
  commitTimestamp: bigint,
  write: Write,
): void {
  throw new NotImplemented('lab4a: putWrite');
}

/**
 * The record of this transaction for `key`: the one with its start timestamp,
 * whatever the commit timestamp and the kind. `undefined` if the transaction
 * has neither committed the key nor rolled it back.
 */
export function currentWrite(
  transaction: MvccTransaction,
  key: Uint8Array,
): Promise<CommittedWrite | undefined> {
  throw new NotImplemented('lab4a: currentWrite');
}

/**
 * The newest record for `key`, of any transaction and any kind; `undefined` if
 * there is none.
 */
export function mostRecentWrite(
  transaction: MvccTransaction,
  key: Uint8Array,
): Promise<CommittedWrite | undefined> {
  throw new NotImplemented('lab4a: mostRecentWrite');
}
