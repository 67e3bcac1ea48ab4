import { SqlError, unsupported } from '#kit/sql/errors';
import { BYTES_MAX, INTEGER_BITS, valueTypeOf } from '#sql/catalogue/column-type';
import type { ColumnType } from '#kit/sql/column-type';
import { storedValueOf } from '#sql/catalogue/stored-value';
import type { Column, Index, Table } from '#kit/sql/table';
import type { ExpressionNode } from '#sql/parser/ast';
import type { ColumnNode, CreateTableNode, IndexNode } from '#sql/parser/definition-nodes';
import { toText } from '#sql/values/convert';

/** The maximum total size of an index's columns, in bytes, as in MySQL. */
const INDEX_BYTES_MAX = 3072;

const NOW = ['NOW', 'CURRENT_TIMESTAMP', 'LOCALTIMESTAMP', 'LOCALTIME'];

/**
 * Builds the definition of a new table.
 * @param place the table's id, database and version
 */
export function defineTable(node: CreateTableNode, place: Pick<Table, 'id' | 'database' | 'version'>): Table {
  const primary = node.indexes.filter(({ kind }) => kind === 'primary');
  if (primary.length > 1) throw new SqlError(1068, '42000', 'Multiple primary key defined');
  const primaryNames = new Set(primary[0]?.columns.map((name) => name.toLowerCase()));
  const columns = node.columns.map((column) =>
    defineColumn({ ...column, isNullable: column.isNullable && !primaryNames.has(column.name.toLowerCase()) }),
  );
  if (columns.length === 0) throw new SqlError(1113, '42000', 'A table must have at least 1 column');
  checkNames(columns);
  const empty: Table = {
    ...place,
    name: node.table.name,
    columns,
    order: columns.map((_, id) => id),
    primaryKey: primary[0] === undefined ? [] : columnIds({ columns }, primary[0].columns),
    indexes: [],
    nextIndexId: 1,
    ...(node.comment !== undefined && { comment: node.comment }),
  };
  const table = node.indexes
    .filter(({ kind }) => kind !== 'primary')
    .reduce((before, index) => withIndex(before, index, 'public'), empty);
  checkAutoIncrement(table);
  return table;
}

function checkNames(columns: readonly Column[]): void {
  const names = new Set<string>();
  for (const { name } of columns) {
    if (names.has(name.toLowerCase())) throw new SqlError(1060, '42S21', `Duplicate column name '${name}'`);
    names.add(name.toLowerCase());
  }
}

function checkAutoIncrement({ columns, primaryKey, indexes }: Table): void {
  const automatic = columns.flatMap(({ isAutoIncrement }, id) => (isAutoIncrement ? [id] : []));
  const isKey = automatic.every((id) => primaryKey[0] === id || indexes.some((index) => index.columns[0] === id));
  if (automatic.length > 1 || !isKey)
    throw new SqlError(
      1075,
      '42000',
      'Incorrect table definition; there can be only one auto column and it must be defined as a key',
    );
}

export function defineColumn(node: ColumnNode): Column {
  const { name, type, isNullable, updatesToNow, isAutoIncrement, comment } = node;
  if (isAutoIncrement && INTEGER_BITS[type.name] === undefined)
    throw new SqlError(1063, '42000', `Incorrect column specifier for column '${name}'`);
  return {
    name,
    type,
    isNullable,
    state: 'public',
    ...defaultOfNode(node),
    ...(updatesToNow && { updatesToNow }),
    ...(isAutoIncrement && { isAutoIncrement }),
    ...(comment !== undefined && { comment }),
  };
}

export function defaultOfNode(
  column: Pick<ColumnNode, 'name' | 'type' | 'isNullable' | 'default'>,
): Pick<Column, 'default' | 'defaultsToNow'> {
  const node = column.default;
  if (node === undefined) return {};
  if (node.kind === 'call' && NOW.includes(node.name)) return { defaultsToNow: true };
  const text = textOfDefault(node);
  if (text === null && !column.isNullable) throw invalidDefault(column.name);
  if (text === null) return { default: null };
  try {
    storedValueOf(text, column);
  } catch {
    throw invalidDefault(column.name);
  }
  return { default: text };
}

