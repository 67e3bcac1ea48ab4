import { sqlError } from '#kit/sql/errors';
import type { View } from '#kit/sql/schema';
import type { Table } from '#kit/sql/table';
import { findView, isSameName, tableNamed } from '#sql/catalogue/schema';
import { Filter } from '#sql/executor/simple-steps';
import { Scope } from '#sql/expressions/scope';
import type { ExpressionNode } from '#sql/parser/ast';
import type { ShowNode } from '#sql/parser/parse-show';
import type { PlannedQuery, Planner } from '#sql/planner/planner';
import { columnsOfView } from '#sql/planner/views';
import { TEXT } from '#sql/values/sql-type';

import {
  INFORMATION_SCHEMA,
  columnsOfSystemView,
  informationTableNames,
  rowsOf,
  systemViews,
  tablesAndViews,
} from './information-schema';
import { type VirtualTable, planVirtualTable, splitWords } from './virtual-table';
import { printCreateDatabase, printCreateTable, printCreateView } from './print-definitions';
import { type Fields, columnsOfQuery, columnsOfTable, nextIdOf, statisticsOf, viewFields } from './schema-rows';
import type { ServerInfo } from './server-info';
import { characterSets, collations, engines, processes } from './server-rows';
import { sortedByName } from './table-keys';

/** Plans a `SHOW` or `DESCRIBE` statement. */
export function planShow(planner: Planner, node: ShowNode, serverInfo: ServerInfo): PlannedQuery {
  const found = planVirtualTable(SHOWN[node.what]({ planner, node, serverInfo }));
  const condition = node.like === undefined ? node.where : firstColumnLike(found, node.like);
  if (condition === undefined) return found;
  const scope = new Scope([
    { alias: 'show', bit: 1, columns: found.columns.map((column, slot) => ({ ...column, slot })) },
  ]);
  return { ...found, node: new Filter(found.node, planner.conditions(condition, scope, 'where clause')) };
}

function firstColumnLike({ columns }: PlannedQuery, pattern: string): ExpressionNode {
  const operand = { kind: 'column', name: columns[0]!.name } as const;
  return { kind: 'like', operand, pattern: { kind: 'literal', value: pattern, type: TEXT }, escape: '\\' };
}

interface Request {
  readonly planner: Planner;
  readonly node: ShowNode;
  readonly serverInfo: ServerInfo;
}

/**
 * A table whose columns are fields of `information_schema`.
 * @param layout the columns. `Name=TABLE_NAME` shows a field under another name; `Engine` alone shows `ENGINE`
 */
function selection(layout: string, rows: () => readonly Fields[] | Promise<readonly Fields[]>): VirtualTable {
  const pairs = splitWords(layout).map((pair) => pair.split('='));
  const fields = pairs.map((pair) => pair.at(-1)!.toUpperCase());
  return { columns: pairs.map(([name]) => name!), rows: async () => rowsOf(await rows(), fields) };
}

/** Without `FULL`, the process list shows only this many characters of a statement. */
const SHORT_SQL_LENGTH = 100;

const SHOWN: Readonly<Record<ShowNode['what'], (request: Request) => VirtualTable>> = {
  databases: ({ planner }) => ({
    columns: ['Database'],
    rows: [INFORMATION_SCHEMA, ...planner.environment.schema.databases].sort().map((name) => [name]),
  }),
  tables: showTables,
  tableStatus(request) {
    const all = contentsOf(request);
    const isSystem = databaseOf(request) === INFORMATION_SCHEMA;
    return selection(
      `Name=TABLE_NAME Engine Version# Row_format Rows#=TABLE_ROWS Avg_row_length# Data_length#
      Max_data_length# Index_length# Data_free# Auto_increment# Create_time Update_time Check_time
      Collation=TABLE_COLLATION Checksum# Create_options Comment=TABLE_COMMENT`,
      () => (isSystem ? systemViews() : tablesAndViews(all, request.serverInfo)),
    );
  },
  columns: showColumns,
  indexes(request) {
    const found = tableOrView(request);
    return selection(
      `Table=TABLE_NAME Non_unique# Key_name=INDEX_NAME Seq_in_index# Column_name Collation Cardinality# Sub_part#
      Packed Null=NULLABLE Index_type Comment Index_comment Visible=IS_VISIBLE`,
      () => ('query' in found ? [] : statisticsOf(found)),
    );
  },
  createTable(request) {
    const found = tableOrView(request);
    if ('query' in found) return showView(found);
    const rows = async (): Promise<string[][]> => [
      [found.name, printCreateTable(found, await nextIdOf(found, request.serverInfo))],
    ];
    return { columns: ['Table', 'Create Table'], rows };
  },
  createView(request) {
    const found = tableOrView(request);
    if ('query' in found) return showView(found);
    throw sqlError('ER_WRONG_OBJECT', `'${found.database}.${found.name}' is not of type 'VIEW'`);
  },
  createDatabase(request) {
    const name = databaseOf(request);
    const statement = printCreateDatabase(request.planner.environment.schema, name, request.node.ifNotExists === true);
    return { columns: ['Database', 'Create Database'], rows: [[name, statement]] };
  },
  variables: ({ node, serverInfo }) => ({
    columns: ['Variable_name', 'Value'],
    rows: serverInfo.variables(node.isGlobal === true),
  }),
  warnings: showWarnings,
  errors: showWarnings,
  engines: () => selection('Engine Support Comment Transactions XA Savepoints', engines),
  processes: ({ node, serverInfo }) =>
    selection('Id# User Host db Command Time# State Info', () =>
      processes(serverInfo, node.isFull ? Infinity : SHORT_SQL_LENGTH),
    ),
  collations: () =>
    selection(
      `Collation=COLLATION_NAME Charset=CHARACTER_SET_NAME Id# Default=IS_DEFAULT Compiled=IS_COMPILED Sortlen#
      Pad_attribute`,
      collations,
    ),
  characterSets: () => ({
    columns: ['Charset', 'Description', 'Default collation', 'Maxlen#'],
    rows: rowsOf(characterSets(), splitWords('CHARACTER_SET_NAME DESCRIPTION DEFAULT_COLLATE_NAME MAXLEN')),
  }),
  nothing: (request) => {
    if (request.node.database !== undefined) databaseOf(request);
    return { columns: request.node.columns!, rows: [] };
  },
};

