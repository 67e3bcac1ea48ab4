import { sqlError } from '#kit/sql/errors';
import type { PlanNode } from '#sql/executor/plan-node';
import { Project } from '#sql/executor/project';
import { Distinct, Limit, Union } from '#sql/executor/simple-steps';
import { Sort } from '#sql/executor/sort';
import { compile } from '#sql/expressions/compile';
import { Scope } from '#sql/expressions/scope';
import type { OrderNode, QueryNode, UnionNode } from '#sql/parser/ast';
import { Coercibility } from '#sql/values/sql-type';
import { commonType } from '#sql/values/common-type';

import type { PlannedQuery, Planner, ResultColumn } from './planner';
import { positionIn, withoutRepeats } from './select-list';

/** @param scope a scope without tables, through which the operands reach the enclosing query */
export function planUnion(planner: Planner, union: UnionNode, scope: Scope): PlannedQuery {
  const operands = operandsOf(union);
  const queries = operands.map(({ query }) => planner.plan(query, scope));
  const columns = commonColumns(queries);
  const types = columns.map(({ type }) => type);
  const planned = queries.map((query) => ({ node: query.node, types: query.columns.map(({ type }) => type) }));
  // A `UNION` without `ALL` removes the duplicates of all operands before it.
  const distinct = planned.splice(0, operands.findLastIndex(({ isDistinct }) => isDistinct) + 1);
  if (distinct.length > 0) planned.unshift({ node: new Distinct(new Union(distinct, types), types), types });
  let node = planned.length === 1 ? planned[0]!.node : new Union(planned, types);
  const limit = planner.limitOf(union.limit);
  if (union.order.length > 0)
    node = sorted(planner, { columns, node }, union.order, limit === undefined ? Infinity : limit.count + limit.offset);
  return { columns, node: limit === undefined ? node : new Limit(node, limit.offset, limit.count) };
}

/** Flattens a chain of unions. It can be very long, so this is a loop. */
function operandsOf(union: UnionNode): readonly { readonly query: QueryNode; readonly isDistinct: boolean }[] {
  const found = [];
  let query: QueryNode = union;
  do {
    found.push({ query: query.right, isDistinct: !query.isAll });
    query = query.left;
  } while (query.kind === 'union' && query.order.length === 0 && query.limit === undefined);
  return [{ query, isDistinct: false }, ...found.reverse()];
}

function commonColumns(queries: readonly PlannedQuery[]): readonly ResultColumn[] {
  const { columns } = queries[0]!;
  if (queries.some((query) => query.columns.length !== columns.length))
    throw sqlError(
      'ER_WRONG_NUMBER_OF_COLUMNS_IN_SELECT',
      'The used SELECT statements have a different number of columns',
    );
  return columns.map(({ name }, i) => {
    const all = queries.map((query) => query.columns[i]!);
    const type = commonType(all.map((column) => column.type));
    if (type.coercibility === Coercibility.NONE)
      throw sqlError('ER_CANT_AGGREGATE_NCOLLATIONS', "Illegal mix of collations for operation 'UNION'");
    return { name, type, isNotNull: all.every(({ isNotNull }) => isNotNull === true) };
  });
}

/** The `ORDER BY` of a union sees only the columns of the result. */
function sorted(planner: Planner, query: PlannedQuery, order: readonly OrderNode[], maxRows: number): PlanNode {
  const columns = query.columns.map((column, slot) => ({ ...column, slot }));
  const source = { alias: '', bit: 1, columns };
  const scope = new Scope([source]);
  const values = columns.map((column) => scope.read({ source, column }));
  const context = planner.context(scope, 'order clause');
  const keys = withoutRepeats(
    order.map(({ expression, isDescending }) => ({
      expression: positionIn(expression, values, 'order clause') ?? compile(expression, context),
      isDescending,
    })),
  );
  return new Sort(
    new Project(query.node, [...values, ...keys.map(({ expression }) => expression)]),
    keys.map(({ expression: { type }, isDescending }, i) => ({ slot: columns.length + i, type, isDescending })),
    maxRows,
  );
}
