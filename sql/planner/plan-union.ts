import { SqlError } from '#kit/sql/errors';
import { Limit, Distinct, Union } from '#sql/executor/simple-steps';
import type { PlanNode } from '#sql/executor/plan-node';
import { Sort } from '#sql/executor/sort';
import type { OrderNode, UnionNode } from '#sql/parser/ast';
import { commonType } from '#sql/values/sql-type';

import type { PlannedQuery, Planner, ResultColumn } from './planner';

export function planUnion(planner: Planner, { left, right, isAll, order, limit }: UnionNode): PlannedQuery {
  const queries = [planner.plan(left), planner.plan(right)] as const;
  const [first, second] = queries;
  if (first.columns.length !== second.columns.length)
    throw new SqlError(1222, '21000', 'The used SELECT statements have a different number of columns');
  const columns = first.columns.map(({ name, type }, i) => ({
    name,
    type: commonType([type, second.columns[i]!.type]),
  }));
  const types = queries.map((query) => query.columns.map(({ type }) => type));
  let node: PlanNode = new Union(
    queries.map((query) => query.node),
    types,
    columns.map(({ type }) => type),
  );
  if (!isAll) node = new Distinct(node, columns.length);
  const limits = planner.limitOf(limit);
  if (order.length > 0)
    node = new Sort(
      node,
      order.map((each) => ({ ...columnOf(each, columns), isDescending: each.isDescending })),
      limits === undefined ? Infinity : limits.count + limits.offset,
    );
  if (limits !== undefined) node = new Limit(node, limits.offset, limits.count);
  return { columns, node };
}

/** Resolves a key of a union's `ORDER BY`, which must be the name or position of an output column. */
function columnOf(
  { expression }: OrderNode,
  columns: readonly ResultColumn[],
): { readonly slot: number; readonly type: ResultColumn['type'] } {
  const slot =
    expression.kind === 'literal' && typeof expression.value === 'bigint'
      ? Number(expression.value) - 1
      : expression.kind === 'column'
        ? columns.findIndex(({ name }) => name.toLowerCase() === expression.name.toLowerCase())
        : -1;
  const column = columns[slot];
  if (column === undefined)
    throw new SqlError(1054, '42S22', 'Unknown column in the ORDER BY of a UNION: name one of its columns');
  return { slot, type: column.type };
}
