/** What each kind of statement does. */
import { sqlError } from '#kit/sql/errors';
import type { Row } from '#kit/sql/value';
import { checkUnblocked } from '#sql/catalogue/name-changes';
import { isSameName } from '#sql/catalogue/schema';
import type { Execution, PlanNode } from '#sql/executor/plan-node';
import { Limit } from '#sql/executor/simple-steps';
import { explain } from '#sql/introspection/explain';
import { INFORMATION_SCHEMA } from '#sql/introspection/information-schema';
import { planVirtualTable } from '#sql/introspection/virtual-table';
import { planShow } from '#sql/introspection/show';
import type { QueryNode, WriteNode } from '#sql/parser/ast';
import { type StatementNode, isDefinition } from '#sql/parser/definition-nodes';
import type { SessionNode } from '#sql/parser/session-nodes';
import type { PlannedQuery, Planner, ResultColumn } from '#sql/planner/planner';
import { planRowsToChange } from '#sql/statements/found-rows';
import type { WriteResult } from '#sql/statements/statement-context';
import { toInteger } from '#sql/values/convert';
import { UNSIGNED } from '#sql/values/sql-type';

import { lockTables, runDefinition } from './schema-statements';
import type { SessionState } from './session-state';
import { setVariables } from './set-variables';
import type { QueryResult, StatementRun } from './statement-run';
import { NO_SELECT_LIMIT } from './system-variables';
import { withFinalTypes } from './user-variables';

const DONE: WriteResult = { affectedRows: 0 };

export function dispatch(
  state: SessionState,
  run: StatementRun,
  node: StatementNode,
): Promise<QueryResult | WriteResult> {
  switch (node.kind) {
    case 'select':
    case 'union':
      if (node.kind === 'select' && node.locks) state.transaction.checkWritable();
      return run.query((planner) =>
        planner.cachedPlan(node, () => planQuery(state, planner, withSelectLimit(state, node))),
      );
    case 'insert':
    case 'update':
    case 'delete':
      return run.write(node);
    case 'explain':
      return run.query((planner) => planExplain(planner, node.statement));
    case 'show':
      return show(state, run, node);
    default:
      if (isDefinition(node)) return runDefinition(state, run, node).then((affectedRows) => ({ affectedRows }));
      return control(state, run, node).then(() => DONE);
  }
}

/** The result columns of a statement; none if it returns no rows. */
export function columnsOf(state: SessionState, planner: Planner, node: StatementNode): readonly ResultColumn[] {
  if (node.kind === 'select' || node.kind === 'union') return planner.plan(node).columns;
  if (node.kind === 'show') return planShow(planner, node, state.serverInfo).columns;
  return node.kind === 'explain' ? planExplain(planner, node.statement).columns : [];
}

/** `SHOW` describes the newest schema, also in a transaction, and waits for no table lock. */
async function show(
  state: SessionState,
  run: StatementRun,
  node: SessionNode & { kind: 'show' },
): Promise<QueryResult> {
  const { shared, serverInfo } = state;
  await shared.node.refresh();
  const plan = (planner: Planner): PlannedQuery => {
    const { current } = shared.node;
    if (node.table !== undefined)
      checkUnblocked({ database: run.databaseOf(node.table), name: node.table.name }, current, current);
    return withFinalTypes(() => planShow(planner, node, serverInfo));
  };
  return run.whenUnlocked(() => run.queryWithoutTables(plan));
}

async function control(
  state: SessionState,
  run: StatementRun,
  node: Exclude<SessionNode, { kind: 'show' | 'explain' }>,
): Promise<unknown> {
  const { transaction, tableLocks } = state;
  switch (node.kind) {
    case 'begin':
      if (transaction.isOpen) await transaction.commit();
      await tableLocks.unlock();
      await transaction.begin(node.isReadOnly === undefined ? {} : { isReadOnly: node.isReadOnly });
      return node.fixesSnapshot && transaction.keepSnapshot();
    case 'commit':
    case 'rollback': {
      const { characteristics } = transaction;
      if (node.kind === 'commit') await transaction.commit();
      else transaction.rollback();
      return node.chains && transaction.begin(characteristics);
    }
    case 'savepoint':
      return transaction.setSavepoint(node.name);
    case 'rollbackTo':
      return transaction.rollbackTo(node.name);
    case 'release':
      return transaction.releaseSavepoint(node.name);
    case 'lockTables':
      return lockTables(state, run, node);
    case 'unlockTables':
      return tableLocks.isHolding && transaction.commit().finally(() => tableLocks.unlock());
    case 'use':
      await state.shared.node.confirmSchema();
      return useDatabase(state, node.database);
    case 'set':
      return setVariables(state, run, node);
    case 'do':
      return run.evaluate(node.expressions);
    case 'kill':
      return kill(state, run, node);
    case 'nothing':
      return undefined;
  }
}

export function useDatabase(state: SessionState, name: string): void {
  const { databases } = state.shared.node.current;
  const found = [...databases, INFORMATION_SCHEMA].find((database) => isSameName(database, name));
  if (found === undefined) throw sqlError('ER_BAD_DB_ERROR', `Unknown database '${name}'`);
  state.database = found;
  state.variables.forgetComputed();
}

async function kill(state: SessionState, run: StatementRun, node: SessionNode & { kind: 'kill' }): Promise<void> {
  const { value, type } = (await run.evaluate([node.id]))[0]!;
  const id = value === null ? 0n : toInteger(value, type);
  const session = state.shared.sessions.get(Number(id));
  if (session === undefined) throw sqlError('ER_NO_SUCH_THREAD', `Unknown thread id: ${id}`);
  session.kill(node.target);
  run.interruption.throwIfAborted();
}

/** Reads `node`, which completes the plan. */
function planQuery(state: SessionState, planner: Planner, query: QueryNode): PlannedQuery {
  const { columns, node } = planner.plan(query);
  return { columns, node: query.limit?.offset && !query.countsRows ? countingSkippedRows(state, node) : node };
}

/** `FOUND_ROWS()` includes the rows that the offset of `LIMIT` has skipped. */
function countingSkippedRows(state: SessionState, node: PlanNode): PlanNode {
  let step = node;
  while (!(step instanceof Limit)) step = step.inputs[0]!;
  const limit = step;
  async function* rows(execution: Execution): AsyncGenerator<readonly Row[]> {
    yield* node.rows(execution);
    state.countedRows = limit.rowsUsed;
  }
  return { line: node.line, inputs: node.inputs, rows };
}

/** `sql_select_limit` applies to a query without a `LIMIT` of its own. */
function withSelectLimit({ variables }: SessionState, query: QueryNode): QueryNode {
  const value = variables.value('sql_select_limit');
  if (value === NO_SELECT_LIMIT || query.limit !== undefined) return query;
  return { ...query, limit: { count: { kind: 'literal', value, type: UNSIGNED } } };
}

function planExplain(planner: Planner, node: QueryNode | WriteNode): PlannedQuery {
  if (node.kind === 'update' || node.kind === 'delete') return explain(planRowsToChange(planner, node).node);
  if (node.kind !== 'insert') return explain(planner.plan(node).node);
  return node.query === undefined
    ? planVirtualTable({ columns: ['step', 'table', 'access'], rows: [['insert', node.table.name, null]] })
    : explain(planner.plan(node.query).node);
}
