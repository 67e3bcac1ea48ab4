/**
 * The first servers would ignore foreign keys, collations and other later features, and so damage the data. They do
 * refuse tables with an unknown row format. So a stored schema with such features has a mark in its row format.
 */
import type { Schema } from '#kit/sql/schema';
import type { Column, Table } from '#kit/sql/table';
import { hasRawBytes } from '#sql/parser/raw-bytes';

/** The **feature level** of version 0.1.0. Its schemas have no mark. */
export const FIRST_LEVEL = 1;
/** Version 0.2.0 added everything that is not in the lists below. */
const LATER_LEVEL = 2;
/** Version 0.3.0 added the second entries of an index: see `Index.hasTwoEntries`. */
const TWO_ENTRIES_LEVEL = 3;
/** The highest level that this server can read. */
export const OWN_LEVEL = TWO_ENTRIES_LEVEL;

const MARK = /^features (\d+);/;

export interface ProbedSchema extends Schema {
  /** Since `version`, the schema is stored with this level, although it does not need it: see `EarlierServers`. */
  readonly probe?: { readonly level: number; readonly version: number; readonly endsAtMs: number };
}

/** The first servers check the row format only if there is a table. This one stands in if there is none. */
const PLACEHOLDER: Table = {
  id: 0,
  database: '',
  name: '',
  version: 0,
  columns: [],
  order: [],
  primaryKey: [],
  indexes: [],
  nextIndexId: 1,
};

/** What the first servers know, or may ignore. Never add to these lists. */
const SCHEMA_FIELDS = words('version databases tables nextTableId jobs rowFormat locks');
const JOB_KINDS = words('addIndex dropIndex addColumn dropColumn deleteTable');
const TABLE_FIELDS = words('id database name version columns order primaryKey indexes nextIndexId comment firstId');
const INDEX_FIELDS = words('id name columns isUnique state comment isImplicit');
const COLUMN_FIELDS = words(
  'name type isNullable default defaultsToNow updatesToNow isAutoIncrement comment original state',
);
const TYPE_FIELDS = words('name length precision scale isUnsigned');
const TYPE_NAMES = words(
  'tinyint smallint mediumint int bigint decimal float double char varchar tinytext text mediumtext longtext ' +
    'binary varbinary tinyblob blob mediumblob longblob date datetime timestamp time',
);

function words(text: string): ReadonlySet<string> {
  return new Set(text.split(' '));
}

/** Whether all other fields are missing or empty. */
function hasOnly(part: object, fields: ReadonlySet<string>): boolean {
  const isEmpty = (value: unknown): boolean =>
    value === undefined || value === false || (typeof value === 'object' && Object.keys(value ?? {}).length === 0);
  return Object.entries(part).every(([name, value]) => fields.has(name) || isEmpty(value));
}

function isFirstColumn(column: Column): boolean {
  const { type, state } = column;
  if ([column.default, column.original].some((text) => hasRawBytes(text ?? ''))) return false;
  return (
    state === 'dropped' || (hasOnly(column, COLUMN_FIELDS) && hasOnly(type, TYPE_FIELDS) && TYPE_NAMES.has(type.name))
  );
}

function isFirstTable(table: Table): boolean {
  const { columns, indexes } = table;
  return (
    hasOnly(table, TABLE_FIELDS) &&
    columns.every(isFirstColumn) &&
    indexes.every((index) => hasOnly(index, INDEX_FIELDS))
  );
}

/** The level that a server needs for the content of a schema. */
export function featureLevel({ probe: _, ...schema }: ProbedSchema): number {
  const { tables, jobs } = schema;
  if (hasOnly(schema, SCHEMA_FIELDS) && jobs.every(({ kind }) => JOB_KINDS.has(kind)) && tables.every(isFirstTable))
    return FIRST_LEVEL;
  return tables.some(({ indexes }) => indexes.some((index) => index.hasTwoEntries)) ? TWO_ENTRIES_LEVEL : LATER_LEVEL;
}

/** The schema as it is stored. */
export function withFeatureMark(schema: ProbedSchema): Schema {
  const { tables, probe, rowFormat = '' } = schema;
  const level = Math.max(featureLevel(schema), probe?.level ?? FIRST_LEVEL);
  if (level === FIRST_LEVEL) return schema;
  return { ...schema, tables: tables.length > 0 ? tables : [PLACEHOLDER], rowFormat: `features ${level};${rowFormat}` };
}

/** Whether a schema still has a mark after `withoutFeatureMark`, because a later version has stored it. */
export function hasUnknownMark({ rowFormat = '' }: Schema): boolean {
  return MARK.test(rowFormat);
}

/** The inverse of `withFeatureMark`. */
export function withoutFeatureMark(stored: Schema): Schema {
  const { rowFormat = '', tables, ...schema } = stored;
  const [mark, level] = MARK.exec(rowFormat) ?? [];
  if (mark === undefined || Number(level) > OWN_LEVEL) return stored;
  return {
    ...schema,
    tables: tables.filter(({ id }) => id !== PLACEHOLDER.id),
    ...(rowFormat !== mark && { rowFormat: rowFormat.slice(mark.length) }),
  };
}
