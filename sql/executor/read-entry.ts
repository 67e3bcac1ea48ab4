import type { KeyValue } from '#kit/engine';
import type { Index, Table } from '#kit/sql/table';
import { decodeKeyValue } from '#labs/lab6a/key-codec';
import { isLossyKey } from '#sql/rows/key-row';
import { readRow } from '#sql/rows/read-row';
import { handleOf, indexPrefix } from '#kit/sql/keys';
import type { Value } from '#kit/sql/value';

/** The parts of a table's definition that are needed to decode its rows. */
export type StoredTable = Pick<Table, 'id' | 'columns' | 'primaryKey'>;

/** The source of a scan's key-value entries: the table itself, or one of its indexes. */
export interface EntrySource {
  readonly table: StoredTable;
  /** The index to read. If missing, the table itself is read, in the order of the primary key. */
  readonly index?: Index;
}

/**
 * Decodes a key-value entry into a row, with the row's handle as the last value. An index entry yields only the columns
 * of `columnsInEntries`.
 */
export function readEntry({ table, index }: EntrySource, entry: KeyValue): Value[] {
  return index === undefined
    ? withHandle(table, readRow(table, entry.value), handleOf(entry.key))
    : rowOfEntry(table, index, entry);
}

/** The columns whose values an index entry has: those of the index and of the primary key, unless the key is lossy. */
export function columnsInEntries({ columns, primaryKey }: StoredTable, index: Index): readonly number[] {
  return [
    ...index.columns.filter((id, i) => !isLossyKey(columns[id]!.type, index.prefixLengths?.[i])),
    ...primaryKey.filter((id) => !isLossyKey(columns[id]!.type)),
  ];
}

export function withHandle({ columns }: StoredTable, row: Value[], handle: Uint8Array): Value[] {
  row[columns.length] = handle;
  return row;
}

function rowOfEntry(table: StoredTable, index: Index, { key, value }: KeyValue): Value[] {
  const row: Value[] = new Array<Value>(table.columns.length).fill(null);
  const read = (ids: readonly number[], bytes: Uint8Array): void => {
    let rest = bytes;
    for (const id of ids)
      ({ value: row[id], rest } = decodeKeyValue(rest, table.columns[id]!.type) as { value: Value; rest: Uint8Array });
  };
  read(index.columns, key.subarray(indexPrefix(table, index).length));
  read(table.primaryKey, value);
  return withHandle(table, row, value);
}
