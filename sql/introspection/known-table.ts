import type { Row, Value } from '#kit/sql/value';
import type { PlanNode } from '#sql/executor/plan-node';
import type { PlannedQuery, ResultColumn } from '#sql/planner/planner';
import { Coercibility, INTEGER, type SqlType } from '#sql/values/sql-type';

/** A value in a computed table. Numbers must be integers. */
export type Plain = string | number | bigint | null;

export type PlainRows = readonly (readonly Plain[])[];

/** A table that is computed, and not stored. */
export interface KnownTable {
  /** The names of the columns. A `#` after a name marks an integer column; the others have text. */
  readonly columns: readonly string[];
  /** The rows, or a function that computes them when the query runs. */
  readonly rows: PlainRows | (() => PlainRows | Promise<PlainRows>);
}

/** Names of databases, tables and columns are case-insensitive, so the texts of computed tables compare that way. */
const NAME: SqlType = { kind: 'text', collation: 'utf8mb4_general_ci', coercibility: Coercibility.IMPLICIT };

export function words(text: string): readonly string[] {
  return text.trim().split(/\s+/);
}

export function planKnownTable({ columns, rows }: KnownTable): PlannedQuery {
  return { columns: columns.map(resultColumn), node: new ComputedRows(typeof rows === 'function' ? rows : () => rows) };
}

function resultColumn(name: string): ResultColumn {
  return /^\w+#$/.test(name) ? { name: name.slice(0, -1), type: INTEGER } : { name, type: NAME };
}

class ComputedRows implements PlanNode {
  readonly inputs = [];
  readonly line = { step: 'known rows' };
  /** A correlated subquery reads the table many times. */
  private known: readonly Row[] | undefined;

  constructor(private readonly compute: () => PlainRows | Promise<PlainRows>) {}

  async *rows(): AsyncGenerator<readonly Row[]> {
    this.known ??= (await this.compute()).map((row) => row.map(valueOf));
    if (this.known.length > 0) yield this.known;
  }
}

function valueOf(plain: Plain): Value {
  return typeof plain === 'number' ? BigInt(plain) : plain;
}
