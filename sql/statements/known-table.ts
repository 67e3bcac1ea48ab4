import { KnownRows } from '#sql/executor/simple-steps';
import type { PlannedQuery } from '#sql/planner/planner';
import { INTEGER, type SqlType, TEXT } from '#sql/values/sql-type';
import type { Value } from '#kit/sql/value';

/** A value in a computed table. Numbers must be integers. */
export type Plain = string | number | null;

/** A table that is computed: the names of its columns, and its rows. */
export interface KnownTable {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly Plain[])[];
}

export function planKnownTable({ columns, rows }: KnownTable): PlannedQuery {
  const typeOf = (column: number): SqlType => (rows.some((row) => typeof row[column] === 'number') ? INTEGER : TEXT);
  const values = rows.map((row) => row.map((value): Value => (typeof value === 'number' ? BigInt(value) : value)));
  return { columns: columns.map((name, i) => ({ name, type: typeOf(i) })), node: new KnownRows(values) };
}
