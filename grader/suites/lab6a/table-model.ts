import { concatBytes, toHex } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { indexPrefix, rowKey } from '#kit/sql/keys';
import type { RowChange, RowConflict, StoredRow } from '#kit/sql/row-change';
import type { Index, Table } from '#kit/sql/table';
import type { Row } from '#kit/sql/value';

import { printRow } from './print-values';
import type { RowCode } from './row-code';

/** The obvious version of a table: its rows, and no index. */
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

  /**
   * The rows that are in the way of a change: first that of the primary key, then those of the indexes, in the order of
   * the table.
   */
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

  /** The keys that the store must have, with what each of them is. */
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
  /** `undefined`: the encoded row. */
  readonly value: Uint8Array | undefined;
  /** For people. */
  readonly what: string;
  readonly stored: StoredRow;
}

function hasNull({ columns }: Index, row: Row): boolean {
  return columns.some((id) => row[id] === null);
}

/** In SQL, NULL equals nothing. */
function areEqual(index: Index, left: Row, right: Row): boolean {
  const valuesOf = (row: Row): string => printRow(index.columns.map((id) => row[id]));
  return !hasNull(index, left) && valuesOf(left) === valuesOf(right);
}
