// Part lab6a: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6a`. `npx typekv docs lab6a` opens the lesson.
/**
 * Part 6a: inserts, deletes and updates rows. A row and its index entries
 * change in one transaction, so an index always has exactly one entry per row.
 */

import { NotImplemented } from '#kit/errors';
import type { RowConflict, StoredRow } from '#kit/sql/row-change';
import type { Table } from '#kit/sql/table';
import type { SqlTransaction } from '#kit/sql/transaction';

/**
 * Inserts a row with its entries in all indexes of the table. The key of the
 * row is `rowKey` (from `#kit/sql/keys`).
 *
 * @returns `undefined` if the row is inserted. If another row has the same
 *   handle, or the same values in a unique index, nothing is written, and the
 *   result names that row. The primary key is checked first, then the indexes
 *   in their order
 * @throws the error of a read that fails. In that case nothing is written
 */
export async function insertRow(
  transaction: SqlTransaction,
  table: Table,
  next: StoredRow,
): Promise<RowConflict | undefined> {
  throw new NotImplemented('lab6a: insertRow');
}

/**
 * Deletes a row with its entries in all indexes of the table.
 *
 * @param old the row as the transaction sees it
 */
export async function deleteRow(
  transaction: SqlTransaction,
  table: Table,
  old: StoredRow,
): Promise<void> {
  throw new NotImplemented('lab6a: deleteRow');
}

/**
 * Replaces a row with another one. If the update changes the primary key, the
 * handles differ. An entry that stays the same is not written.
 *
 * @param old the row as the transaction sees it
 * @returns `undefined` if the row is updated. If another row is in the way of
 *   `next`, nothing is written, and the result names that row, as in
 *   `insertRow`
 */
export async function updateRow(
  transaction: SqlTransaction,
  table: Table,
  old: StoredRow,
  next: StoredRow,
): Promise<RowConflict | undefined> {
  throw new NotImplemented('lab6a: updateRow');
}
