import type { Draws } from '#grader/parts/scenarios/draws';
import { frozen } from '#harness/simulation/own-data';
import type { ColumnType } from '#kit/sql/column-type';
import { Decimal } from '#kit/sql/decimal';
import type { Column, Index, Table } from '#kit/sql/table';
import type { Value } from '#kit/sql/value';

/** A table, and the values that its rows have in each column. */
export interface TableWithValues {
  readonly table: Table;
  readonly values: readonly (readonly Value[])[];
}

/** For each type, values that are easy to confuse with each other or with NULL. */
const TYPES: readonly (readonly [ColumnType, readonly Value[]])[] = [
  [{ name: 'int' }, [0n, 1n, 11n]],
  [{ name: 'bigint', isUnsigned: true }, [0n, 2n ** 64n - 2n, 2n ** 64n - 1n]],
  [{ name: 'double' }, [0, 0.3, 0.1 + 0.2]],
  [
    { name: 'decimal', precision: 30, scale: 2 },
    [0n, 10n ** 25n, 10n ** 25n + 1n].map((unscaled) => new Decimal(unscaled, 2)),
  ],
  [{ name: 'varchar', length: 9 }, ['', 'null', 'NULL']],
  [{ name: 'varchar', length: 9 }, ['a', 'A', 'a ']],
  [{ name: 'varbinary', length: 9 }, [new Uint8Array(0), Uint8Array.of(0x80), Uint8Array.of(0x81)]],
  [{ name: 'time', scale: 6 }, ['-00:00:00.000001', '00:00:00.000000', '100:00:00.000000']],
  [{ name: 'datetime', scale: 6 }, ['2024-02-29 09:05:00.000001', '2024-02-29 09:05:00.000002']],
];

/** The id does not fit into one byte. */
const TABLE_ID = 511;

/**
 * Draws a table as it could be after some schema changes: its column order differs from the order of ids, a column may
 * be hidden or dropped, and index ids have gaps. Indexes may share columns with each other and with the primary key.
 * All drawn tables have the same id.
 */
export function drawTable(draws: Draws, version = 1): TableWithValues {
  const types = Array.from({ length: draws.between(4, 6) }, () => draws.oneOf(TYPES));
  const [special, ...shown] = draws.shuffled(types.map((_, id) => id));
  const primaryKey = draws.some(shown, draws.below(3));
  const state = draws.oneOf(['hidden', 'dropped'] as const);
  const columns = types.map(([type], id): Column => ({
    name: `column_${id}`,
    type,
    isNullable: !primaryKey.includes(id) && !draws.oneIn(4),
    state: id === special ? state : 'public',
  }));
  const indexes = Array.from({ length: draws.below(5) }, (_, i) => drawIndex(draws, 254 + 2 * i, shown));
  const table = {
    id: TABLE_ID,
    database: 'test',
    name: 'drawn',
    version,
    columns,
    order: shown,
    primaryKey,
    indexes,
    nextIndexId: 300,
  };
  return { table: frozen(table), values: columns.map((column, id) => valuesOf(column, types[id]![1])) };
}

/** Draws an index. Its name lists its columns, to make failure messages readable. */
function drawIndex(draws: Draws, id: number, shown: readonly number[]): Index {
  const [columns, isUnique] = [draws.some(shown, draws.between(1, 3)), !draws.oneIn(3)];
  return {
    id,
    name: `${id} (${isUnique ? 'unique, ' : ''}column ids ${columns.join(', ')})`,
    columns,
    isUnique,
    state: 'public',
  };
}

function valuesOf({ state, isNullable }: Column, values: readonly Value[]): readonly Value[] {
  // In the rows that the server passes to the solution, a dropped column is `undefined`.
  if (state === 'dropped') return [undefined as unknown as Value];
  return isNullable ? [null, ...values] : values;
}
