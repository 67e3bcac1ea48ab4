/**
 * Part 6a: inserts, deletes and updates rows. A row and its index entries change in one
 * transaction, so an index always has exactly one entry per row.
 */
import { equalBytes } from '#kit/bytes';
import { rowKey } from '#kit/sql/keys';
import type { RowConflict, StoredRow } from '#kit/sql/row-change';
import type { Table } from '#kit/sql/table';
import type { SqlTransaction } from '#kit/sql/transaction';

import { entryOf, isUniqueEntry } from './index-entries';
import { encodeRow } from './row-codec';

/**
 * Inserts a row with its entries in all indexes of the table. The key of the row is `rowKey` (from
 * `#kit/sql/keys`).
 *
 * @returns `undefined` if the row is inserted. If another row has the same handle, or the same
 *   values in a unique index, nothing is written, and the result names that row. The primary key is
 *   checked first, then the indexes in their order
 * @throws the error of a read that fails. In that case nothing is written
 *
 * @hint
 * Read the key of the row, and then the key of each unique entry, whose value is the handle of the
 * other row. Write after the last read.
 */
export async function insertRow(
  transaction: SqlTransaction,
  table: Table,
  next: StoredRow,
): Promise<RowConflict | undefined> {
  const conflict = await findConflict(transaction, table, undefined, next);
  if (conflict !== undefined) return conflict;
  for (const index of table.indexes) {
    const { key, value } = entryOf(table, index, next);
    transaction.put(key, value);
  }
  transaction.put(rowKey(table, next.handle), encodeRow(next.row));
  return undefined;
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
  for (const index of table.indexes) transaction.delete(entryOf(table, index, old).key);
  transaction.delete(rowKey(table, old.handle));
}

/**
 * Replaces a row with another one. If the update changes the primary key, the handles differ. An
 * entry that stays the same is not written.
 *
 * @param old the row as the transaction sees it
 * @returns `undefined` if the row is updated. If another row is in the way of `next`, nothing is
 *   written, and the result names that row, as in `insertRow`
 *
 * @hint
 * Look for conflicts as `insertRow` does, but skip the keys that the old row has, too. Then compare
 * the old and the new entry of each index. Delete the old one if the keys differ. Put the new one
 * if the keys or the values differ.
 */
export async function updateRow(
  transaction: SqlTransaction,
  table: Table,
  old: StoredRow,
  next: StoredRow,
): Promise<RowConflict | undefined> {
  const conflict = await findConflict(transaction, table, old, next);
  if (conflict !== undefined) return conflict;
  for (const index of table.indexes) {
    const [before, after] = [entryOf(table, index, old), entryOf(table, index, next)];
    const hasSameKey = equalBytes(before.key, after.key);
    if (!hasSameKey) transaction.delete(before.key);
    if (!hasSameKey || !equalBytes(before.value, after.value)) {
      transaction.put(after.key, after.value);
    }
  }
  if (!equalBytes(old.handle, next.handle)) transaction.delete(rowKey(table, old.handle));
  transaction.put(rowKey(table, next.handle), encodeRow(next.row));
  return undefined;
}

/** Everything is read before the first write. So a row that cannot be written leaves no trace. */
async function findConflict(
  transaction: SqlTransaction,
  table: Table,
  old: StoredRow | undefined,
  next: StoredRow,
): Promise<RowConflict | undefined> {
  const hasNewHandle = old === undefined || !equalBytes(old.handle, next.handle);
  if (hasNewHandle && (await transaction.get(rowKey(table, next.handle))) !== undefined) {
    return { handle: next.handle, index: undefined };
  }
  for (const index of table.indexes) {
    if (!isUniqueEntry(index, next.row)) continue;
    const { key } = entryOf(table, index, next);
    if (old !== undefined && equalBytes(entryOf(table, index, old).key, key)) continue;
    const handle = await transaction.get(key);
    if (handle !== undefined) return { handle, index };
  }
  return undefined;
}
