/**
 * Part 6a: the entries of an index. Each row has one entry per index. It leads from the values of
 * the indexed columns to the row.
 */
import { concatBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { indexPrefix } from '#kit/sql/keys';
import type { StoredRow } from '#kit/sql/row-change';
import type { Index, Table } from '#kit/sql/table';
import type { Row } from '#kit/sql/value';

import { encodeColumns } from './key-codec';

/**
 * Returns a row's entry in an index.
 *
 * - The key is `indexPrefix` (from `#kit/sql/keys`), followed by `encodeColumns` of the index's
 *   columns. Unless the entry is unique, the row's handle follows.
 * - The value is the row's handle.
 *
 * @hint
 * `isUniqueEntry` decides. Without the handle, two rows with the same values have the same key, so
 * two transactions that write them conflict.
 */
export function entryOf(table: Table, index: Index, { row, handle }: StoredRow): KeyValue {
  const key = concatBytes(indexPrefix(table, index), encodeColumns(table, index.columns, row));
  return { key: isUniqueEntry(index, row) ? key : concatBytes(key, handle), value: handle };
}

/**
 * Returns whether the index forbids a second row with this row's values. In SQL, NULL equals
 * nothing, not even another NULL.
 */
export function isUniqueEntry(index: Index, row: Row): boolean {
  return index.isUnique && index.columns.every((id) => row[id] !== null);
}
