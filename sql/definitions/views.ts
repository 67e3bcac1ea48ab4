import { sqlError, unknownTable } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';
import { findTable, findView } from '#sql/catalogue/schema';
import type { CreateViewNode, DefinitionNode } from '#sql/parser/definition-nodes';
import { resolveView } from '#sql/planner/views';
import { checkName, meaningOfTexts } from '#sql/table-definition/define-table';

import type { DefinitionContext } from './definition-context';
import { Notes, alreadyExists, databaseNamed, isTaken, wrongKind } from './names';
import { type Plan, skipOrThrow } from './run-plan';

export function createView({ databaseOf, planner }: DefinitionContext, schema: Schema, node: CreateViewNode): Plan {
  const {
    mode,
    columns,
    text,
    collation,
    view: { name },
  } = node;
  const database = databaseNamed(schema, databaseOf(node.view));
  checkName(name, 'table');
  if ((mode === 'create' || mode === 'ifNotExists') && isTaken(schema, database, name))
    return skipOrThrow(alreadyExists(name), mode === 'ifNotExists');
  if (findTable(schema, database, name) !== undefined) throw wrongKind(database, name, 'VIEW');
  const old = findView(schema, database, name);
  if (mode === 'alter' && old === undefined) throw unknownTable(database, name);
  const meaning = meaningOfTexts(collation);
  const view = resolveView(planner(schema), { database, name, columns, query: text, ...meaning });
  return { publish: () => ({ ...schema, views: [...(schema.views ?? []).filter((other) => other !== old), view] }) };
}

export function dropViews(
  { databaseOf }: DefinitionContext,
  schema: Schema,
  { views: names, ifExists }: Extract<DefinitionNode, { kind: 'dropView' }>,
): Plan {
  const notes = new Notes();
  const dropped = names.map((name) => findView(schema, databaseOf(name), name.name));
  const missing = names.filter((_, i) => dropped[i] === undefined).map((name) => `${databaseOf(name)}.${name.name}`);
  if (missing.length > 0) notes.raise(sqlError('ER_UNKNOWN_VIEW', `Unknown VIEW: '${missing.join(',')}'`), ifExists);
  const views = schema.views?.filter((view) => !dropped.includes(view));
  return { publish: () => (missing.length === names.length ? schema : { ...schema, views }), notes: notes.errors };
}
