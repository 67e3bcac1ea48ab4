import { printColumnType } from '#sql/catalogue/column-type';
import type { Column, Table } from '#kit/sql/table';
import { COLLATION } from '#sql/parser/parse-type';

const quoted = (name: string): string => `\`${name.replaceAll('`', '``')}\``;
const literal = (text: string): string => `'${text.replaceAll('\\', '\\\\').replaceAll("'", "''")}'`;

/** The `CREATE TABLE` statement for the table's definition. */
export function printCreateTable(table: Table): string {
  const columns = table.order.map((id) => printColumn(table.columns[id]!));
  const named = (ids: readonly number[]): string => `(${ids.map((id) => quoted(table.columns[id]!.name)).join(',')})`;
  const primary = table.primaryKey.length > 0 ? [`PRIMARY KEY ${named(table.primaryKey)}`] : [];
  const indexes = table.indexes
    .filter(({ state }) => state === 'public')
    .map(({ name, isUnique, columns: ids }) => `${isUnique ? 'UNIQUE KEY' : 'KEY'} ${quoted(name)} ${named(ids)}`);
  const lines = [...columns, ...primary, ...indexes].map((line) => `  ${line}`).join(',\n');
  const comment = table.comment === undefined ? '' : ` COMMENT=${literal(table.comment)}`;
  return `CREATE TABLE ${quoted(table.name)} (\n${lines}\n) DEFAULT CHARSET=utf8mb4 COLLATE=${COLLATION}${comment}`;
}

function printColumn(column: Column): string {
  const { name, type, isNullable, isAutoIncrement, comment, defaultsToNow, updatesToNow } = column;
  const now = `CURRENT_TIMESTAMP${type.scale ? `(${type.scale})` : ''}`;
  const text = column.default === undefined ? undefined : column.default === null ? 'NULL' : literal(column.default);
  const value = defaultsToNow ? now : text;
  return [
    quoted(name),
    printColumnType(type),
    ...(isNullable ? [] : ['NOT NULL']),
    ...(value === undefined ? [] : [`DEFAULT ${value}`]),
    ...(updatesToNow ? [`ON UPDATE ${now}`] : []),
    ...(isAutoIncrement ? ['AUTO_INCREMENT'] : []),
    ...(comment === undefined ? [] : [`COMMENT ${literal(comment)}`]),
  ].join(' ');
}
