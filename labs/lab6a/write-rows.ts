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
 * Inserts a row with its entries in all indexes of the table.
 *
 * @returns the row that is in the way: it has the same handle, or the same
 *   values in a unique index. The primary key takes precedence, then the
 *   indexes in their order. Then nothing is written. `undefined`: the row is
 *   inserted
 * @throws what a read of the transaction throws. Then nothing is written
 */
export async function insertRow(
  transaction: SqlTransaction,
  table: Table,
  next: StoredRow,
): Promise<RowConflict | undefined> {
  throw new NotImplemented('lab6a: insertRow');
}

/**
 * Deletes a row with its entries in all indexes of the table. @param old the
 * row as the transaction sees it
 */
export async function deleteRow(
  transaction: SqlTransaction,
  table: Table,
  old: StoredRow,
): Promise<void> {
  throw new NotImplemented('lab6a: deleteRow');
}

/**
 * Replaces a row by another one. If the update changes the primary key, the
 * handles differ. An entry that stays the same is not written.
 *
 * @param old the row as the transaction sees it
 * @returns another row that is in the way of `next`, as `insertRow` does. Then
 *   nothing is written. `undefined`: the row is updated
 */
export async function updateRow(
  transaction: SqlTransaction,
  table: Table,
  old: StoredRow,
  next: StoredRow,
): Promise<RowConflict | undefined> {
  throw new NotImplemented('lab6a: updateRow');
}
