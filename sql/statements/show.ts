import { SqlError } from '#kit/sql/errors';
import { printColumnType } from '#sql/catalogue/column-type';
import type { Schema } from '#kit/sql/schema';
import { isSameName, tableNamed } from '#sql/catalogue/schema';
import { Filter } from '#sql/executor/simple-steps';
import { likePattern } from '#sql/expressions/like-pattern';
import { Scope } from '#sql/expressions/scope';
import type { ShowNode } from '#sql/parser/definition-nodes';
import { COLLATION } from '#sql/parser/parse-type';
import type { PlannedQuery, Planner } from '#sql/planner/planner';
import {
  INFORMATION_SCHEMA,
  extraOf,
  indexRows,
  informationTableNames,
  keyOf,
  shownDefault,
  tablesIn,
} from './information-schema';
import { type KnownTable, planKnownTable, type Plain } from './known-table';
import { printCreateTable } from './show-create-table';
import type { PlanNode } from '#sql/executor/plan-node';

/**
 * Plans a `SHOW` or `DESCRIBE` statement.
 * @param variables returns the session's variables, as rows of name and value
 */
export function planShow(planner: Planner, node: ShowNode, variables: () => KnownTable['rows']): PlannedQuery {
  const { schema } = planner.environment;
  const { columns, rows } = tableOf(planner, schema, node, variables);
  const pattern = node.like === undefined ? undefined : likePattern(node.like.toLowerCase(), '\\');
  const found = planKnownTable({
    columns,
    rows: rows.filter(([first]) => pattern === undefined || pattern.test(String(first).toLowerCase())),
  });
  if (node.where === undefined) return found;
  const scope = new Scope([
    { alias: 'show', bit: 1, columns: found.columns.map((column, slot) => ({ ...column, slot })) },
  ]);
  return { ...found, node: new Filter(found.node, planner.conditions(node.where, scope, 'where clause')) };
}

function tableOf(planner: Planner, schema: Schema, node: ShowNode, variables: () => KnownTable['rows']): KnownTable {
  const database = planner.databaseOf({ name: '', ...(node.database !== undefined && { database: node.database }) });
  switch (node.what) {
    case 'databases':
      return { columns: ['Database'], rows: [INFORMATION_SCHEMA, ...schema.databases].map((name) => [name]) };
    case 'tables':
      return tables(schema, database, node.isFull);
    case 'tableStatus':
      return {
        columns: ['Name', 'Engine', 'Rows', 'Collation', 'Comment'],
        rows: tablesIn(schema, database).map(({ name, comment = '' }) => [name, 'TypeKV', null, COLLATION, comment]),
      };
    case 'createDatabase':
      return {
        columns: ['Database', 'Create Database'],
        rows: [[database, `CREATE DATABASE \`${database}\` /*!40100 DEFAULT CHARACTER SET utf8mb4 */`]],
      };
    case 'variables':
      return { columns: ['Variable_name', 'Value'], rows: variables() };
    case 'engines':
      return {
        columns: ['Engine', 'Support', 'Comment'],
        rows: [['TypeKV', 'DEFAULT', 'Replicated, with transactions']],
      };
    case 'processes': {
      const { connectionId, user } = planner.environment.session;
      return { columns: ['Id', 'User', 'db', 'Command'], rows: [[connectionId, user, database, 'Query']] };
    }
    case 'collations':
      return { columns: ['Collation', 'Charset', 'Id', 'Default'], rows: [[COLLATION, 'utf8mb4', 309, 'Yes']] };
    case 'nothing':
      return { columns: node.columns!, rows: [] };
    default:
      return describeTable(planner, schema, node);
  }
}

function tables(schema: Schema, database: string, isFull: boolean): KnownTable {
  const isInformation = isSameName(database, INFORMATION_SCHEMA);
  if (!isInformation && !schema.databases.some((name) => isSameName(name, database)))
    throw new SqlError(1049, '42000', `Unknown database '${database}'`);
  const names = isInformation ? informationTableNames() : tablesIn(schema, database).map(({ name }) => name);
  const type = isInformation ? 'SYSTEM VIEW' : 'BASE TABLE';
  return {
    columns: [`Tables_in_${database}`, ...(isFull ? ['Table_type'] : [])],
    rows: names.map((name) => [name, ...(isFull ? [type] : [])]),
  };
}

function describeTable(planner: Planner, schema: Schema, { what, table: name, isFull }: ShowNode): KnownTable {
  const table = tableNamed(schema, planner.databaseOf(name!), name!.name);
  if (what === 'createTable')
    return { columns: ['Table', 'Create Table'], rows: [[table.name, printCreateTable(table)]] };
  if (what === 'indexes')
    return {
      columns: ['Table', 'Non_unique', 'Key_name', 'Seq_in_index', 'Column_name', 'Collation', 'Null', 'Index_type'],
      rows: indexRows(table).map(({ name: index, isUnique, position, column }) => [
        table.name,
        isUnique ? 0 : 1,
        index,
        position,
        column.name,
        'A',
        column.isNullable ? 'YES' : '',
        'BTREE',
      ]),
    };
  const more = isFull ? ['Collation', 'Privileges', 'Comment'] : [];
  return {
    columns: ['Field', 'Type', 'Null', 'Key', 'Default', 'Extra', ...more],
    rows: table.order.map((id) => {
      const column = table.columns[id]!;
      const all = [
        column.name,
        printColumnType(column.type),
        column.isNullable ? 'YES' : 'NO',
        keyOf(table, id),
        shownDefault(column),
        extraOf(column),
      ];
      return [...all, ...(isFull ? [COLLATION, 'select,insert,update,references', column.comment ?? ''] : [])];
    }),
  };
}

/** Builds the result of `EXPLAIN`: one row per step of the plan. The inputs of a step are listed below it, indented. */
export function explain(node: PlanNode): PlannedQuery {
  return planKnownTable({ columns: ['step', 'table', 'access', 'runs at'], rows: rowsOf(node, 0) });
}

function rowsOf({ line, stages = [], inputs }: PlanNode, depth: number): readonly (readonly Plain[])[] {
  const own = [line, ...stages].map(({ step, table = null, access = null, isAtStores = false }, i) => [
    `${'  '.repeat(depth + i)}${step}`,
    table,
    access,
    isAtStores ? 'stores' : 'server',
  ]);
  return [...own, ...inputs.flatMap((input) => rowsOf(input, depth + own.length))];
}
