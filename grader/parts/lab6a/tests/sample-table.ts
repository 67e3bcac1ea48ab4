import { frozen } from '#harness/simulation/own-data';
import type { ColumnType } from '#kit/sql/column-type';
import type { Column, Index, Table } from '#kit/sql/table';

export interface SampleTable {
  readonly name: string;
  readonly columns: Readonly<Record<string, ColumnType>>;
  /** The names of the primary key's columns. Default: the table's first column. */
  readonly primaryKey?: readonly string[];
  /** The column names of each index, keyed by index name. An index is unique if its name begins with `unique`. */
  readonly indexes?: Readonly<Record<string, readonly string[]>>;
}

/**
 * Builds a table definition as the server passes it to the solution. Indexes whose names begin with `unique` are
 * unique.
 */
export function sampleTable({ name, columns, primaryKey, indexes = {} }: SampleTable): Table {
  const names = Object.keys(columns);
  const idsOf = (some: readonly string[]): number[] => some.map((column) => names.indexOf(column));
  const all = Object.entries(columns).map(([column, type]): Column => ({
    name: column,
    type,
    isNullable: true,
    state: 'public',
  }));
  const described = Object.entries(indexes).map(([index, some], i): Index => ({
    id: i + 1,
    name: index,
    columns: idsOf(some),
    isUnique: index.startsWith('unique'),
    state: 'public',
  }));
  return frozen({
    id: 7,
    database: 'test',
    name,
    version: 1,
    columns: all,
    order: all.map((_, id) => id),
    primaryKey: idsOf(primaryKey ?? names.slice(0, 1)),
    indexes: described,
    nextIndexId: described.length + 1,
  });
}

/** People with a city and an email address. Two people can live in one city. */
export const PEOPLE = sampleTable({
  name: 'people',
  columns: {
    id: { name: 'int' },
    email: { name: 'varchar', length: 20 },
    city: { name: 'varchar', length: 20 },
    zip: { name: 'int' },
  },
  indexes: { unique_email: ['email'], by_city: ['city'], unique_place: ['city', 'zip'] },
});
