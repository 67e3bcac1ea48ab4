// Part lab4a: write the functions that throw NotImplemented, then run
// `npx typekv grade lab4a`. `npx typekv docs lab4a` opens the lesson.
/**
 * Part 4a: multi-version concurrency control (MVCC). A transaction does not
 * change values in place: it adds a new version of each key. The functions here
 * read the versions and locks of one key, and add operations to the batch of a
 * request. The requests of lab4b and lab4c are built from them.
 *
 * Each `key` here is a user key. `#kit/mvcc/keys` turns it into a stored key,
 * `#kit/mvcc/lock` encodes locks, and `#kit/mvcc/write` encodes records.
 *
 * The rules for the stored bytes, the batch and iterators are in the contract:
 * `npx typekv docs lab4a#the-contract`.
 */

import { NotImplemented } from '#kit/errors';
import type { Lock } from '#kit/mvcc/lock';
import type { MvccTransaction } from '#kit/mvcc/mvcc-transaction';
import type { CommittedWrite, Write } from '#kit/mvcc/write';

/**
 * Returns the lock on `key`, whichever transaction holds it, or `undefined` if
 * the key is not locked.
 */
export async function getLock(
  { reader }: MvccTransaction,
  key: Uint8Array,
): Promise<Lock | undefined> {
  throw new NotImplemented('lab4a: getLock');
}

/** Locks `key`. If the key has a lock already, the new one replaces it. */
export function putLock(
  { batch }: MvccTransaction,
  key: Uint8Array,
  lock: Lock,
): void {
  throw new NotImplemented('lab4a: putLock');
}

/**
 * Removes the lock on `key`, whichever transaction holds it. It is not an error
 * if there is none.
 */
export function deleteLock({ batch }: MvccTransaction, key: Uint8Array): void {
  throw new NotImplemented('lab4a: deleteLock');
}

/**
 * Returns the value that `key` had when the transaction started, or `undefined`
 * if it had none.
 *
 * The rules are in "The visible version":
 * `npx typekv docs lab4a#the-visible-version`.
 */
export async function getValue(
  transaction: MvccTransaction,
  key: Uint8Array,
): Promise<Uint8Array | undefined> {
  throw new NotImplemented('lab4a: getValue');
}

/**
 * Stores this transaction's `value` for `key`. Nobody sees it until a record of
 * kind `Put` points to it.
 */
export function putValue(
  { batch, startTimestamp }: MvccTransaction,
  key: Uint8Array,
  value: Uint8Array,
): void {
  throw new NotImplemented('lab4a: putValue');
}

/**
 * Deletes the value that this transaction has stored for `key`. Other
 * transactions' values stay.
 */
export function deleteValue(
  { batch, startTimestamp }: MvccTransaction,
  key: Uint8Array,
): void {
  throw new NotImplemented('lab4a: deleteValue');
}

/**
 * Adds a record that says how a transaction ended on `key`.
 * @param commitTimestamp the timestamp in the record's stored key. For a
 *   rollback, callers pass the start timestamp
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
 * Returns the record that says how this transaction ended on `key`, or
 * `undefined` if the transaction has neither committed the key nor been rolled
 * back on it.
 *
 * The rules are in "The record of the transaction":
 * `npx typekv docs lab4a#the-record-of-the-transaction`.
 */
export function currentWrite(
  transaction: MvccTransaction,
  key: Uint8Array,
): Promise<CommittedWrite | undefined> {
  throw new NotImplemented('lab4a: currentWrite');
}

/**
 * Returns the newest record of `key`, of any transaction and any kind, or
 * `undefined` if the key has no record.
 */
export function mostRecentWrite(
  transaction: MvccTransaction,
  key: Uint8Array,
): Promise<CommittedWrite | undefined> {
  throw new NotImplemented('lab4a: mostRecentWrite');
}
