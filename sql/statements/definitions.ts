import { SqlError, unsupported } from '#kit/sql/errors';
import type { IdAllocator } from '#sql/catalogue/id-allocator';
import { changeSchema } from '#sql/catalogue/change-schema';
import { type IndexJob, type Schema, type SchemaJob, indexOf, withTable } from '#kit/sql/schema';
import { findTable, isSameName, tableNamed, withoutTable } from '#sql/catalogue/schema';
import type { SchemaNode } from '#sql/catalogue/schema-node';
import type { SchemaUpkeep } from '#sql/catalogue/schema-upkeep';
import { type Table, findColumn, findIndex } from '#kit/sql/table';
import type { TableName } from '#sql/parser/ast';
import type { CreateTableNode, DefinitionNode, TableChange } from '#sql/parser/definition-nodes';

import { stateAfter } from '#labs/lab6b/index-states';
import { changeDefinition, withHiddenColumn, withoutColumn } from './alter-table';
import { defineTable, withIndex } from './define-table';

export interface DefinitionContext {
  readonly node: SchemaNode;
  readonly ids: IdAllocator;
  /** Resolves the database of a table name. An unqualified name is in the session's current database. */
  readonly databaseOf: (name: TableName) => string;
  readonly nowMs: number;
  /** Runs the jobs of multi-step schema changes. */
  readonly upkeep: SchemaUpkeep;
}

/** Runs a statement that changes the schema. */
export async function define(context: DefinitionContext, node: DefinitionNode): Promise<void> {
  switch (node.kind) {
    case 'createTable':
      return createTable(context, node);
    case 'alterTable':
      for (const change of node.changes) await alterTable(context, node.table, change);
      return;
    case 'dropTable':
      return dropTables(context, node.tables, node.ifExists);
    case 'truncate':
      return truncate(context, node.table);
    case 'createDatabase':
      return changeSchema(context.node, (schema) => {
        if (schema.databases.some((name) => isSameName(name, node.name))) {
          if (node.ifNotExists) return schema;
          throw new SqlError(1007, 'HY000', `Can't create database '${node.name}'; database exists`);
        }
        return { ...schema, databases: [...schema.databases, node.name] };
      });
    case 'dropDatabase':
      return dropDatabase(context, node.name, node.ifExists);
  }
}

function checkDatabase({ databases }: Schema, database: string): void {
  if (!databases.some((name) => isSameName(name, database)))
    throw new SqlError(1049, '42000', `Unknown database '${database}'`);
}

async function createTable({ node, ids, databaseOf }: DefinitionContext, created: CreateTableNode): Promise<void> {
  const database = databaseOf(created.table);
  let table: Table | undefined;
  await changeSchema(node, (schema) => {
    checkDatabase(schema, database);
    if (findTable(schema, database, created.table.name) !== undefined) {
      if (created.ifNotExists) return schema;
      throw new SqlError(1050, '42S01', `Table '${created.table.name}' already exists`);
    }
    const place = { id: schema.nextTableId, database, version: schema.version + 1 };
    const model = created.like && tableNamed(schema, databaseOf(created.like), created.like.name);
    table = model === undefined ? defineTable(created, place) : copyOf(model, { ...place, name: created.table.name });
    return { ...withTable(schema, table), nextTableId: schema.nextTableId + 1 };
  });
  if (table !== undefined && created.autoIncrement !== undefined) await ids.used(table, created.autoIncrement - 1n);
}

/** An empty table with the same columns and indexes. */
function copyOf(table: Table, place: Pick<Table, 'id' | 'database' | 'name' | 'version'>): Table {
  return { ...table, ...place, indexes: table.indexes.filter(({ state }) => state === 'public') };
}

async function dropTables(
  { node, databaseOf, upkeep }: DefinitionContext,
  names: readonly TableName[],
  ifExists: boolean,
): Promise<void> {
  const jobs = new Map<number, SchemaJob>();
  await changeSchema(node, (schema) => {
    jobs.clear();
    const found = names.flatMap((name) => findTable(schema, databaseOf(name), name.name) ?? []);
    const missing = names.filter((name) => findTable(schema, databaseOf(name), name.name) === undefined);
    if (missing.length > 0 && !ifExists)
      throw new SqlError(
        1051,
        '42S02',
        `Unknown table '${missing.map((name) => `${databaseOf(name)}.${name.name}`).join(',')}'`,
      );
    for (const { id } of found) jobs.set(id, { kind: 'deleteTable', owner: node.id, tableId: id });
    return found.length === 0
      ? schema
      : withJobs(
          found.reduce((left, { id }) => withoutTable(left, id), schema),
          [...jobs.values()],
        );
  });
  for (const job of jobs.values()) upkeep.runInBackground(job);
}

function withJobs(schema: Schema, jobs: readonly SchemaJob[]): Schema {
  return { ...schema, jobs: [...schema.jobs, ...jobs] };
}

/**
 * Replaces the table with an empty copy, and deletes the old rows in the background. So the statement is fast even for
 * a large table.
 */
