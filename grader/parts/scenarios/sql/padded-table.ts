/** Adds columns and indexes to a table, in such a way that the same changes of rows conflict, in the same indexes. */
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, padding } from '#harness/scenario/padding';
import { frozen } from '#harness/simulation/own-data';
import type { ColumnType } from '#kit/sql/column-type';
import type { RowChange, StoredRow } from '#kit/sql/row-change';
import type { Column, Index, Table } from '#kit/sql/table';
import type { Value } from '#kit/sql/value';

export interface TableSizes {
  /** The other columns. One of them is in each index of the case, and its value has as many bytes. */
  readonly columns: number;
  /** How many more of the other columns are in each index of the case. */
  readonly indexedColumns: number;
  readonly indexes: number;
}

/**
 * The checks take time for each index and each indexed column, so these numbers are below the server's limits. They are
 * above those of MySQL: 64 indexes with 16 columns each.
 */
const USUAL_MAX: TableSizes = { columns: MANY, indexedColumns: 33, indexes: 130 };

export const NO_PADDING: TableSizes = { columns: 0, indexedColumns: 0, indexes: 0 };

/** The sizes of the padding in this run. */
export function tableSizes(context: ScenarioContext, largest = USUAL_MAX): TableSizes {
  const sizeOf = (name: string, max: number): number => (max === 0 ? 0 : padding(context, name, max));
  return {
    columns: sizeOf('other columns', largest.columns),
    indexedColumns: sizeOf('other columns in an index', largest.indexedColumns),
    indexes: sizeOf('other indexes', largest.indexes),
  };
}

function otherColumn(id: number, type: ColumnType): Column {
  return frozen({ name: `other_${id}`, type, isNullable: true, state: 'public' });
}

/** All runs share these columns, which are frozen. */
const tinyColumns: Column[] = [];

/** The other columns and indexes come before those of the case. All rows have the same values in the other columns. */
export class PaddedTable {
  readonly table: Table;
  /** The number of other indexes that are unique. */
  readonly uniqueOthers: number;
  /** The values of the other columns. */
  readonly values: readonly Value[];

  constructor(plain: Table, sizes: TableSizes) {
    const count = Math.max(sizes.columns, sizes.indexedColumns);
    const ids = Array.from({ length: count }, (_, id) => id);
    // The long value is in the middle, where a message does not print it.
    const long = sizes.columns === 0 ? [] : [count >> 1];
    while (tinyColumns.length < count) tinyColumns.push(otherColumn(tinyColumns.length, { name: 'tinyint' }));
    const columns = tinyColumns.slice(0, count);
    for (const id of long) columns[id] = otherColumn(id, { name: 'varbinary', length: count });
    this.values = ids.map((id) => (id === long[0] ? new Uint8Array(count).fill(0x61) : 0n));

    const moved = (own: readonly number[]): number[] => own.map((id) => count + id);
    const indexed = [...new Set([...ids.slice(0, sizes.indexedColumns), ...long])];
    const others = Array.from({ length: sizes.indexes }, (_, i): Index => {
      // A unique index that includes the primary key has no conflict of its own.
      const isUnique = i % 8 !== 0 && plain.primaryKey.length > 0;
      const own = new Set([plain.order[i % plain.order.length]!, ...(isUnique ? plain.primaryKey : [])]);
      return { id: plain.nextIndexId + i, name: `other_${i}`, columns: moved([...own]), isUnique, state: 'public' };
    });
    this.uniqueOthers = others.filter(({ isUnique }) => isUnique).length;
    this.table = frozen({
      ...plain,
      columns: [...columns, ...plain.columns],
      order: [...ids, ...moved(plain.order)],
      primaryKey: moved(plain.primaryKey),
      indexes: [
        ...others,
        ...plain.indexes.map((index) => ({ ...index, columns: [...indexed, ...moved(index.columns)] })),
      ],
      nextIndexId: plain.nextIndexId + others.length,
    });
  }

  index({ id }: Index): Index {
    return this.table.indexes.find((index) => index.id === id)!;
  }

  row({ handle, row }: StoredRow): StoredRow {
    return { handle, row: Object.freeze([...this.values, ...row]) };
  }

  change({ old, next }: RowChange): RowChange {
    return { ...(old && { old: this.row(old) }), ...(next && { next: this.row(next) }) };
  }
}
