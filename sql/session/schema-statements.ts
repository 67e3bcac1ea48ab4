/** The statements that commit the open transaction and then write the schema: definitions, and `LOCK TABLES`. */
import { sqlError } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';
import { isSameName } from '#sql/catalogue/schema';
import { TrackedTransaction } from '#sql/catalogue/tracked-transaction';
import type { QueryNode, TableName } from '#sql/parser/ast';
import type { DefinitionNode } from '#sql/parser/definition-nodes';
import { parse } from '#sql/parser/parse';
import type { LockTablesNode } from '#sql/parser/session-nodes';
import { executeDefinition } from '#sql/definitions/define';
import type { DefinitionContext } from '#sql/definitions/definition-context';

import type { SessionState } from './session-state';
import type { StatementRun } from './statement-run';
import type { TableAccess } from './table-locks';

/** @returns the number of affected rows */
export async function runDefinition(state: SessionState, run: StatementRun, node: DefinitionNode): Promise<number> {
  const { transaction, tableLocks, shared } = state;
  state.warnings.clearEarlier();
  transaction.checkWritable();
  await transaction.commit();
  // The commit has ended a `READ WRITE` transaction in a read-only session.
  transaction.checkWritable();
  if (tableLocks.isHolding && ['renameTables', 'dropDatabase', 'createDatabase'].includes(node.kind))
    throw sqlError(
      'ER_LOCK_OR_ACTIVE_TRANSACTION',
      "Can't execute the given command because you have active locked tables",
    );
  await shared.node.confirmSchema();
  const checkLocks = (schema: Schema): void => {
    for (const table of changedBy(node, schema))
      tableLocks.check({ database: run.databaseOf(table), name: table.name, mode: 'write' }, { schema });
  };
  const context: DefinitionContext = {
    node: shared.node,
    ids: shared.ids,
    upkeep: shared.upkeep,
    databaseOf: (table: TableName) => run.databaseOf(table),
    nowMs: state.startedAtMs,
    interruption: run.interruption,
    commit: (change) => state.lockLease.commit(new TrackedTransaction(change, shared.node.current)),
    checkLocks,
    untilUnblocked: (block) => tableLocks.untilUnblocked(block),
    settings: state,
    planner: (schema: Schema) => run.planner(schema),
  };
  return run.whenUnlocked(() => executeDefinition(context, node));
}

/** The tables and views that a statement creates, changes or drops. */
function changedBy(node: DefinitionNode, schema: Schema): readonly TableName[] {
  switch (node.kind) {
    case 'createTable':
    case 'alterTable':
    case 'truncate':
      return [node.table];
    case 'dropTable':
      return node.tables;
    case 'renameTables':
      return node.renames.flatMap(({ from, to }) => [from, to]);
    case 'createView':
      return [node.view];
    case 'dropView':
      return node.views;
    case 'dropDatabase':
      return [...schema.tables, ...(schema.views ?? [])].filter(({ database }) => isSameName(database, node.name));
    case 'createDatabase':
    case 'alterDatabase':
      return [];
  }
}

/** Replaces the table locks of the session. The lock of a view includes the tables that the view reads. */
export async function lockTables(state: SessionState, run: StatementRun, { tables }: LockTablesNode): Promise<void> {
  const { transaction, tableLocks, shared } = state;
  state.warnings.clearEarlier();
  await transaction.commit();
  await tableLocks.unlock();
  if (tables.some(({ mode }) => mode === 'write')) transaction.checkWritable();
  await shared.node.confirmSchema();
  const accesses = await shared.node.withSchema(async (schema) =>
    tables.flatMap(({ table, mode }) => {
      const found: TableAccess[] = [];
      const planner = run.planner(schema, (database, name) => found.push({ database, name, mode }));
      planner.plan(selectFrom(run.databaseOf(table), table.name));
      if (found.length > 0) return found;
      throw sqlError('ER_DBACCESS_DENIED_ERROR', `The tables of ${run.databaseOf(table)} cannot be locked`);
    }),
  );
  await tableLocks.lock(accesses);
}

function selectFrom(...names: readonly string[]): QueryNode {
  const quoted = names.map((name) => `\`${name.replaceAll('`', '``')}\``);
  return parse(`SELECT 1 FROM ${quoted.join('.')}`).node as QueryNode;
}
