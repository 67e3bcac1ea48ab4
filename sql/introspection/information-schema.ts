import { SqlError, sqlError } from '#kit/sql/errors';
import type { Schema, View } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import { collationOfDatabase, commentOfDatabase } from '#sql/catalogue/schema';
import type { PlannedQuery, Planner } from '#sql/planner/planner';
import { columnsOfView } from '#sql/planner/views';
import { collationOf } from '#sql/values/collations';

import { EMPTY_TABLES } from './empty-tables';
import { type VirtualRows, planVirtualTable, resultColumn, splitWords } from './virtual-table';
import * as schemaRows from './schema-rows';
import type { Fields } from './schema-rows';
import type { ServerInfo } from './server-info';
import * as serverRows from './server-rows';
import { sortedByName } from './table-keys';

export const INFORMATION_SCHEMA = 'information_schema';

interface Sources {
  readonly schema: Schema;
  readonly planner: Planner;
  readonly serverInfo: ServerInfo;
}

interface InformationTable {
  /** As in `VirtualTable`, separated by spaces. */
  readonly columns: string;
  readonly rows?: (sources: Sources) => readonly Fields[] | Promise<readonly Fields[]>;
}

function perTable(
  rowsOf: (table: Table, schema: Schema) => readonly Fields[],
): (sources: Sources) => readonly Fields[] {
  return ({ schema }) => sortedByName(schema.tables).flatMap((table) => rowsOf(table, schema));
}

const TABLES: Readonly<Record<string, InformationTable>> = {
  SCHEMATA: {
    columns: 'CATALOG_NAME SCHEMA_NAME DEFAULT_CHARACTER_SET_NAME DEFAULT_COLLATION_NAME SQL_PATH SCHEMA_COMMENT',
    rows: ({ schema }) => [...schema.databases, INFORMATION_SCHEMA].map((name) => databaseFields(schema, name)),
  },
  TABLES: {
    columns: `TABLE_CATALOG TABLE_SCHEMA TABLE_NAME TABLE_TYPE ENGINE VERSION# ROW_FORMAT TABLE_ROWS# AVG_ROW_LENGTH#
      DATA_LENGTH# MAX_DATA_LENGTH# INDEX_LENGTH# DATA_FREE# AUTO_INCREMENT# CREATE_TIME UPDATE_TIME CHECK_TIME
      TABLE_COLLATION CHECKSUM# CREATE_OPTIONS TABLE_COMMENT`,
    rows: async ({ schema, serverInfo }) => [
      ...(await tablesAndViews([...schema.tables, ...(schema.views ?? [])], serverInfo)),
      ...systemViews(),
    ],
  },
  COLUMNS: {
    columns: `TABLE_CATALOG TABLE_SCHEMA TABLE_NAME COLUMN_NAME ORDINAL_POSITION# COLUMN_DEFAULT IS_NULLABLE DATA_TYPE
      CHARACTER_MAXIMUM_LENGTH# CHARACTER_OCTET_LENGTH# NUMERIC_PRECISION# NUMERIC_SCALE# DATETIME_PRECISION#
      CHARACTER_SET_NAME COLLATION_NAME COLUMN_TYPE COLUMN_KEY EXTRA PRIVILEGES COLUMN_COMMENT GENERATION_EXPRESSION
      SRS_ID#`,
    rows: (sources) => [
      ...perTable(schemaRows.columnsOfTable)(sources),
      ...(sources.schema.views ?? []).flatMap((view) => columnsIfValid(sources.planner, view)),
      ...informationTableNames().flatMap(columnsOfSystemView),
    ],
  },
  STATISTICS: {
    columns: `TABLE_CATALOG TABLE_SCHEMA TABLE_NAME NON_UNIQUE# INDEX_SCHEMA INDEX_NAME SEQ_IN_INDEX# COLUMN_NAME
      COLLATION CARDINALITY# SUB_PART# PACKED NULLABLE INDEX_TYPE COMMENT INDEX_COMMENT IS_VISIBLE EXPRESSION`,
    rows: perTable(schemaRows.statisticsOf),
  },
  KEY_COLUMN_USAGE: {
    columns: `CONSTRAINT_CATALOG CONSTRAINT_SCHEMA CONSTRAINT_NAME TABLE_CATALOG TABLE_SCHEMA TABLE_NAME COLUMN_NAME
      ORDINAL_POSITION# POSITION_IN_UNIQUE_CONSTRAINT# REFERENCED_TABLE_SCHEMA REFERENCED_TABLE_NAME
      REFERENCED_COLUMN_NAME`,
    rows: perTable(schemaRows.keyColumnsOf),
  },
  TABLE_CONSTRAINTS: {
    columns: 'CONSTRAINT_CATALOG CONSTRAINT_SCHEMA CONSTRAINT_NAME TABLE_SCHEMA TABLE_NAME CONSTRAINT_TYPE ENFORCED',
    rows: perTable(schemaRows.constraintsOf),
  },
  REFERENTIAL_CONSTRAINTS: {
    columns: `CONSTRAINT_CATALOG CONSTRAINT_SCHEMA CONSTRAINT_NAME UNIQUE_CONSTRAINT_CATALOG UNIQUE_CONSTRAINT_SCHEMA
      UNIQUE_CONSTRAINT_NAME MATCH_OPTION UPDATE_RULE DELETE_RULE TABLE_NAME REFERENCED_TABLE_NAME`,
    rows: perTable(schemaRows.referencesOf),
  },
  CHECK_CONSTRAINTS: {
    columns: 'CONSTRAINT_CATALOG CONSTRAINT_SCHEMA TABLE_NAME CONSTRAINT_NAME LEVEL CHECK_CLAUSE',
    rows: perTable(schemaRows.checksOf),
  },
  VIEWS: {
    columns: `TABLE_CATALOG TABLE_SCHEMA TABLE_NAME VIEW_DEFINITION CHECK_OPTION IS_UPDATABLE DEFINER SECURITY_TYPE
      CHARACTER_SET_CLIENT COLLATION_CONNECTION`,
    rows: ({ schema }) => sortedByName(schema.views ?? []).map(schemaRows.viewFields),
  },
  CHARACTER_SETS: {
    columns: 'CHARACTER_SET_NAME DEFAULT_COLLATE_NAME DESCRIPTION MAXLEN#',
    rows: serverRows.characterSets,
  },
  COLLATIONS: {
    columns: 'COLLATION_NAME CHARACTER_SET_NAME ID# IS_DEFAULT IS_COMPILED SORTLEN# PAD_ATTRIBUTE',
    rows: serverRows.collations,
  },
  COLLATION_CHARACTER_SET_APPLICABILITY: { columns: 'COLLATION_NAME CHARACTER_SET_NAME', rows: serverRows.collations },
  ENGINES: { columns: 'ENGINE SUPPORT COMMENT TRANSACTIONS XA SAVEPOINTS', rows: serverRows.engines },
  PROCESSLIST: {
    columns: 'ID# USER HOST DB COMMAND TIME# STATE INFO',
    rows: ({ serverInfo }) => serverRows.processes(serverInfo),
  },
  ...Object.fromEntries(Object.entries(EMPTY_TABLES).map(([name, columns]) => [name, { columns }])),
};

