/** Builds the definitions of indexes and of the primary key. */
import { kindOf } from '#kit/sql/column-type';
import { sqlError, unsupported } from '#kit/sql/errors';
import { type Column, type Index, type Table, findIndex } from '#kit/sql/table';
import { INDEX_ID_MAX, isSameName } from '#sql/catalogue/schema';
import type { IndexNode } from '#sql/parser/definition-nodes';
import { collationOf } from '#sql/values/collations';

import { publicIdsOf } from './column-ids';

/** The maximum total size of an index's columns, in bytes, as in MySQL. */
const INDEX_BYTES_MAX = 3072;

/** @throws SqlError ER_KEY_COLUMN_DOES_NOT_EXITS for an unknown column, ER_DUP_FIELDNAME for a repeated one */
export function keyColumnIds({ columns }: Table, names: readonly string[]): number[] {
  const ids = publicIdsOf(columns);
  const seen = new Set<number>();
  return names.map((name) => {
    const id = ids.get(name.toLowerCase());
    if (id === undefined) throw sqlError('ER_KEY_COLUMN_DOES_NOT_EXITS', `Key column '${name}' doesn't exist in table`);
    if (seen.has(id)) throw sqlError('ER_DUP_FIELDNAME', `Duplicate column name '${name}'`);
    seen.add(id);
    return id;
  });
}

/** Returns the table with a primary key. Its columns become `NOT NULL`. */
export function withPrimaryKey(table: Table, node: IndexNode): Table {
  if (table.primaryKey.length > 0) throw sqlError('ER_MULTIPLE_PRI_KEY', 'Multiple primary key defined');
  const primaryKey = keyColumnIds(table, node.columns);
  if (prefixLengthsOf(table, primaryKey, node) !== undefined)
    throw unsupported('a prefix of a column in the primary key: use a UNIQUE index');
  checkKeySize(table, { columns: primaryKey });
  const { primaryKeyComment: _, ...rest } = table;
  return {
    ...rest,
    primaryKey,
    ...(node.comment && { primaryKeyComment: node.comment }),
    columns: table.columns.map((old, id) => (primaryKey.includes(id) ? notNull(old) : old)),
  };
}

function notNull({ default: value, ...column }: Column): Column {
  return { ...column, isNullable: false, ...(typeof value === 'string' && { default: value }) };
}

/**
 * Returns the table with one more index.
 * @throws SqlError ER_DUP_KEYNAME if the name of the index is taken
 */
export function withIndex(table: Table, node: IndexNode & Pick<Index, 'isImplicit'>, state: Index['state']): Table {
  const columns = keyColumnIds(table, node.columns);
  const prefixLengths = prefixLengthsOf(table, columns, node);
  const index: Index = {
    id: table.nextIndexId,
    name: node.name ?? freeName(table, table.columns[columns[0]!]!.name),
    columns,
    isUnique: node.kind === 'unique',
    state,
    ...(prefixLengths !== undefined && { prefixLengths }),
    ...(node.comment !== undefined && { comment: node.comment }),
    ...(node.isImplicit && { isImplicit: true }),
  };
  checkKeySize(table, index);
  if (isSameName(index.name, 'PRIMARY'))
    throw sqlError('ER_WRONG_NAME_FOR_INDEX', `Incorrect index name '${index.name}'`);
  if (findIndex(table, index.name)) throw sqlError('ER_DUP_KEYNAME', `Duplicate key name '${index.name}'`);
  if (index.id > INDEX_ID_MAX)
    throw unsupported(`adding more than ${INDEX_ID_MAX} indexes to a table: create a new one`);
  return { ...table, indexes: [...table.indexes, withEntryFormat(table, index)], nextIndexId: table.nextIndexId + 1 };
}

