import { SqlError } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';
import { isSameName } from '#sql/catalogue/schema';
import type { DefinitionNode } from '#sql/parser/definition-nodes';
import { checkName, storedCollation } from '#sql/table-definition/define-table';

import type { DefinitionContext } from './definition-context';
import { databaseNamed } from './names';
import { type Plan, excused } from './run-plan';
import { withoutTables } from './tables';

type Node<Kind> = Extract<DefinitionNode, { kind: Kind }>;

export function createDatabase({ settings }: DefinitionContext, schema: Schema, node: Node<'createDatabase'>): Plan {
  const { name, ifNotExists, collation = settings.serverCollation } = node;
  checkName(name, 'database');
  if ([...schema.databases, 'information_schema'].some((other) => isSameName(other, name)))
    return excused(new SqlError(1007, 'HY000', `Can't create database '${name}'; database exists`), ifNotExists);
  return {
    publish: () => withCollation({ ...schema, databases: [...schema.databases, name] }, name, collation),
    affectedRows: () => 1,
  };
}

export function alterDatabase({ databaseOf }: DefinitionContext, schema: Schema, node: Node<'alterDatabase'>): Plan {
  const name = databaseNamed(schema, node.name ?? databaseOf({ name: '' }));
  return { publish: () => withCollation(schema, name, node.collation), affectedRows: () => 1 };
}

export function dropDatabase(
  context: DefinitionContext,
  schema: Schema,
  { name, ifExists }: Node<'dropDatabase'>,
): Plan {
  if (!schema.databases.some((other) => isSameName(other, name)))
    return excused(new SqlError(1008, 'HY000', `Can't drop database '${name}'; database doesn't exist`), ifExists);
  const tables = schema.tables.filter(({ database }) => isSameName(database, name));
  const left: Schema = {
    ...withCollation(withoutTables(context, schema, tables), name, undefined),
    databases: schema.databases.filter((other) => !isSameName(other, name)),
    views: schema.views?.filter(({ database }) => !isSameName(database, name)),
  };
  return {
    publish: () => left,
    affectedRows: () => tables.length + (schema.views?.length ?? 0) - (left.views?.length ?? 0),
  };
}

function withCollation({ collations = {}, ...schema }: Schema, database: string, name: string | undefined): Schema {
  const entries = Object.entries(collations).filter(([other]) => !isSameName(other, database));
  const collation = name && storedCollation(name);
  if (collation !== undefined) entries.push([database.toLowerCase(), collation]);
  return entries.length === 0 ? schema : { ...schema, collations: Object.fromEntries(entries) };
}
