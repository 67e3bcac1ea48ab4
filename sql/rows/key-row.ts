/**
 * Maps rows to the values that their keys have. The code of lab6a encodes a value as it is. But a key of a text with a
 * collation must have the text's sort key, and a prefix index has only the beginning of a value.
 */
import { concatBytes } from '#kit/bytes';
import type { ColumnType } from '#kit/sql/column-type';
import type { StoredRow } from '#kit/sql/row-change';
import type { Index, Table } from '#kit/sql/table';
import type { Row, Value } from '#kit/sql/value';
import { encodeKeyValue } from '#labs/lab6a/key-codec';
import { INDEX_ID_MAX } from '#sql/catalogue/schema';
import { collationOf } from '#sql/values/collations';

/**
 * Whether different values can have the same key value. Then the key does not tell the value, so the row must be read.
 * @param prefixLength as in `Index.prefixLengths`
 */
export function isLossyKey(type: ColumnType, prefixLength = 0): boolean {
  return prefixLength > 0 || !collationOf(type).isIdentity;
}

/**
 * The value that a key has in place of `value`. Equal values have the same key value, and a greater value never has a
 * smaller one.
 */
export function keyValueOf(value: Value, type: ColumnType, prefixLength = 0): Value {
  if (value instanceof Uint8Array) return prefixLength > 0 ? value.subarray(0, prefixLength) : value;
  if (typeof value !== 'string') return value;
  const { sortKey, weights, padsSpace } = collationOf(type);
  if (prefixLength === 0) return sortKey(value);
  // A prefix counts weights, not characters. Otherwise the equal texts `ßa` and `ssa` would have different prefixes.
  return firstCodePoints(weights(value) + (padsSpace ? weights(' ').repeat(prefixLength) : ''), prefixLength);
}

/** The value that a unique index compares. Unlike in `keyValueOf`, a prefix counts characters. */
export function uniqueValue(value: Value, type: ColumnType, prefixLength = 0): Value {
  if (typeof value !== 'string' || prefixLength === 0) return keyValueOf(value, type, prefixLength);
  return keyValueOf(firstCodePoints(value, prefixLength), type);
}

/** Whether at most one entry of the index has the same key values, if none of them is NULL. */
export function hasUniqueKeys({ isUnique, hasTwoEntries }: Index): boolean {
  return isUnique && hasTwoEntries !== true;
}

export function secondEntriesId({ id }: Pick<Index, 'id'>): number {
  return id + INDEX_ID_MAX + 1;
}

/** The key values of all texts that match `LIKE 'start%'` begin with the returned text. */
export function keyStartOf(start: string, type: ColumnType, prefixLength = 0): string {
  const { sortKeyPrefix, weights } = collationOf(type);
  return prefixLength === 0 ? sortKeyPrefix(start) : firstCodePoints(weights(start), prefixLength);
}

function firstCodePoints(text: string, count: number): string {
  return text.length <= count ? text : [...text.slice(0, 2 * count)].slice(0, count).join('');
}

/** The bytes that a value of a column has in a key. */
export function encodeKeyPart(value: Value, type: ColumnType, prefixLength = 0): Uint8Array {
  return encodeKeyValue(keyValueOf(value, type, prefixLength), type);
}

/** The bytes that the whole values of some columns have in a key. */
export function encodeKeyParts(table: Table, columns: readonly number[], row: Row): Uint8Array {
  return concatBytes(...columns.map((id) => encodeKeyPart(row[id]!, table.columns[id]!.type)));
}

/** A row after an update. Its handle follows its primary key. */
export function changedRow(table: Table, old: StoredRow, row: Row): StoredRow {
  return { row, handle: table.primaryKey.length > 0 ? encodeKeyParts(table, table.primaryKey, row) : old.handle };
}

/**
 * A table as the code of lab6 sees it. Each lossy part of an index becomes an additional column, which has the key
 * value. A **key row** is a row with these columns. An index with two entries per row becomes two indexes.
 */
export class KeyTable {
  private static readonly known = new WeakMap<Table, KeyTable>();
  readonly table: Table;
  private readonly parts: { readonly column: number; readonly read: (row: Row) => Value }[] = [];

  static of(table: Table): KeyTable {
    let found = KeyTable.known.get(table);
    if (found === undefined) KeyTable.known.set(table, (found = new KeyTable(table)));
    return found;
  }

  private constructor(private readonly original: Table) {
    const indexes = original.indexes.flatMap((index) => [
      this.withKeyColumns({ ...index, isUnique: hasUniqueKeys(index) }, keyValueOf),
      ...(index.hasTwoEntries ? [this.withKeyColumns({ ...index, id: secondEntriesId(index) }, uniqueValue)] : []),
    ]);
    const columns = [...original.columns, ...this.parts.map(({ column }) => original.columns[column]!)];
    this.table = this.hasKeyColumns ? { ...original, columns, indexes } : original;
  }

  /** Whether a key row differs from its row. */
  get hasKeyColumns(): boolean {
    return this.parts.length > 0;
  }

  private withKeyColumns(index: Index, toKey: typeof keyValueOf): Index {
    const { columns } = this.original;
    const ids = index.columns.map((column, i) => {
      const prefixLength = index.prefixLengths?.[i] ?? 0;
      const { type } = columns[column]!;
      if (!isLossyKey(type, prefixLength)) return column;
      return columns.length + this.parts.push({ column, read: (row) => toKey(row[column]!, type, prefixLength) }) - 1;
    });
    return { ...index, columns: ids };
  }

  keyRowOf(stored: StoredRow): StoredRow {
    if (!this.hasKeyColumns) return stored;
    const { columns } = this.original;
    const row = stored.row.slice();
    for (const [i, { read }] of this.parts.entries()) row[columns.length + i] = read(row);
    return { handle: stored.handle, row };
  }
}
