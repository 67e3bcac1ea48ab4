import { SqlError, unknownColumn, unsupported } from '#kit/sql/errors';
import { implicitDefault } from '#sql/catalogue/stored-value';
import { type Column, type Table, findColumn, findIndex } from '#kit/sql/table';
import type { ColumnNode, TableChange } from '#sql/parser/definition-nodes';
import { formatDateTime, fromMilliseconds } from '#sql/values/dates';

import { defaultOfNode, defineColumn, isWider } from './define-table';

/**
 * Applies a metadata-only change, which rewrites no row and no index entry.
 * @returns `undefined` if the change needs a schema job
 */
export function changeDefinition(table: Table, change: TableChange): Table | undefined {
  switch (change.kind) {
    case 'renameColumn':
      if (findColumn(table, change.to) !== undefined) throw duplicateColumn(change.to);
      return withColumn(table, change.from, (column) => ({ ...column, name: change.to }));
    case 'modifyColumn':
      return modifiedColumn(table, change.from, change.column);
    case 'setDefault':
      return withColumn(table, change.name, ({ default: _, defaultsToNow: __, ...column }) => ({
        ...column,
        ...defaultOfNode({ ...column, ...(change.value && { default: change.value }) }),
      }));
    case 'renameIndex': {
      if (findIndex(table, change.to) !== undefined)
        throw new SqlError(1061, '42000', `Duplicate key name '${change.to}'`);
      const index = findIndex(table, change.from);
      if (index === undefined)
        throw new SqlError(1176, '42000', `Key '${change.from}' doesn't exist in table '${table.name}'`);
      return {
        ...table,
        indexes: table.indexes.map((other) => (other === index ? { ...index, name: change.to } : other)),
      };
    }
    default:
      return undefined;
  }
}

function duplicateColumn(name: string): SqlError {
  return new SqlError(1060, '42S21', `Duplicate column name '${name}'`);
}

function withColumn(table: Table, name: string, edit: (column: Column) => Column): Table {
  const id = findColumn(table, name);
  if (id === undefined) throw unknownColumn(name, table.name);
  return { ...table, columns: table.columns.map((column, i) => (i === id ? edit(column) : column)) };
}

function modifiedColumn(table: Table, from: string, node: ColumnNode): Table {
  return withColumn(table, from, (old) => {
    const column = defineColumn(node);
    if (!isWider(old.type, column.type))
      throw unsupported(`a change of column ${old.name} to a type that does not have all of its values`);
    if (old.isNullable && !column.isNullable) throw unsupported(`a change of column ${old.name} to NOT NULL`);
    if (node.name.toLowerCase() !== from.toLowerCase() && findColumn(table, node.name) !== undefined)
      throw duplicateColumn(node.name);
    return { ...column, ...(old.original !== undefined && { original: old.original }) };
  });
}

/** Adds a column that is still hidden from statements. Existing rows get its default value when they are read. */
export function withHiddenColumn(table: Table, node: ColumnNode, nowMs: number): Table {
  if (findColumn(table, node.name) !== undefined) throw duplicateColumn(node.name);
  if (node.isAutoIncrement) throw unsupported('a new AUTO_INCREMENT column for an existing table');
  const column = defineColumn(node);
  const now = column.defaultsToNow ? formatDateTime(fromMilliseconds(nowMs), column.type.scale ?? 0) : undefined;
  const original = now ?? column.default ?? (column.isNullable ? null : implicitDefault(column.type));
  return { ...table, columns: [...table.columns, { ...column, original, state: 'hidden' }] };
}

/**
 * Hides a column, as the first step of dropping it.
 * @throws SqlError if the column does not exist, belongs to an index or the primary key, or is the last one
 */
export function withoutColumn(table: Table, name: string): Table {
  const id = findColumn(table, name);
  if (id === undefined) throw new SqlError(1091, '42000', `Can't DROP '${name}'; check that column/key exists`);
  const index = table.indexes.find(({ columns }) => columns.includes(id));
  if (index !== undefined) throw unsupported(`DROP of a column that index ${index.name} uses: drop the index first`);
  if (table.primaryKey.includes(id)) throw unsupported('DROP of a column of the primary key');
  if (table.order.length === 1)
    throw new SqlError(1090, '42000', "You can't delete all columns with ALTER TABLE; use DROP TABLE instead");
  const columns = table.columns.map((column, i) => (i === id ? { ...column, state: 'hidden' as const } : column));
  return { ...table, columns, order: table.order.filter((other) => other !== id) };
}