/** Decides `hasTwoEntries` for an index that has no entries yet. */
export function withEntryFormat({ columns }: Table, { hasTwoEntries: _, ...index }: Index): Index {
  const expands = index.columns.some(
    (id, i) => index.prefixLengths?.[i] && collationOf(columns[id]!.type).hasExpansions,
  );
  return index.isUnique && expands ? { ...index, hasTwoEntries: true } : index;
}

/** Chooses the name of an unnamed index: the name of its first column, with a number appended if that name is taken. */
function freeName(table: Table, column: string): string {
  const taken = new Set(['primary', ...table.indexes.map(({ name }) => name.toLowerCase())]);
  for (let number = 2, name = column; ; name = `${column}_${number++}`) if (!taken.has(name.toLowerCase())) return name;
}

/** The bytes of one character or byte of a column; `undefined` if the column cannot have a prefix. */
function unitBytes({ type }: Column): number | undefined {
  if (kindOf(type) === 'binary') return 1;
  const isText = kindOf(type) === 'text' && type.members === undefined;
  return isText ? collationOf(type).characterSet.bytesPerCharacterMax : undefined;
}

/** Gives a plain index of one column a prefix, if the column has become too long for it. */
export function withNeededPrefix(table: Table, index: Index): Index {
  if (index.isUnique || index.columns.length !== 1 || index.prefixLengths !== undefined) return index;
  const prefixLengths = prefixLengthsOf(table, index.columns, { kind: 'plain', columns: [] });
  return prefixLengths === undefined ? index : { ...index, prefixLengths };
}

function prefixLengthsOf(table: Table, ids: readonly number[], node: IndexNode): number[] | undefined {
  const lengths = ids.map((id, i) => {
    const column = table.columns[id]!;
    const unit = unitBytes(column);
    const whole = column.type.length ?? Infinity;
    const prefix = node.prefixLengths?.[i] ?? 0;
    if (prefix > 0 && (unit === undefined || prefix > whole))
      throw sqlError(
        'ER_WRONG_SUB_KEY',
        `Incorrect prefix key; column '${column.name}' isn't a string, or the prefix is longer than the column`,
      );
    if (unit === undefined) return 0;
    // As in MariaDB, a plain index of one column that is too long gets the longest possible prefix.
    const max = node.kind === 'plain' && ids.length === 1 ? Math.floor(INDEX_BYTES_MAX / unit) : Infinity;
    const length = Math.min(prefix || whole, max);
    return length === whole ? 0 : length;
  });
  return lengths.some((length) => length > 0) ? lengths : undefined;
}

/** @throws SqlError ER_TOO_LONG_KEY or ER_BLOB_KEY_WITHOUT_LENGTH if the values of a key can be too long */
export function checkKeySize(table: Table, { columns, prefixLengths }: Pick<Index, 'columns' | 'prefixLengths'>): void {
  let bytes = 0;
  for (const [i, id] of columns.entries()) {
    const column = table.columns[id]!;
    const unit = unitBytes(column);
    const length = prefixLengths?.[i] || column.type.length;
    if (unit !== undefined && length === undefined)
      throw sqlError(
        'ER_BLOB_KEY_WITHOUT_LENGTH',
        `BLOB/TEXT column '${column.name}' used in key specification without a key length: add one, or use VARCHAR`,
      );
    bytes += unit === undefined ? 8 : unit * length!;
  }
  if (bytes > INDEX_BYTES_MAX)
    throw sqlError('ER_TOO_LONG_KEY', `Specified key was too long; max key length is ${INDEX_BYTES_MAX} bytes`);
}

/** Whether the primary key or an index begins with these columns, and has their whole values. */
export function hasKeyOn({ primaryKey, indexes }: Table, ids: readonly number[]): boolean {
  const keys: readonly Pick<Index, 'columns' | 'prefixLengths'>[] = [{ columns: primaryKey }, ...indexes];
  return keys.some(({ columns, prefixLengths }) => ids.every((id, i) => columns[i] === id && !prefixLengths?.[i]));
}
