import { unsupported } from '#kit/sql/errors';
import { planGroups } from '#sql/executor/grouped-scan';
import { type LockedHandle, LockRows } from '#sql/executor/lock-rows';
import type { PlanNode } from '#sql/executor/plan-node';
import { Project } from '#sql/executor/project';
import { ProtectReads } from '#sql/executor/protect-reads';
import { Ranking } from '#sql/executor/ranking';
import { RowByRow } from '#sql/executor/row-by-row';
import { Distinct, Filter, Limit } from '#sql/executor/simple-steps';
import { Sort } from '#sql/executor/sort';
import { applyOperation } from '#sql/expressions/apply';
import type { SessionContext } from '#sql/expressions/compile-context';
import type { Expression } from '#sql/expressions/expression';
import { Scope, type SourceColumn } from '#sql/expressions/scope';
import type { SelectNode } from '#sql/parser/ast';

import { type BuiltSources, SourceBuilder } from './build-sources';
import { type CompiledSelect, SelectCompiler } from './compile-select';
import { findMinMaxOptimization } from './min-max';
import { checkFullGroupBy } from './full-group-by';
import { type PlannedSources, planSources } from './plan-joins';
import type { PlannedQuery, Planner } from './planner';

const NO_SOURCES: Omit<BuiltSources, 'scope'> = { tree: undefined as never, sources: [], width: 0, shown: [] };

/** Plans one `SELECT`. */
export function planSelect(
  planner: Planner,
  node: SelectNode,
  around: Scope | undefined,
): { readonly query: PlannedQuery; readonly scope: Scope } {
  const { schema, session } = planner.environment;
  const built: BuiltSources = node.from
    ? new SourceBuilder(planner, schema, around).build(node.from)
    : { ...NO_SOURCES, scope: new Scope([], around) };
  if (node.locks && built.sources.some(({ isView }) => isView === true))
    throw unsupported('FOR UPDATE on a view: select from its tables');
  if (node.locks) planner.noteLockingRead();
  const select = new SelectCompiler(planner, node, built).compile();
  const { outputs, isGrouped, limit, where } = select;
  if (isGrouped && String(session.variable('sql_mode', true)).includes('ONLY_FULL_GROUP_BY')) checkFullGroupBy(select);
  const plan = (conditions: readonly Expression[], extra: readonly SourceColumn[] = []): PlanNode => {
    const resultSlots = new Set([...select.resultSlots, ...extra.map(({ column }) => column.slot)]);
    const extraValues = extra.map((column) => built.scope.read(column));
    const operators = operatorsOf({ ...select, where: conditions, resultSlots }, extraValues, session);
    return node.locks ? new ProtectReads(operators) : operators;
  };
  // Without groups, each row of the result is one row of the sources, so a condition can be tested on either.
  const isOneToOne = !isGrouped && !node.isDistinct && limit === undefined && select.windows.length === 0;
  const canFilter = isOneToOne && !built.scope.usesAssignedVariables;
  let unfiltered: PlanNode | undefined;
  return {
    scope: built.scope,
    query: {
      // The single group of a query without `GROUP BY` can be empty. Then its columns are NULL.
      columns: outputs.map(({ column, expression }) =>
        isGrouped && select.groupBy.length === 0 && expression.slot !== undefined
          ? { ...column, isNotNull: false }
          : column,
      ),
      // Lazy, because a derived table may need only `filtered`. Otherwise each level would plan all inner ones again.
      get node() {
        return (unfiltered ??= plan(where));
      },
      ...(canFilter && {
        filtered: (conditionsOn) => plan([...where, ...conditionsOn(outputs.map(({ expression }) => expression))]),
      }),
      ...(!isGrouped && {
        from: {
          sources: built.scope.sources,
          hasWindows: select.windows.length > 0,
          withColumns: (columns) => plan(where, columns),
        },
      }),
    },
  };
}

/** @param extraValues follow the columns of the result. `DISTINCT` does not compare them */
function operatorsOf(select: CompiledSelect, extraValues: readonly Expression[], session: SessionContext): PlanNode {
  const { node, built, outputs, aggregates, having, windows, order, limit, isGrouped } = select;
  const shown = (expression: Expression): Expression => applyOperation({ kind: 'shown' }, [expression], session);
  const handles = node.locks ? handlesOf(built) : [];
  const { usesAssignedVariables } = built.scope;
  const sources = (usesAssignedVariables ? readRowByRow : readSources)(select, handles, session);
  // If rows are merged, all of them are locked before that. Otherwise, only the rows within the limit are locked.
  const locksFirst = isGrouped || node.isDistinct || windows.length > 0;
  let found = node.locks && locksFirst ? new LockRows(sources.node, handles) : sources.node;
  if (isGrouped) found = planGroups(found, { keys: select.groupBy.map(shown), aggregates }, built.width);
  if (having.length > 0) found = new Filter(found, having, { step: 'having' });
  for (const [i, window] of windows.entries()) found = new Ranking(found, window, built.width + aggregates.length + i);
  const expressions = outputs
    .map(({ expression }) => (node.isDistinct ? shown(expression) : expression))
    .concat(extraValues);
  if (usesAssignedVariables && canProjectLast(select)) {
    found = sortedAndLimited({ ...sources, node: found }, select);
    return new Project(new RowByRow(node.locks ? new LockRows(found, handles) : found), expressions);
  }
  // A key that is a column of the result is computed only once: `RAND()` would have another value the second time.
  const positions = new Map(order.length === 0 ? [] : outputs.map(({ expression }, i) => [expression, i]));
  const keys = order.map(({ expression, isDescending }) => {
    const slot = positions.get(expression) ?? expressions.push(expression) - 1;
    return { slot, type: expression.type, isDescending };
  });
  const carried = locksFirst ? [] : handles;
  found = new Project(found, [...expressions, ...carried.map(({ slot }) => valueAt(slot))]);
  if (node.isDistinct)
    found = new Distinct(
      found,
      outputs.map(({ expression }) => expression.type),
    );
  if (order.length > 0 && (!sources.isSorted || windows.length > 0))
    found = new Sort(found, keys, limit === undefined ? Infinity : limit.count + limit.offset);
  if (limit !== undefined) found = new Limit(found, limit.offset, limit.count);
  const projected = carried.map(({ table }, i) => ({ table, slot: expressions.length + i }));
  return projected.length > 0 ? new LockRows(found, projected) : found;
}

