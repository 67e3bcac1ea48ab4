/** The assignments of `ON DUPLICATE KEY UPDATE`. */
import { unknownColumn } from '#kit/sql/errors';
import type { Table } from '#kit/sql/table';
import type { Row, Value } from '#kit/sql/value';
import { valueTypeOf } from '#sql/catalogue/column-type';
import { isSameName } from '#sql/catalogue/schema';
import { compile } from '#sql/expressions/compile';
import { type Expression, evaluateWithQueries } from '#sql/expressions/expression';
import { Scope, type ScopeSource } from '#sql/expressions/scope';
import type { ExpressionNode, InsertNode } from '#sql/parser/ast';
import type { ResultColumn } from '#sql/planner/planner';
import { columnsOfTable } from '#sql/planner/query-source';
import { publicIdsOf } from '#sql/table-definition/define-table';

import type { RowValues } from './row-values';
import type { StatementContext } from './statement-context';

type ColumnNode = Extract<ExpressionNode, { kind: 'column' }>;

/** A column of the query's tables that the assignments of an `INSERT … SELECT` read. */
export type SourceColumn = ColumnNode & Pick<ResultColumn, 'type'>;

/** The columns in the assignments that the target table does not have. The query must supply them. */
export function foreignColumnsOf({ onDuplicate }: InsertNode, table: Table): readonly ColumnNode[] {
  const found = new Map<string, ColumnNode>();
  const nodes: unknown[] = onDuplicate.map(({ value }) => value);
  for (const node of nodes) {
    if (typeof node !== 'object' || node === null) continue;
    const column = node as ColumnNode;
    if (['literal', 'select', 'union'].includes(column.kind)) continue;
    if (column.kind !== 'column') for (const part of Object.values(node)) nodes.push(part);
    else if (!isSameName(column.table ?? table.name, table.name) || !hasColumn(table, column.name))
      found.set(`${column.table}.${column.name}`.toLowerCase(), column);
  }
  // A name without a table also finds the column that is named with one.
  const named = new Set(
    [...found.values()].flatMap(({ table: alias, name }) => (alias === undefined ? [] : name.toLowerCase())),
  );
  return [...found.values()].filter((column) => column.table !== undefined || !named.has(column.name.toLowerCase()));
}

function hasColumn({ columns }: Table, name: string): boolean {
  return publicIdsOf(columns).has(name.toLowerCase());
}

/** The assignments see the old row, the new row through `VALUES(column)`, and the row of the query. */
export class Upsert {
  private readonly assignments: readonly { readonly id: number; readonly value: Expression | undefined }[];
  private inserted: Row = [];

  constructor(
    { planner }: StatementContext,
    node: InsertNode,
    private readonly table: Table,
    private readonly values: RowValues,
    sourceColumns: readonly SourceColumn[],
  ) {
    const own = { alias: table.name, columns: columnsOfTable(table, 0), bit: 1 };
    const sources = sourceColumns.map(({ table: alias = '', name, type }, i): ScopeSource => {
      // A column with the name of one of the target's is found only with its table.
      const isMerged = hasColumn(table, name);
      return { alias, columns: [{ name, type, slot: table.columns.length + i, isMerged }], bit: 1 };
    });
    const columnOf = (column: string, alias = table.name): number => {
      if (!isSameName(alias, table.name)) throw unknownColumn(`${alias}.${column}`);
      return values.columnNamed(column);
    };
    const context = {
      ...planner.context(new Scope([own, ...sources])),
      newValue: (name: string, alias?: string) => this.newValue(columnOf(name, alias)),
      defaultValue: (name: string) => values.defaultValue(name),
    };
    this.assignments = node.onDuplicate.map(({ column, table: alias, value }) => {
      const isDefault = value.kind === 'default' && value.column === undefined;
      return { id: columnOf(column, alias), value: isDefault ? undefined : compile(value, context) };
    });
  }

  private newValue(id: number): Expression {
    const type = valueTypeOf(this.table.columns[id]!.type);
    return { type, evaluate: () => this.inserted[id]!, uses: 1, isConstant: false, subqueries: [] };
  }

  /**
   * @param source the values of the source columns
   * @returns the old row after the assignments; `undefined` if it stays the same
   */
  async apply(rows: { old: Row; inserted: Row; source: Row }, rowNumber: number): Promise<Row | undefined> {
    const { table, values, assignments } = this;
    this.inserted = rows.inserted;
    const row: Value[] = [...rows.old.slice(0, table.columns.length), ...rows.source];
    for (const { id, value } of assignments)
      row[id] = values.stored(
        id,
        value && { value: await evaluateWithQueries(value, row), type: value.type },
        rowNumber,
      );
    row.length = table.columns.length;
    if (values.isSame(rows.old, row)) return undefined;
    values.touch(
      row,
      assignments.map(({ id }) => id),
    );
    return row;
  }
}
