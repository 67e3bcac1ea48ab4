/**
 * Snapshot isolation alone cannot keep a foreign key. One transaction sees a parent and inserts a child. Another one
 * sees no child and deletes the parent. They write different keys, so both commit. This is write skew.
 *
 * **Guard keys** make the two conflict. Each referenced value has `GUARDS` of them. They are locked, and never have a
 * value. A transaction that gives a child this value locks one of them. A transaction that takes the value from a
 * parent locks all. The result is a shared lock made of exclusive ones: writers of children rarely conflict with each
 * other, and never with an update of the parent's other columns.
 */
import { concatBytes } from '#kit/bytes';
import { tablePrefix } from '#kit/sql/keys';
import type { SqlTransaction } from '#kit/sql/transaction';

import type { TableColumns } from './references';

/** All servers of a cluster must agree on this number. More guards mean fewer conflicts, and slower deletes. */
const GUARDS = 16;

/** `g`, beside `r` for rows and `i` for indexes. */
const GUARD_TAG = 0x67;

function guardPrefix({ table, columns }: TableColumns, match: Uint8Array): Uint8Array {
  const ids = columns.flatMap((id) => [id >>> 8, id]);
  return concatBytes(tablePrefix(table), Uint8Array.of(GUARD_TAG, columns.length, ...ids), match);
}

/**
 * Declares that the transaction needs a parent with these values.
 * @param choice selects the guard. Writers with consecutive numbers do not conflict
 */
export function lockShared(transaction: SqlTransaction, parent: TableColumns, match: Uint8Array, choice: number): void {
  transaction.lock(concatBytes(guardPrefix(parent, match), Uint8Array.of(choice % GUARDS)));
}

/** Declares that the transaction removes these values from a parent, and has seen all children that have them. */
export function lockExclusive(transaction: SqlTransaction, parent: TableColumns, match: Uint8Array): void {
  const prefix = guardPrefix(parent, match);
  for (let guard = 0; guard < GUARDS; guard++) transaction.lock(concatBytes(prefix, Uint8Array.of(guard)));
}
