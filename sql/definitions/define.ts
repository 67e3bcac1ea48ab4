import { unsupported } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';
import type { AlterTableNode, DefinitionNode } from '#sql/parser/definition-nodes';

import { alterTable } from './alter-table';
import { alterDatabase, createDatabase, dropDatabase } from './databases';
import type { DefinitionContext } from './definition-context';
import { type Plan, runPlan } from './run-plan';
import { createTable, dropTables, renameTables, truncate } from './tables';
import { createView, dropViews } from './views';

/** Each key, constraint or change is compared with the whole table, without a pause. */
const CHANGES_MAX = 2_000;
const COLUMNS_MAX = 10_000;

/**
 * Runs a statement that changes the schema. It has all of its effects or none.
 * @returns the number of affected rows
 */
export function executeDefinition(context: DefinitionContext, node: DefinitionNode): Promise<number> {
  checkSize(node);
  if (node.kind === 'alterTable') return alterTable(context, node);
  return runPlan(context, (schema) => planOf(context, schema, node));
}

function checkSize(node: DefinitionNode): void {
  if (node.kind === 'createTable' && node.columns.length > COLUMNS_MAX)
    throw unsupported(`more than ${COLUMNS_MAX} columns in CREATE TABLE`);
  if (countChanges(node) > CHANGES_MAX)
    throw unsupported(`more than ${CHANGES_MAX} keys, constraints and changes in one statement`);
}

function countChanges(node: DefinitionNode): number {
  if (node.kind === 'alterTable')
    return node.changes.reduce(
      (count, change) => count + 1 + ('indexes' in change ? change.indexes.length + change.foreignKeys.length : 0),
      0,
    );
  if (node.kind !== 'createTable') return 0;
  const { columns, indexes, foreignKeys, checks } = node;
  return indexes.length + foreignKeys.length + checks.length + columns.filter(({ check }) => check).length;
}

function planOf(context: DefinitionContext, schema: Schema, node: Exclude<DefinitionNode, AlterTableNode>): Plan {
  switch (node.kind) {
    case 'createTable':
      return createTable(context, schema, node);
    case 'dropTable':
      return dropTables(context, schema, node);
    case 'renameTables':
      return renameTables(context, schema, node);
    case 'truncate':
      return truncate(context, schema, node);
    case 'createView':
      return createView(context, schema, node);
    case 'dropView':
      return dropViews(context, schema, node);
    case 'createDatabase':
      return createDatabase(context, schema, node);
    case 'alterDatabase':
      return alterDatabase(context, schema, node);
    case 'dropDatabase':
      return dropDatabase(context, schema, node);
  }
}