async function truncate({ node, databaseOf, upkeep }: DefinitionContext, name: TableName): Promise<void> {
  let job: SchemaJob | undefined;
  await changeSchema(node, (schema) => {
    const old = tableNamed(schema, databaseOf(name), name.name);
    job = { kind: 'deleteTable', owner: node.id, tableId: old.id };
    const table = copyOf(old, {
      id: schema.nextTableId,
      database: old.database,
      name: old.name,
      version: schema.version + 1,
    });
    return { ...withJobs(withTable(withoutTable(schema, old.id), table), [job]), nextTableId: schema.nextTableId + 1 };
  });
  upkeep.runInBackground(job!);
}

async function dropDatabase(context: DefinitionContext, name: string, ifExists: boolean): Promise<void> {
  await context.node.refresh();
  const tables = context.node.current.tables.filter(({ database }) => isSameName(database, name));
  if (tables.length > 0) await dropTables(context, tables, true);
  await changeSchema(context.node, (schema) => {
    if (!schema.databases.some((other) => isSameName(other, name))) {
      if (ifExists) return schema;
      throw new SqlError(1008, 'HY000', `Can't drop database '${name}'; database doesn't exist`);
    }
    if (schema.tables.some(({ database }) => isSameName(database, name)))
      throw new SqlError(1010, 'HY000', 'Error dropping database: it has a new table');
    return { ...schema, databases: schema.databases.filter((other) => !isSameName(other, name)) };
  });
}

async function alterTable(context: DefinitionContext, name: TableName, change: TableChange): Promise<void> {
  const { node, ids, upkeep, databaseOf, nowMs } = context;
  const database = databaseOf(name);
  if (change.kind === 'nothing') return;
  if (change.kind === 'autoIncrement') {
    await node.refresh();
    return ids.used(tableNamed(node.current, database, name.name), change.next - 1n);
  }
  let job: SchemaJob | undefined;
  await changeSchema(node, (schema) => {
    job = undefined;
    const table = tableNamed(schema, database, name.name);
    if (change.kind === 'rename') return renamed(schema, table, databaseOf(change.to), change.to.name);
    const simple = changeDefinition(table, change);
    if (simple !== undefined) return withTable(schema, simple);
    const started = startChange(table, change, node.id, nowMs);
    job = started?.job;
    return started === undefined ? schema : withJobs(withTable(schema, started.table), [started.job]);
  });
  if (job !== undefined) await upkeep.run(job);
  if (job?.kind === 'addIndex') checkAdded(node, job);
  if (change.kind === 'addColumn')
    for (const index of change.indexes)
      await alterTable(context, name, { kind: 'addIndex', index, ifNotExists: false });
}

/**
 * Fails if the index is missing after its job. Another server may have run the job, so we do not know the exact reason.
 */
function checkAdded({ current }: SchemaNode, job: IndexJob): void {
  if (indexOf(current, job) === undefined)
    throw new SqlError(
      1105,
      'HY000',
      'The index was not added: rows have the same values, or another client has dropped it',
    );
}

function renamed(schema: Schema, table: Table, database: string, name: string): Schema {
  checkDatabase(schema, database);
  const other = findTable(schema, database, name);
  if (other !== undefined && other.id !== table.id) throw new SqlError(1050, '42S01', `Table '${name}' already exists`);
  return withTable(schema, { ...table, database, name });
}

/**
 * Starts a multi-step schema change: returns the table after the first step, and the job that does the rest.
 * @returns `undefined` if there is nothing to do
 */
function startChange(
  table: Table,
  change: TableChange,
  owner: string,
  nowMs: number,
): { readonly table: Table; readonly job: SchemaJob } | undefined {
  const base = { owner, tableId: table.id };
  switch (change.kind) {
    case 'addIndex': {
      if (change.ifNotExists && change.index.name !== undefined && findIndex(table, change.index.name) !== undefined)
        return undefined;
      return {
        table: withIndex(table, change.index, stateAfter('absent')!),
        job: { ...base, kind: 'addIndex', indexId: table.nextIndexId },
      };
    }
    case 'dropIndex': {
      const index = findIndex(table, change.name);
      if (index !== undefined && index.state === 'public')
        return { table, job: { ...base, kind: 'dropIndex', indexId: index.id } };
      if (change.ifExists) return undefined;
      throw new SqlError(1091, '42000', `Can't DROP '${change.name}'; check that column/key exists`);
    }
    case 'addColumn': {
      const after =
        change.place === undefined
          ? undefined
          : change.place.after === undefined
            ? -1
            : findColumn(table, change.place.after);
      if (change.place?.after !== undefined && after === undefined)
        throw new SqlError(1054, '42S22', `Unknown column '${change.place.after}' in '${table.name}'`);
      const column = table.columns.length;
      return {
        table: withHiddenColumn(table, change.column, nowMs),
        job: { ...base, kind: 'addColumn', column, ...(after !== undefined && { after }) },
      };
    }
    case 'dropColumn': {
      const column = findColumn(table, change.name);
      if (column === undefined && change.ifExists) return undefined;
      return { table: withoutColumn(table, change.name), job: { ...base, kind: 'dropColumn', column: column! } };
    }
    default:
      throw unsupported(`ALTER TABLE (${change.kind})`);
  }
}
