/** Computes the rows that an `INSERT` gives, all before the first write, because they may read the table. */
import { type SqlError, sqlError } from '#kit/sql/errors';
import { collectRows } from '#sql/executor/plan-node';
import { compile } from '#sql/expressions/compile';
import { evaluateWithQueries } from '#sql/expressions/expression';
import { Scope, type SourceColumn } from '#sql/expressions/scope';
import type { InsertNode } from '#sql/parser/ast';
import type { PlannedQuery } from '#sql/planner/planner';

import type { ProvidedValue, RowValues } from './row-values';
import type { StatementContext } from './statement-context';

type ProvidedRows = readonly (readonly ProvidedValue[])[];

function wrongCount(rowNumber: number): SqlError {
  return sqlError('ER_WRONG_VALUE_COUNT_ON_ROW', `Column count doesn't match value count at row ${rowNumber}`);
}

/** @param width the number of the statement's columns */
export async function listedRows(
  { planner, protectReads, execution: { interruption } }: StatementContext,
  node: InsertNode,
  width: number,
  values: RowValues,
): Promise<ProvidedRows> {
  // An empty row, `VALUES ()`, gives every column its default.
  const expected = node.columns === undefined && node.rows![0]!.length === 0 ? 0 : width;
  const wrong = node.rows!.findIndex((row) => row.length !== expected);
  if (wrong >= 0) throw wrongCount(wrong + 1);
  const context = { ...planner.context(new Scope([])), defaultValue: (name: string) => values.defaultValue(name) };
  const rows: ProvidedValue[][] = [];
  for (const row of node.rows!) {
    if (interruption.isDue) await interruption.pause();
    const given: ProvidedValue[] = [];
    for (const value of row) {
      const expression = value.kind === 'default' && value.column === undefined ? undefined : compile(value, context);
      if (expression === undefined) {
        given.push(undefined);
      } else if (expression.isConstant) {
        given.push({ value: expression.evaluate([]), type: expression.type });
      } else {
        if (expression.subqueries.length > 0) protectReads();
        given.push({ value: await evaluateWithQueries(expression, [], interruption), type: expression.type });
      }
    }
    rows.push(given);
  }
  return rows;
}

/** @param sourceColumns the columns of the query's tables whose values follow those of the statement's columns */
export async function queriedRows(
  { protectReads }: StatementContext,
  query: PlannedQuery,
  width: number,
  sourceColumns: readonly SourceColumn[] = [],
): Promise<ProvidedRows> {
  if (query.columns.length !== width) throw wrongCount(1);
  const plan = sourceColumns.length === 0 ? query.node : query.from!.withColumns(sourceColumns);
  const columns = [...query.columns, ...sourceColumns.map(({ column }) => column)];
  const execution = protectReads();
  const rows: ProvidedValue[][] = [];
  for (const row of await collectRows(plan, execution)) {
    if (execution.interruption.isDue) await execution.interruption.pause();
    rows.push(columns.map(({ type }, i) => ({ value: row[i]!, type })));
  }
  return rows;
}
