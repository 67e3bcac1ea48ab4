// Inserts, deletes and updates rows together with their index entries.
import { equalBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { rowKey } from '#kit/sql/keys';
import type { RowConflict, StoredRow } from '#kit/sql/row-change';
import type { Table } from '#kit/sql/table';
import type { SqlTransaction } from '#kit/sql/transaction';
import { entryOf, isUniqueEntry } from '#labs/lab6a/index-entries';
import { encodeRow } from '#labs/lab6a/row-codec';

export async function insertRow(
  transaction: SqlTransaction,
  table: Table,
  next: StoredRow,
): Promise<RowConflict | undefined> {
  return writeRow(transaction, table, undefined, next);
}

export async function deleteRow(transaction: SqlTransaction, table: Table, old: StoredRow): Promise<void> {
  for (const { key } of entriesOf(table, old)) transaction.delete(key);
  transaction.delete(rowKey(table, old.handle));
}

export async function updateRow(
  transaction: SqlTransaction,
  table: Table,
  old: StoredRow,
  next: StoredRow,
): Promise<RowConflict | undefined> {
  return writeRow(transaction, table, old, next);
}

async function writeRow(
  transaction: SqlTransaction,
  table: Table,
  old: StoredRow | undefined,
  next: StoredRow,
): Promise<RowConflict | undefined> {
  const conflict = await findConflict(transaction, table, old, next);
  if (conflict) return conflict;
  const before = old ? entriesOf(table, old) : [];
  const after = entriesOf(table, next);
  // Choice: the writes have no order. Puts come before deletes and entries before the row; a key that is put is never
  // deleted.
  for (const { key, value } of after) {
    if (!before.some((entry) => equalBytes(entry.key, key) && equalBytes(entry.value, value)))
      transaction.put(key, value);
  }
  transaction.put(rowKey(table, next.handle), encodeRow(next.row));
  for (const { key } of before) if (!after.some((entry) => equalBytes(entry.key, key))) transaction.delete(key);
  if (old && !equalBytes(old.handle, next.handle)) transaction.delete(rowKey(table, old.handle));
  return undefined;
}

// Choice: only the result has an order. All keys are read at the same time, except those that the old row has itself.
async function findConflict(
  transaction: SqlTransaction,
  table: Table,
  old: StoredRow | undefined,
  next: StoredRow,
): Promise<RowConflict | undefined> {
  const uniqueIndexes = table.indexes.filter((index) => isUniqueEntry(index, next.row));
  const lookups = [undefined, ...uniqueIndexes].map(async (index) => {
    const keyOf = (stored: StoredRow): Uint8Array =>
      index ? entryOf(table, index, stored).key : rowKey(table, stored.handle);
    const key = keyOf(next);
    if (old && equalBytes(keyOf(old), key)) return undefined;
    const value = await transaction.get(key);
    return value && { handle: index ? value : next.handle, index };
  });
  return (await Promise.all(lookups)).find((conflict) => conflict !== undefined);
}

function entriesOf(table: Table, stored: StoredRow): KeyValue[] {
  return table.indexes.map((index) => entryOf(table, index, stored));
}
