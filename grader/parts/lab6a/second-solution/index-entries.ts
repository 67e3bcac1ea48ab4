// The entry that a row has in an index.
import { concatBytes, copyBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { indexPrefix } from '#kit/sql/keys';
import type { StoredRow } from '#kit/sql/row-change';
import type { Index, Table } from '#kit/sql/table';
import type { Row } from '#kit/sql/value';
import { encodeColumns } from '#labs/lab6a/key-codec';

export function entryOf(table: Table, index: Index, { row, handle }: StoredRow): KeyValue {
  const values = concatBytes(indexPrefix(table, index), encodeColumns(table, index.columns, row));
  return { key: isUniqueEntry(index, row) ? values : concatBytes(values, handle), value: copyBytes(handle) };
}

export function isUniqueEntry(index: Index, row: Row): boolean {
  return index.isUnique && !index.columns.some((id) => (row[id] ?? null) === null);
}
