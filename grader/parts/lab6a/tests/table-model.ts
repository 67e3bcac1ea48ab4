import { concatBytes, equalBytes, toHex } from '#kit/bytes';
import type { KeyRange, KeyValue } from '#kit/engine';
import { nextUserKey } from '#kit/mvcc/keys';
import { indexPrefix, rowKey, rowPrefix } from '#kit/sql/keys';
import type { RowChange, RowConflict, StoredRow } from '#kit/sql/row-change';
import type { Index, Table } from '#kit/sql/table';
import type { Row } from '#kit/sql/value';
import { contains, rangeOfPrefix } from '#kit/store/key-range';

import { printRow, printValue } from './print-values';
import type { RowCode } from './row-code';

/** A brute-force model of a table: only its rows, without indexes. */
export class TableModel {
  private readonly rowsByHandle = new Map<string, StoredRow>();
  /** The result of `expectedKeys` for each row, because a table can have many indexes. */
  private readonly keysOfRows = new WeakMap<StoredRow, readonly (readonly [string, ExpectedKey])[]>();

  constructor(
    readonly table: Table,
    private readonly code: Pick<RowCode, 'encodeColumns'>,
  ) {}

  get rows(): readonly StoredRow[] {
    return [...this.rowsByHandle.values()];
  }

  apply({ old, next }: RowChange): void {
    if (old !== undefined) this.rowsByHandle.delete(toHex(old.handle));
    if (next !== undefined) this.rowsByHandle.set(toHex(next.handle), next);
  }

  /** The rows that conflict with a change: first by primary key, then by each index in the table's order. */
  conflictsOf({ old, next }: RowChange): readonly RowConflict[] {
    if (next === undefined) return [];
    const others = this.rows.filter(({ handle }) => old === undefined || toHex(handle) !== toHex(old.handle));
    const hasHandle = others.some(({ handle }) => toHex(handle) === toHex(next.handle));
    const inIndexes = this.table.indexes.flatMap((index): readonly RowConflict[] => {
      const equal = others.find(({ row }) => index.isUnique && areEqual(index, row, next.row));
      return equal === undefined ? [] : [{ handle: equal.handle, index }];
    });
    return [...(hasHandle ? [{ handle: next.handle, index: undefined }] : []), ...inIndexes];
  }

  /** The keys that the store must contain, each with a description. */
  expectedKeys(): ReadonlyMap<string, ExpectedKey> {
    return new Map(this.rows.flatMap((stored) => this.keysOf(stored)));
  }

  private keysOf(stored: StoredRow): readonly (readonly [string, ExpectedKey])[] {
    if (!this.keysOfRows.has(stored)) {
      const all = [
        { key: rowKey(this.table, stored.handle), value: undefined, what: `the row ${printRow(stored.row)}`, stored },
        ...this.table.indexes.map((index) => this.expectedEntry(index, stored)),
      ];
      this.keysOfRows.set(
        stored,
        all.map((expected) => [toHex(expected.key), expected]),
      );
    }
    return this.keysOfRows.get(stored)!;
  }

  expectedEntry(index: Index, stored: StoredRow): ExpectedKey & KeyValue {
    const { handle, row } = stored;
    const columns = concatBytes(
      indexPrefix(this.table, index),
      this.code.encodeColumns(this.table, index.columns, row),
    );
    const what = `the entry of ${printRow(row)} in the index ${index.name}`;
    const entry = { key: entryKey(index, stored, columns), value: handle, what, stored };
    if (forbidsSecondRow(index, row)) return entry;
    // Without a suffix, rows with equal values share a key. A unique index then refuses a row, but others lose one.
    const start = index.isUnique ? columns : nextUserKey(columns);
    return { ...entry, range: { ...rangeOfPrefix(columns), start } };
  }

  /**
   * Whether a query can get a wrong result. Queries do not notice other keys than rows and entries, nor the suffix of
   * an entry that is not unique.
   * @param entries the keys of the store, in which `compareKeys` has found a difference
   */
  isDamaged(entries: readonly KeyValue[]): boolean {
    const { table } = this;
    const expected = this.expectedKeys();
    // If all keys are right, the difference is in a value.
    if (entries.length === expected.size && entries.every(({ key }) => expected.has(toHex(key)))) return true;
    const ranges = [rowPrefix(table), ...table.indexes.map((index) => indexPrefix(table, index))].map(rangeOfPrefix);
    const visible = entries.filter(({ key }) => ranges.some((range) => contains(range, key)));
    const isMissing = (wanted: ExpectedKey): boolean => !visible.some((entry) => servesAs(wanted, entry));
    return visible.length !== expected.size || [...expected.values()].some(isMissing);
  }
}

export interface ExpectedKey {
  readonly key: Uint8Array;
  /** The expected value; `undefined` if it is the encoded row. */
  readonly value: Uint8Array | undefined;
  /** A description of the key, for failure messages. */
  readonly what: string;
  readonly stored: StoredRow;
  /** For an entry that is not unique: the keys that a query accepts in its place. */
  readonly range?: KeyRange;
}

/** Whether a query that looks for the expected key finds `entry`, and is led to the right row. */
export function servesAs({ key, value, range }: ExpectedKey, entry: KeyValue): boolean {
  const isFound = range === undefined ? equalBytes(key, entry.key) : contains(range, entry.key);
  return isFound && (value === undefined || equalBytes(value, entry.value));
}

/** @param start the prefix of the index, followed by the encoded columns */
export function entryKey(index: Index, stored: StoredRow, start: Uint8Array): Uint8Array {
  return forbidsSecondRow(index, stored.row) ? start : concatBytes(start, stored.handle);
}

export function forbidsSecondRow(index: Index, row: Row): boolean {
  return index.isUnique && !hasNull(index, row);
}

function hasNull({ columns }: Index, row: Row): boolean {
  return columns.some((id) => row[id] === null);
}

/** Whether two rows have equal values in an index. As in SQL, NULL equals nothing. */
function areEqual(index: Index, left: Row, right: Row): boolean {
  const valuesOf = (row: Row): string => index.columns.map((id) => printValue(row[id])).join();
  return !hasNull(index, left) && valuesOf(left) === valuesOf(right);
}
