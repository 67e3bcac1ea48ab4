import { sqlError } from '#kit/sql/errors';
import type { Schema } from '#kit/sql/schema';
import { isSameName } from '#sql/catalogue/schema';
import type { DefinitionNode } from '#sql/parser/definition-nodes';
import { checkName, storedCollation } from '#sql/table-definition/define-table';
import { CODE_POINT_COLLATION } from '#sql/values/collations';

import type { DefinitionContext } from './definition-context';
import { databaseNamed } from './names';
import { type Plan, skipOrThrow } from './run-plan';
import { withoutTables } from './tables';

type Node<Kind> = Extract<DefinitionNode, { kind: Kind }>;

export function createDatabase({ settings }: DefinitionContext, schema: Schema, node: Node<'createDatabase'>): Plan {
  const { name, ifNotExists, collation = settings.serverCollation, comment } = node;
  checkName(name, 'database');
  if ([...schema.databases, 'information_schema'].some((other) => isSameName(other, name)))
    return skipOrThrow(
      sqlError('ER_DB_CREATE_EXISTS', `Can't create database '${name}'; database exists`),
      ifNotExists,
    );
  return {
    publish: () => withOptions({ ...schema, databases: [...schema.databases, name] }, name, { collation, comment }),
    affectedRows: () => 1,
  };
}

export function alterDatabase({ databaseOf }: DefinitionContext, schema: Schema, node: Node<'alterDatabase'>): Plan {
  const name = databaseNamed(schema, node.name ?? databaseOf({ name: '' }));
  return { publish: () => withOptions(schema, name, node), affectedRows: () => 1 };
}

export function dropDatabase(
  context: DefinitionContext,
  schema: Schema,
  { name, ifExists }: Node<'dropDatabase'>,
): Plan {
  if (!schema.databases.some((other) => isSameName(other, name)))
    return skipOrThrow(
      sqlError('ER_DB_DROP_EXISTS', `Can't drop database '${name}'; database doesn't exist`),
      ifExists,
    );
  const tables = schema.tables.filter(({ database }) => isSameName(database, name));
  const left: Schema = {
    ...withOptions(withoutTables(context, schema, tables), name, { collation: CODE_POINT_COLLATION.name, comment: '' }),
    databases: schema.databases.filter((other) => !isSameName(other, name)),
    views: schema.views?.filter(({ database }) => !isSameName(database, name)),
  };
  return {
    publish: () => left,
    affectedRows: () => tables.length + (schema.views?.length ?? 0) - (left.views?.length ?? 0),
  };
}

/** Changes the given options of a database. */
function withOptions(
  schema: Schema,
  database: string,
  { collation, comment }: { readonly collation?: string | undefined; readonly comment?: string | undefined },
): Schema {
  const changed =
    collation === undefined ? schema : withEntry(schema, 'collations', database, storedCollation(collation));
  return comment === undefined ? changed : withEntry(changed, 'comments', database, comment);
}

/** An empty value is not stored, and neither is an empty field. */
function withEntry(schema: Schema, field: 'collations' | 'comments', database: string, value = ''): Schema {
  const { [field]: old = {}, ...rest } = schema;
  const entries = Object.entries(old).filter(([other]) => !isSameName(other, database));
  if (value !== '') entries.push([database.toLowerCase(), value]);
  return entries.length === 0 ? rest : { ...rest, [field]: Object.fromEntries(entries) };
}
