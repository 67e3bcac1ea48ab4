/** The statements that create, drop, empty and rename whole tables. */
import { sqlError } from '#kit/sql/errors';
import { type Schema, type TableJob, type View, withTable } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import { raiseCounter } from '#sql/catalogue/auto-id-allocator';
import {
  collationOfDatabase,
  findTable,
  findView,
  isSameName,
  tableNamed,
  withJobs,
  withoutTable,
} from '#sql/catalogue/schema';
import type { CreateTableNode, DefinitionNode } from '#sql/parser/definition-nodes';
import { checkForeignKeys, checkName, defineTable } from '#sql/table-definition/define-table';

import type { DefinitionContext } from './definition-context';
import { Notes, alreadyExists, baseTableNamed, databaseNamed, isTaken } from './names';
import {
  describeReference,
  relatedTableIds,
  resolvesDanglingForeignKeys,
  parentsOf,
  referencesTo,
  renamedTable,
  withRenamedReferences,
} from './related-tables';
import { type Plan, type Preparation, skipOrThrow, requireIdle } from './run-plan';

type Node<Kind> = Extract<DefinitionNode, { kind: Kind }>;

export function createTable(context: DefinitionContext, schema: Schema, node: CreateTableNode): Plan {
  const { name } = node.table;
  const isPresent = (newest: Schema): boolean => isTaken(newest, context.databaseOf(node.table), name);
  if (isPresent(schema)) return skipOrThrow(alreadyExists(name), node.ifNotExists);
  const created = withNewTable(context, schema, node);
  let table: Table | undefined;
  return {
    preparation: announcement(parentsOf(schema, created.tables.at(-1)!)),
    publish(newest) {
      table = undefined;
      if (isPresent(newest)) return skipOrThrow(alreadyExists(name), node.ifNotExists).publish(newest);
      const published = newest === schema ? created : withNewTable(context, newest, node);
      table = published.tables.at(-1);
      return published;
    },
    async write(transaction) {
      if (table !== undefined && node.autoIncrement !== undefined)
        await raiseCounter(transaction, table, node.autoIncrement);
    },
  };
}

/**
 * A node with the previous schema does not know a new child, and would delete its parent rows. So the writes of the
 * parents are blocked in the version before.
 */
function announcement(tables: readonly number[]): Preparation | undefined {
  return tables.length === 0 ? undefined : { tables, blocksWrites: true };
}

function withNewTable({ databaseOf, settings }: DefinitionContext, schema: Schema, node: CreateTableNode): Schema {
  const database = databaseNamed(schema, databaseOf(node.table));
  const place = { id: schema.nextTableId, database, version: schema.version + 1 };
  const {
    like,
    table: { name },
  } = node;
  checkName(name, 'table');
  const table =
    like === undefined
      ? defineTable(node, { ...place, collation: collationOfDatabase(schema, database) })
      : { ...modelOf(schema, baseTableNamed(schema, databaseOf(like), like.name)), ...place, name };
  const created = { ...withTable(schema, table), nextTableId: place.id + 1 };
  checkForeignKeys(created, table, { mayLackParents: !settings.checksForeignKeys });
  return created;
}

/** The definition that `CREATE TABLE … LIKE` copies. As in MySQL, it has no foreign keys. */
function modelOf(schema: Schema, { foreignKeys: _, firstId: __, ...table }: Table): Table {
  requireIdle(schema, [table.id]);
  return table;
}

export function dropTables(
  context: DefinitionContext,
  schema: Schema,
  { tables: names, ifExists }: Node<'dropTable'>,
): Plan {
  const notes = new Notes();
  const tables: Table[] = [];
  const missing: string[] = [];
  for (const name of names) {
    const database = context.databaseOf(name);
    const table = findTable(schema, database, name.name);
    if (table !== undefined && tables.includes(table))
      throw sqlError('ER_NONUNIQ_TABLE', `Not unique table/alias: '${name.name}'`);
    if (table !== undefined) tables.push(table);
    else if (findView(schema, database, name.name) === undefined) missing.push(`${database}.${name.name}`);
    else notes.raise(sqlError('ER_IT_IS_A_VIEW', `'${database}.${name.name}' is a view`), ifExists);
  }
  if (missing.length > 0) notes.raise(sqlError('ER_BAD_TABLE_ERROR', `Unknown table '${missing.join(',')}'`), ifExists);
  const left = withoutTables(context, schema, tables);
  return { publish: () => left, notes: notes.errors };
}

