import { SqlError } from '#kit/sql/errors';
import type { View } from '#kit/sql/schema';
import type { QueryNode } from '#sql/parser/ast';
import { parse } from '#sql/parser/parse';

import type { Planner, ResultColumn } from './planner';

/** A view as `CREATE VIEW` states it. */
export interface ViewDefinition extends Omit<View, 'columns'> {
  readonly columns?: readonly string[] | undefined;
}

/**
 * Checks the query of a new view against the planner's schema, and returns the view to store.
 * @throws SqlError if the query is invalid
 */
export function resolveView(planner: Planner, { database, name, columns, query }: ViewDefinition): View {
  const found = planner.plan(parse(query).node as QueryNode).columns;
  if (columns !== undefined && columns.length !== found.length)
    throw new SqlError(1353, 'HY000', "View's SELECT and view's field list have different column counts");
  return { database, name, query, columns: columns ?? found.map((column) => column.name) };
}

/** @throws SqlError 1356 if the view refers to a table or column that no longer exists */
export function columnsOfView(planner: Planner, view: View): readonly ResultColumn[] {
  const { columns } = planner.plan(parse(view.query).node as QueryNode);
  return columns.map((column, i) => ({ ...column, name: view.columns[i]! }));
}
