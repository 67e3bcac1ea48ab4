import { concatBytes, toHex } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { indexPrefix, rowKey } from '#kit/sql/keys';
import type { RowChange, RowConflict, StoredRow } from '#kit/sql/row-change';
import type { Index, Table } from '#kit/sql/table';
import type { Row } from '#kit/sql/value';

import { printRow } from './print-values';
import type { RowCode } from './row-code';

/** A brute-force model of a table: only its rows, without indexes. */
export class TableModel {
  private readonly rowsByHandle = new Map<string, StoredRow>();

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
    const all = this.rows.flatMap((stored) => [
      { key: rowKey(this.table, stored.handle), value: undefined, what: `the row ${printRow(stored.row)}`, stored },
      ...this.table.indexes.map((index) => this.expectedEntry(index, stored)),
    ]);
    return new Map(all.map((expected) => [toHex(expected.key), expected]));
  }

  expectedEntry(index: Index, stored: StoredRow): ExpectedKey & KeyValue {
    const { handle, row } = stored;
    const columns = concatBytes(
      indexPrefix(this.table, index),
      this.code.encodeColumns(this.table, index.columns, row),
    );
    const key = index.isUnique && !hasNull(index, row) ? columns : concatBytes(columns, handle);
    return { key, value: handle, what: `the entry of ${printRow(row)} in the index ${index.name}`, stored };
  }
}

export interface ExpectedKey {
  readonly key: Uint8Array;
  /** The expected value; `undefined` if it is the encoded row. */
  readonly value: Uint8Array | undefined;
  /** A description of the key, for failure messages. */
  readonly what: string;
  readonly stored: StoredRow;
}

function hasNull({ columns }: Index, row: Row): boolean {
  return columns.some((id) => row[id] === null);
}

/** Whether two rows have equal values in an index. As in SQL, NULL equals nothing. */
function areEqual(index: Index, left: Row, right: Row): boolean {
  const valuesOf = (row: Row): string => printRow(index.columns.map((id) => row[id]));
  return !hasNull(index, left) && valuesOf(left) === valuesOf(right);
}