/**
 * MariaDB names a result column as the statement spells it, and MySQL 8 returns `SELECT table_name` as `TABLE_NAME`.
 * TypeKV follows MariaDB, except in the statements with which Kysely and drizzle-kit depend on MySQL: a column of
 * these tables is in upper case if its name is in backquotes, or if the query joins two of them.
 */
const UPPER_CASE_RESULTS = ['SCHEMATA', 'TABLE_CONSTRAINTS', 'KEY_COLUMN_USAGE', 'CHECK_CONSTRAINTS'];

/** The tables that each statement has planned. Tools read a table once per user table, in one long `UNION`. */
const PLANNED = new WeakMap<Planner, Map<InformationTable, PlannedQuery>>();

/** @throws SqlError ER_UNKNOWN_TABLE if `information_schema` has no such table */
export function planInformationTable(planner: Planner, name: string, serverInfo: ServerInfo): PlannedQuery {
  const table = TABLES[name.toUpperCase()];
  if (table === undefined) throw sqlError('ER_UNKNOWN_TABLE', `Unknown table '${name}' in information_schema`);
  const planned = PLANNED.get(planner) ?? new Map<InformationTable, PlannedQuery>();
  PLANNED.set(planner, planned);
  if (!planned.has(table)) {
    const columns = splitWords(table.columns);
    const sources = { planner, serverInfo, schema: planner.environment.schema };
    const query = planVirtualTable({ columns, rows: async () => rowsOf((await table.rows?.(sources)) ?? [], columns) });
    planned.set(table, { ...query, keepsNames: UPPER_CASE_RESULTS.includes(name.toUpperCase()) });
  }
  return planned.get(table)!;
}

export function informationTableNames(): readonly string[] {
  return Object.keys(TABLES).sort();
}

/** The rows of `TABLES` for the tables of `information_schema` itself. */
export function systemViews(): readonly Fields[] {
  return informationTableNames().map((name) => schemaRows.systemViewFields({ database: INFORMATION_SCHEMA, name }));
}

/** @param name a table of `information_schema`, in upper case */
export function columnsOfSystemView(name: string): readonly Fields[] {
  const columns = splitWords(TABLES[name]!.columns).map(resultColumn);
  const all = schemaRows.columnsOfQuery({ database: INFORMATION_SCHEMA, name }, columns);
  return all.map((fields) => ({ ...fields, PRIVILEGES: 'select' }));
}

/** Picks the fields with these names. */
export function rowsOf(all: readonly Fields[], columns: readonly string[]): VirtualRows {
  const names = columns.map((name) => name.replace('#', ''));
  return all.map((fields) => names.map((name) => fields[name] ?? null));
}

export function tablesAndViews(all: readonly (Table | View)[], serverInfo: ServerInfo): Promise<readonly Fields[]> {
  return Promise.all(
    sortedByName(all).map(async (one) =>
      'query' in one ? schemaRows.viewFields(one) : schemaRows.tableFields(one, serverInfo),
    ),
  );
}

function databaseFields(schema: Schema, name: string): Fields {
  const collation = collationOf({ collation: collationOfDatabase(schema, name) });
  return {
    CATALOG_NAME: 'def',
    SCHEMA_NAME: name,
    DEFAULT_CHARACTER_SET_NAME: collation.characterSet.name,
    DEFAULT_COLLATION_NAME: collation.name,
    SCHEMA_COMMENT: commentOfDatabase(schema, name),
  };
}

/** A view whose table was dropped has no columns. It must not hide the columns of all other tables. */
function columnsIfValid(planner: Planner, view: View): readonly Fields[] {
  try {
    return schemaRows.columnsOfQuery(view, columnsOfView(planner, view));
  } catch (error) {
    if (error instanceof SqlError) return [];
    throw error;
  }
}
