import { bytesOf } from '#kit/bytes';
import { unknownTable } from '#kit/sql/errors';
import { catalogueKey } from '#kit/sql/keys';
import type { Schema, SchemaJob, View } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import { DEFAULT_COLLATION } from '#sql/values/collations';

import { type StoredSchema, fromStoredSchema, toStoredSchema } from './stored-schema';

export const SCHEMA_KEY = catalogueKey('schema');

export const DEFAULT_DATABASE = 'test';

/** An id has 16 bits. Those above this one are for second entries: see `Index.hasTwoEntries`. */
export const INDEX_ID_MAX = 0x7fff;

/** The schema of a cluster that has never stored one. */
export const FIRST_SCHEMA: Schema = {
  version: 1,
  databases: [DEFAULT_DATABASE],
  tables: [],
  nextTableId: 1,
  jobs: [],
  collations: { [DEFAULT_DATABASE]: DEFAULT_COLLATION.name },
};

export function encodeSchema(schema: Schema): Uint8Array {
  return bytesOf(JSON.stringify(toStoredSchema(schema)));
}

const decoder = new TextDecoder();

export function decodeSchema(bytes: Uint8Array | undefined): Schema {
  return bytes === undefined ? FIRST_SCHEMA : fromStoredSchema(JSON.parse(decoder.decode(bytes)) as StoredSchema);
}

/** Names of tables and databases are case-insensitive. */
export function isSameName(left: string, right: string): boolean {
  return left.toLowerCase() === right.toLowerCase();
}

export function findTable(schema: Schema, database: string, name: string): Table | undefined {
  return schema.tables.find((table) => isSameName(table.name, name) && isSameName(table.database, database));
}

export function findView({ views }: Schema, database: string, name: string): View | undefined {
  return views?.find((view) => isSameName(view.name, name) && isSameName(view.database, database));
}

/** The collation of a database's new tables; `undefined` for `utf8mb4_0900_bin`. */
export function collationOfDatabase({ collations = {} }: Schema, database: string): string | undefined {
  const name = database.toLowerCase();
  return Object.hasOwn(collations, name) ? collations[name] : undefined;
}

export function commentOfDatabase({ comments = {} }: Schema, database: string): string {
  const name = database.toLowerCase();
  return Object.hasOwn(comments, name) ? comments[name]! : '';
}

/** @throws SqlError ER_NO_SUCH_TABLE if the table does not exist */
export function tableNamed(schema: Schema, database: string, name: string): Table {
  const table = findTable(schema, database, name);
  if (table === undefined) throw unknownTable(database, name);
  return table;
}

export function withoutTable(schema: Schema, tableId: number): Schema {
  return { ...schema, tables: schema.tables.filter(({ id }) => id !== tableId) };
}

export function withJobs(schema: Schema, ...jobs: readonly SchemaJob[]): Schema {
  return { ...schema, jobs: [...schema.jobs, ...jobs] };
}

/** Compares two parts of a schema by value, ignoring the order of fields. */
export function isSameValue(left: unknown, right: unknown): boolean {
  return left === right || sortedJson(left) === sortedJson(right);
}

function sortedJson(part: unknown): string {
  return JSON.stringify(part, (_, value: unknown) => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([left], [right]) => (left < right ? -1 : 1)));
  });
}