function invalidDefault(name: string): SqlError {
  return new SqlError(1067, '42000', `Invalid default value for '${name}'`);
}

function textOfDefault(node: ExpressionNode): string | null {
  if (node.kind === 'literal') return node.value === null ? null : toText(node.value, node.type);
  if (node.kind === 'unary' && node.operator === '-') return `-${textOfDefault(node.operand)}`;
  throw unsupported('expressions as default values, besides CURRENT_TIMESTAMP');
}

function columnIds({ columns }: Pick<Table, 'columns'>, names: readonly string[]): number[] {
  const ids = names.map((name) =>
    columns.findIndex((column) => column.state === 'public' && column.name.toLowerCase() === name.toLowerCase()),
  );
  const missing = ids.indexOf(-1);
  if (missing >= 0) throw new SqlError(1072, '42000', `Key column '${names[missing]}' doesn't exist in table`);
  let bytes = 0;
  for (const id of ids) bytes += keyBytes(columns[id]!);
  if (bytes > INDEX_BYTES_MAX)
    throw new SqlError(1071, '42000', `Specified key was too long; max key length is ${INDEX_BYTES_MAX} bytes`);
  return ids;
}

function keyBytes({ name, type }: Column): number {
  if (BYTES_MAX[type.name] !== undefined)
    throw new SqlError(
      1170,
      '42000',
      `BLOB/TEXT column '${name}' used in key specification without a key length: use VARCHAR`,
    );
  const { kind } = valueTypeOf(type);
  return kind === 'text' ? 4 * type.length! : kind === 'binary' ? type.length! : 8;
}

/**
 * Returns a copy of the table's definition with one more index.
 * @throws SqlError 1061 if the name of the index is taken
 */
export function withIndex(table: Table, { name, kind, columns }: IndexNode, state: Index['state']): Table {
  const ids = columnIds(table, columns);
  const index = {
    id: table.nextIndexId,
    name: name ?? freeName(table, columns[0]!),
    columns: ids,
    isUnique: kind === 'unique',
    state,
  };
  if (index.name.toUpperCase() === 'PRIMARY') throw new SqlError(1280, '42000', "Incorrect index name 'PRIMARY'");
  if (hasIndex(table, index.name)) throw new SqlError(1061, '42000', `Duplicate key name '${index.name}'`);
  return { ...table, indexes: [...table.indexes, index], nextIndexId: table.nextIndexId + 1 };
}

function hasIndex({ indexes }: Table, name: string): boolean {
  return indexes.some((index) => index.name.toLowerCase() === name.toLowerCase());
}

/** Chooses the name of an unnamed index: the name of its first column, with a number appended if that name is taken. */
function freeName(table: Table, column: string): string {
  for (let number = 2, name = column; ; name = `${column}_${number++}`) if (!hasIndex(table, name)) return name;
}

/** Whether stored values of the old type are also values of the new one, and sort in the same order. */
export function isWider(from: ColumnType, to: ColumnType): boolean {
  const bits = [INTEGER_BITS[from.name], INTEGER_BITS[to.name]] as const;
  if (bits[0] !== undefined && bits[1] !== undefined) return bits[1] >= bits[0] && from.isUnsigned === to.isUnsigned;
  const lengths = [from, to].map(({ name, length }) => length ?? BYTES_MAX[name] ?? 0) as [number, number];
  const isVariable = ({ name }: ColumnType): boolean => name === 'varchar' || name.endsWith('text');
  if (isVariable(from) && isVariable(to)) return lengths[1] >= lengths[0];
  return (
    from.name === to.name && from.precision === to.precision && from.scale === to.scale && lengths[1] === lengths[0]
  );
}