/** @throws SqlError ER_BAD_DB_ERROR if the database does not exist */
function databaseOf({ planner, node }: Request): string {
  const { schema, session } = planner.environment;
  const name = node.database ?? session.database;
  const found = [...schema.databases, INFORMATION_SCHEMA].find((database) => isSameName(database, name));
  if (found === undefined) throw sqlError('ER_BAD_DB_ERROR', `Unknown database '${name}'`);
  return found;
}

function contentsOf(request: Request): readonly (Table | View)[] {
  const { tables, views = [] } = request.planner.environment.schema;
  const name = databaseOf(request);
  return sortedByName([...tables, ...views].filter(({ database }) => isSameName(database, name)));
}

/** @throws SqlError ER_NO_SUCH_TABLE if there is neither */
function tableOrView({ planner, node }: Request): Table | View {
  const { schema } = planner.environment;
  const [database, name] = [planner.databaseOf(node.table!), node.table!.name];
  return findView(schema, database, name) ?? tableNamed(schema, database, name);
}

function showTables(request: Request): VirtualTable {
  const { isFull } = request.node;
  const database = databaseOf(request);
  const rows =
    database === INFORMATION_SCHEMA
      ? informationTableNames().map((name) => [name, 'SYSTEM VIEW'])
      : contentsOf(request).map((one) => [one.name, 'query' in one ? 'VIEW' : 'BASE TABLE']);
  const first = `Tables_in_${database}`;
  return isFull
    ? { columns: [first, 'Table_type'], rows }
    : { columns: [first], rows: rows.map((row) => row.slice(0, 1)) };
}

function showColumns(request: Request): VirtualTable {
  const { isFull } = request.node;
  const columns = columnsOf(request);
  return selection(
    `Field=COLUMN_NAME Type=COLUMN_TYPE ${isFull ? 'Collation=COLLATION_NAME' : ''} Null=IS_NULLABLE Key=COLUMN_KEY
    Default=COLUMN_DEFAULT Extra ${isFull ? 'Privileges Comment=COLUMN_COMMENT' : ''}`,
    () => columns,
  );
}

function columnsOf(request: Request): readonly Fields[] {
  const { planner, node } = request;
  if (planner.virtualTable(node.table!) !== undefined) return columnsOfSystemView(node.table!.name.toUpperCase());
  const found = tableOrView(request);
  return 'query' in found ? columnsOfQuery(found, columnsOfView(planner, found)) : columnsOfTable(found);
}

function showView(view: View): VirtualTable {
  const settings = rowsOf([viewFields(view)], ['CHARACTER_SET_CLIENT', 'COLLATION_CONNECTION'])[0]!;
  return {
    columns: ['View', 'Create View', 'character_set_client', 'collation_connection'],
    rows: [[view.name, printCreateView(view), ...settings]],
  };
}

function showWarnings({ node, serverInfo }: Request): VirtualTable {
  const { offset = 0, count = Infinity } = node.limit ?? {};
  const all = serverInfo.warnings().filter(({ level }) => node.what === 'warnings' || level === 'Error');
  return {
    columns: ['Level', 'Code#', 'Message'],
    rows: all.slice(offset, offset + count).map(({ level, code, message }) => [level, code, message]),
  };
}