/**
 * Removes tables from the schema. Jobs delete their rows in the background.
 * @throws SqlError ER_ROW_IS_REFERENCED_2 if another table refers to one of them
 */
export function withoutTables({ node, settings }: DefinitionContext, schema: Schema, tables: readonly Table[]): Schema {
  requireIdle(
    schema,
    tables.map(({ id }) => id),
    ['undo'],
  );
  const left = tables.reduce((before, table) => withRowsDeleted(before, table, node.id), schema);
  const [reference] = settings.checksForeignKeys ? tables.flatMap((table) => referencesTo(left, table)) : [];
  if (reference === undefined) return left;
  throw sqlError(
    'ER_ROW_IS_REFERENCED_2',
    `Cannot delete or update a parent row: a foreign key constraint fails (${describeReference(reference)})`,
  );
}

export function withRowsDeleted(schema: Schema, { id }: Table, owner: string): Schema {
  const job: TableJob = { kind: 'deleteTable', owner, tableId: id };
  return withJobs(withoutTable(schema, id), job);
}

/**
 * Replaces the table with an empty one that has another id. So the statement is fast even for a large table. Its writes
 * are blocked first, so that no transaction commits rows into a table that others already see as empty.
 */
export function truncate(
  { node, databaseOf, settings }: DefinitionContext,
  schema: Schema,
  { table: name }: Node<'truncate'>,
): Plan {
  const old = tableNamed(schema, databaseOf(name), name.name);
  const [reference] = settings.checksForeignKeys ? referencesTo(schema, old) : [];
  if (reference !== undefined) {
    throw sqlError(
      'ER_TRUNCATE_ILLEGAL_FK',
      `Cannot truncate a table referenced in a foreign key constraint (${describeReference(reference)})`,
    );
  }
  const family = relatedTableIds(schema, old);
  requireIdle(schema, family);
  return {
    preparation: announcement(family),
    publish: (newest) => ({
      ...withTable(withRowsDeleted(newest, old, node.id), { ...old, id: newest.nextTableId, firstId: undefined }),
      nextTableId: newest.nextTableId + 1,
    }),
  };
}

export function renameTables(context: DefinitionContext, schema: Schema, node: Node<'renameTables'>): Plan {
  const renamed = withRenames(context, schema, node);
  const moved = renamed.tables.filter((table, i) => table !== schema.tables[i]);
  const isAnnounced = moved.some((table) => resolvesDanglingForeignKeys(schema, renamed, table.id));
  return {
    preparation: announcement(
      isAnnounced ? [...new Set(moved.flatMap((table) => relatedTableIds(renamed, table)))] : [],
    ),
    publish: (newest) => (newest === schema ? renamed : withRenames(context, newest, node)),
  };
}

function withRenames(context: DefinitionContext, schema: Schema, { renames }: Node<'renameTables'>): Schema {
  return renames.reduce((before, { from, to }) => {
    const database = context.databaseOf(from);
    const old = findView(before, database, from.name) ?? tableNamed(before, database, from.name);
    const place = { database: databaseNamed(before, context.databaseOf(to)), name: to.name };
    checkName(to.name, 'table');
    const onlyChangesCase =
      isSameName(old.database, place.database) && isSameName(old.name, to.name) && old.name !== to.name;
    if (isTaken(before, place.database, to.name) && !onlyChangesCase) throw alreadyExists(to.name);
    return 'query' in old ? withRenamedView(before, old, place) : withRenamedTable(before, old, place);
  }, schema);
}

function withRenamedView(schema: Schema, old: View, place: Pick<View, 'database' | 'name'>): Schema {
  if (!isSameName(old.database, place.database))
    throw sqlError(
      'ER_FORBID_SCHEMA_CHANGE',
      `Changing schema from '${old.database}' to '${place.database}' is not allowed`,
    );
  return { ...schema, views: schema.views!.map((view) => (view === old ? { ...view, ...place } : view)) };
}

function withRenamedTable(schema: Schema, old: Table, place: Pick<Table, 'database' | 'name'>): Schema {
  const table = renamedTable(old, place);
  requireIdle(schema, [...relatedTableIds(schema, old), ...relatedTableIds(schema, table)]);
  const renamed = withTable(withRenamedReferences(schema, old, table), table);
  checkForeignKeys(renamed, table, { mayLackParents: true });
  return renamed;
}
