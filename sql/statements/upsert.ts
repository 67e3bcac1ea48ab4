/** The assignments of `ON DUPLICATE KEY UPDATE`. */
import { unknownColumn } from '#kit/sql/errors';
import type { Table } from '#kit/sql/table';
import type { Row, Value } from '#kit/sql/value';
import { valueTypeOf } from '#sql/catalogue/column-type';
import { isSameName } from '#sql/catalogue/schema';
import type { Interruption } from '#sql/executor/interruption';
import { compile } from '#sql/expressions/compile';
import { type Expression, evaluateWithQueries } from '#sql/expressions/expression';
import { Scope, type SourceColumn } from '#sql/expressions/scope';
import type { InsertNode } from '#sql/parser/ast';
import type { PlannedQuery } from '#sql/planner/planner';
import { columnsOfTable } from '#sql/planner/query-source';

import type { RowValues } from './row-values';
import type { StatementContext } from './statement-context';

/**
 * The assignments see the old row, the new row through `VALUES(column)`, and the tables of the query. As in a join, a
 * name that several of these tables have is ambiguous.
 */
export class Upsert {
  /** The columns of the query's tables that the assignments read. The query must supply them. */
  readonly sourceColumns: readonly SourceColumn[];
  private readonly assignments: readonly { readonly id: number; readonly value: Expression | undefined }[];
  private readonly interruption: Interruption;
  private inserted: Row = [];

  /** @param from the tables of the query, if the assignments can see them */
  constructor(
    { planner, execution }: StatementContext,
    node: InsertNode,
    private readonly table: Table,
    private readonly values: RowValues,
    from: PlannedQuery['from'],
  ) {
    this.interruption = execution.interruption;
    const sources = from?.sources ?? [];
    // As in MariaDB, the target's columns hide those of a query with window functions, unless a name has its table.
    const isHidden = (name: string): boolean =>
      from?.hasWindows === true && table.columns.some((own) => isSameName(own.name, name));
    // In the row of the assignments, the columns of the query's tables follow those of the target.
    const width = table.columns.length;
    const scope = new Scope([
      { alias: table.name, table, columns: columnsOfTable(table, 0), bit: 1 },
      ...sources.map((source) => ({
        ...source,
        columns: source.columns.map((column) => ({
          ...column,
          slot: width + column.slot,
          isMerged: column.isMerged === true || isHidden(column.name),
        })),
      })),
    ]);
    const columnOf = (column: string, alias = table.name): number => {
      if (!isSameName(alias, table.name)) throw unknownColumn(`${alias}.${column}`);
      return values.columnNamed(column);
    };
    const context = {
      ...planner.context(scope),
      newValue: (name: string, alias?: string) => this.newValue(columnOf(name, alias)),
      defaultValue: (name: string) => values.defaultValue(scope.findOwn({ name })?.column.name ?? name),
    };
    this.assignments = node.onDuplicate.map(({ column, table: alias, value }) => {
      const isDefault = value.kind === 'default' && value.column === undefined;
      return { id: columnOf(column, alias), value: isDefault ? undefined : compile(value, context) };
    });
    this.sourceColumns = sources
      .flatMap((source) => source.columns.map((column) => ({ source, column })))
      .filter(({ column }) => scope.usedSlots.has(width + column.slot));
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
    const row: Value[] = rows.old.slice(0, table.columns.length);
    for (const [i, { column }] of this.sourceColumns.entries())
      row[table.columns.length + column.slot] = rows.source[i]!;
    for (const { id, value } of assignments)
      row[id] = values.stored(
        id,
        value && { value: await evaluateWithQueries(value, row, this.interruption), type: value.type },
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
