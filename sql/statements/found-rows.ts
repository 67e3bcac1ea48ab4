import { toHex } from '#kit/bytes';
import { sqlError } from '#kit/sql/errors';
import { type PlanNode, collectRows } from '#sql/executor/plan-node';
import { Project } from '#sql/executor/project';
import { Limit } from '#sql/executor/simple-steps';
import { Sort } from '#sql/executor/sort';
import { compile } from '#sql/expressions/compile';
import type { Expression } from '#sql/expressions/expression';
import type { DeleteNode, UpdateNode } from '#sql/parser/ast';
import { type BuiltSources, SourceBuilder } from '#sql/planner/build-sources';
import { planSources } from '#sql/planner/plan-joins';
import type { Planner } from '#sql/planner/planner';
import type { QuerySource } from '#sql/planner/query-source';
import type { StoredRow } from '#kit/sql/row-change';
import type { Row } from '#kit/sql/value';

import type { StatementContext } from './statement-context';

/** The plan that finds the rows that an `UPDATE` or `DELETE` changes. */
export interface RowsToChange {
  readonly built: BuiltSources;
  readonly node: PlanNode;
  /** `Infinity` without `LIMIT`. */
  readonly limit: number;
}

type RowChoice = Pick<UpdateNode | DeleteNode, 'source' | 'where' | 'order' | 'limit'>;

export function planRowsToChange(planner: Planner, statement: RowChoice): RowsToChange {
  return planner.cachedPlan(statement, () => planRows(planner, statement));
}

function planRows(planner: Planner, { source, where, order, limit }: RowChoice): RowsToChange {
  const built = new SourceBuilder(planner, planner.environment.schema, undefined).build(source);
  const { scope, width } = built;
  const conditions = planner.conditions(where, scope, 'where clause');
  const keys = order.map(({ expression, isDescending }) => ({
    expression: compile(expression, planner.context(scope, 'order clause')),
    isDescending,
  }));
  // Writing a row needs all of its columns, so mark them all as used.
  for (let slot = 0; slot < width; slot++) scope.usedSlots.add(slot);
  let { node } = planSources(built.tree, conditions, { width, usedSlots: scope.usedSlots });
  const limits = planner.limitOf(limit);
  if (keys.length > 0) {
    const all = Array.from({ length: width }, (_, slot) => valueAt(slot));
    node = new Project(node, [...all, ...keys.map(({ expression }) => expression)]);
    const sorted = keys.map(({ expression, isDescending }, i) => ({
      slot: width + i,
      type: expression.type,
      isDescending,
    }));
    node = new Sort(node, sorted, limits === undefined ? Infinity : limits.count + limits.offset);
  }
  if (limits !== undefined) node = new Limit(node, limits.offset, limits.count);
  return { built, node, limit: limits?.count ?? Infinity };
}

function valueAt(slot: number): Expression {
  return { type: { kind: 'null' }, evaluate: (row) => row[slot]!, uses: 0, isConstant: false, subqueries: [] };
}

/**
 * Reads all rows before the first one is written. Otherwise the scan could find rows that the statement itself has
 * changed. A statement with a join or a subquery protects all that it reads, so call this after compiling its
 * assignments. Any other statement conflicts only on the rows that it matches, which it locks or writes.
 * @throws SqlError ER_UPDATE_WITHOUT_KEY_IN_SAFE_MODE if `sql_safe_updates` forbids the statement
 */
export function findRows(context: StatementContext, { built, node, limit }: RowsToChange): Promise<Row[]> {
  const { planner, settings } = context;
  if (settings.hasSafeUpdates && limit === Infinity && readsWholeTable(node))
    throw sqlError(
      'ER_UPDATE_WITHOUT_KEY_IN_SAFE_MODE',
      'You are using safe update mode and you tried to update a table without a WHERE that uses a KEY column',
    );
  const readsOtherRows = built.sources.length > 1 || planner.hasSubqueries;
  return collectRows(node, readsOtherRows ? context.protectReads() : context.execution);
}

function readsWholeTable({ line, stages = [], inputs }: PlanNode): boolean {
  const isScan = [line, ...stages].some(({ step }) => step === 'full scan' || step === 'index scan');
  return isScan || inputs.some(readsWholeTable);
}

/** Extracts one table's row from a joined row. `undefined` if an outer join found no match in that table. */
export function storedRowOf({ offset, table }: QuerySource, row: Row): StoredRow | undefined {
  const handle = row[offset + table!.columns.length];
  return handle instanceof Uint8Array ? { handle, row: row.slice(offset, offset + table!.columns.length) } : undefined;
}

/** Deduplicates rows by their handles, because a join can find the same row of a table several times. */
export class SeenRows {
  private readonly handles = new Set<string>();

  isNew({ handle }: StoredRow): boolean {
    const key = toHex(handle);
    if (this.handles.has(key)) return false;
    this.handles.add(key);
    return true;
  }
}
