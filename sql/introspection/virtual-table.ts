import type { Row, Value } from '#kit/sql/value';
import type { PlanNode } from '#sql/executor/plan-node';
import type { PlannedQuery, ResultColumn } from '#sql/planner/planner';
import { Coercibility, INTEGER, type SqlType } from '#sql/values/sql-type';

/** A value in a virtual table. Numbers must be integers. */
export type VirtualValue = string | number | bigint | null;

export type VirtualRows = readonly (readonly VirtualValue[])[];

/** A table whose rows are computed, not stored, such as those of `information_schema`. */
export interface VirtualTable {
  /** The names of the columns. A `#` after a name marks an integer column; the others have text. */
  readonly columns: readonly string[];
  /** The rows, or a function that computes them when the query runs. */
  readonly rows: VirtualRows | (() => VirtualRows | Promise<VirtualRows>);
}

/** Names of databases, tables and columns are case-insensitive, so the texts of virtual tables compare that way. */
const NAME: SqlType = { kind: 'text', collation: 'utf8mb4_general_ci', coercibility: Coercibility.IMPLICIT };

export function splitWords(text: string): readonly string[] {
  return text.trim().split(/\s+/);
}

export function planVirtualTable({ columns, rows }: VirtualTable): PlannedQuery {
  return { columns: columns.map(resultColumn), node: new ComputedRows(typeof rows === 'function' ? rows : () => rows) };
}

export function resultColumn(name: string): ResultColumn {
  return /^\w+#$/.test(name) ? { name: name.slice(0, -1), type: INTEGER } : { name, type: NAME };
}

class ComputedRows implements PlanNode {
  readonly inputs = [];
  readonly line = { step: 'known rows' };
  /** A correlated subquery reads the table many times. */
  private cached: readonly Row[] | undefined;

  constructor(private readonly compute: () => VirtualRows | Promise<VirtualRows>) {}

  async *rows(): AsyncGenerator<readonly Row[]> {
    this.cached ??= (await this.compute()).map((row) => row.map(valueOf));
    if (this.cached.length > 0) yield this.cached;
  }
}

function valueOf(value: VirtualValue): Value {
  return typeof value === 'number' ? BigInt(value) : value;
}