/**
 * As in MariaDB, `SELECT @rank := @rank + 1 … ORDER BY score LIMIT 10` assigns after the sort, and only for the rows of
 * the result. That is impossible if the sort or a step before it needs the assigned values.
 */
function canProjectLast({ node, isGrouped, windows, order, having }: CompiledSelect): boolean {
  const isPlain = !isGrouped && !node.isDistinct && windows.length === 0 && having.length === 0;
  return isPlain && !order.some(({ expression }) => mayUseVariables(expression));
}

function mayUseVariables({ needsSession, subqueries }: Expression): boolean {
  return needsSession === true || subqueries.length > 0;
}

/** Sorts and limits the rows of the sources, before the select list is computed. */
function sortedAndLimited({ node, isSorted }: PlannedSources, { built, order, limit }: CompiledSelect): PlanNode {
  let found = node;
  if (order.length > 0 && !isSorted) {
    const values = Array.from({ length: built.width }, (_, slot) => valueAt(slot));
    found = new Sort(
      new Project(found, [...values, ...order.map(({ expression }) => expression)]),
      order.map(({ expression: { type }, isDescending }, i) => ({ slot: built.width + i, type, isDescending })),
      limit === undefined ? Infinity : limit.count + limit.offset,
    );
  }
  return limit === undefined ? found : new Limit(found, limit.offset, limit.count);
}

/** Tests the conditions with assigned variables after all joins, so that they see the assignments of earlier rows. */
function readRowByRow(
  select: CompiledSelect,
  handles: readonly LockedHandle[],
  session: SessionContext,
): PlannedSources {
  const late = select.where.filter(mayUseVariables);
  if (late.length === 0) return readSources(select, handles, session);
  const where = select.where.filter((condition) => !mayUseVariables(condition));
  const resultSlots = new Set([...select.resultSlots, ...select.conditionSlots]);
  // The sources must not stop early, neither for a limit nor for the `MIN` or `MAX` of an index.
  const sources = readSources({ ...select, where, resultSlots, limit: undefined, aggregates: [] }, handles, session);
  return { ...sources, node: new Filter(new RowByRow(sources.node), late) };
}

function readSources(
  select: CompiledSelect,
  handles: readonly LockedHandle[],
  session: SessionContext,
): PlannedSources {
  const { node, built, where, order, limit } = select;
  const needsAllRows = select.isGrouped || select.windows.length > 0;
  const columns = order.flatMap(({ expression: { slot }, isDescending }) =>
    slot === undefined ? [] : { slot, isDescending },
  );
  const wanted = !needsAllRows && order.length > 0 && columns.length === order.length ? columns : undefined;
  const resultSlots = new Set([...select.resultSlots, ...handles.map(({ slot }) => slot)]);
  const minMax =
    select.groupBy.length === 0 && !node.locks ? findMinMaxOptimization(select.aggregates, resultSlots) : undefined;
  const sources = planSources(node.from && built.tree, [...where, ...(minMax?.conditions(session) ?? [])], {
    width: built.width,
    usedSlots: new Set([...select.conditionSlots, ...resultSlots]),
    resultSlots,
    isOrdered: order.length > 0 || minMax !== undefined,
    ...(wanted && { order: wanted }),
    ...(minMax && { order: [minMax.order], limit: 1 }),
    ...(limit && !node.isDistinct && !needsAllRows && { limit: limit.count + limit.offset }),
  });
  return minMax && sources.isSorted ? { ...sources, node: new Limit(sources.node, 0, 1) } : sources;
}

/** For each table whose rows `FOR UPDATE` locks, the position of a row's handle in the rows of the sources. */
function handlesOf({ sources }: BuiltSources): readonly LockedHandle[] {
  return sources.flatMap(({ table, offset }) =>
    table === undefined ? [] : [{ table, slot: offset + table.columns.length }],
  );
}

function valueAt(slot: number): Expression {
  return { type: { kind: 'binary' }, evaluate: (row) => row[slot]!, uses: 0, isConstant: false, subqueries: [] };
}
