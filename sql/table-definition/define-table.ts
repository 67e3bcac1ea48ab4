/** Builds the definition of a new table, and tests the rules that hold for every table. */
import { sqlError } from '#kit/sql/errors';
import type { Table } from '#kit/sql/table';
import type { CreateTableNode } from '#sql/parser/definition-nodes';

import { checkChecks, withCheck } from './define-check';
import { defineColumn, storedCollation } from './define-column';
import { checkChildColumns, withForeignKey } from './define-foreign-key';
import { checkKeySize, hasKeyOn, withIndex, withPrimaryKey } from './define-index';

export { publicIdsOf } from './column-ids';
export { checkColumns, withCheck, withColumnRenamedInChecks } from './define-check';
export { convertedColumn, defaultOfNode, defineColumn, storedCollation } from './define-column';
export { checkForeignKeys, withForeignKey } from './define-foreign-key';
export { hasKeyOn, withEntryFormat, withIndex, withNeededPrefix, withPrimaryKey } from './define-index';
export { meaningOfTexts } from './stored-expression';

/**
 * Builds the definition of a new table. `checkForeignKeys` tests it against the other tables.
 * @param place the table's id, database and version, and the collation of the database
 */
export function defineTable(
  node: CreateTableNode,
  place: Pick<Table, 'id' | 'database' | 'version'> & { readonly collation?: string | undefined },
): Table {
  checkName(node.table.name, 'table');
  if (node.columns.length === 0) throw sqlError('ER_TABLE_MUST_HAVE_COLUMNS', 'A table must have at least 1 column');
  const { collation: inherited, ...identity } = place;
  const collation = storedCollation(node.collation ?? inherited);
  let table: Table = {
    ...identity,
    name: node.table.name,
    columns: node.columns.map((column) => defineColumn(column, collation)),
    order: node.columns.map((_, id) => id),
    primaryKey: [],
    indexes: [],
    nextIndexId: 1,
    ...(collation !== undefined && { collation }),
    ...(node.comment !== undefined && { comment: node.comment }),
  };
  checkColumnNames(table);
  for (const index of node.indexes)
    table = index.kind === 'primary' ? withPrimaryKey(table, index) : withIndex(table, index, 'public');
  for (const key of node.foreignKeys) table = withForeignKey(table, key, 'public');
  for (const [id, { check }] of node.columns.entries()) if (check !== undefined) table = withCheck(table, check, id);
  for (const check of node.checks) table = withCheck(table, check);
  checkTable(table);
  return table;
}

const WRONG_NAME_ERRORS = {
  database: 'ER_WRONG_DB_NAME',
  table: 'ER_WRONG_TABLE_NAME',
  column: 'ER_WRONG_COLUMN_NAME',
} as const;

export function checkName(name: string, what: keyof typeof WRONG_NAME_ERRORS): void {
  if (name === '' || name.endsWith(' ')) throw sqlError(WRONG_NAME_ERRORS[what], `Incorrect ${what} name '${name}'`);
}

/** Tests the rules that connect the parts of a table. They must hold after all changes of a statement. */
export function checkTable(table: Table): void {
  checkColumnNames(table);
  for (const key of [{ columns: table.primaryKey }, ...table.indexes]) checkKeySize(table, key);
  checkAutoIncrement(table);
  checkChecks(table);
  checkChildColumns(table);
}

function checkColumnNames({ columns, order }: Table): void {
  const names = new Set<string>();
  for (const id of order) {
    const { name } = columns[id]!;
    checkName(name, 'column');
    if (names.has(name.toLowerCase())) throw sqlError('ER_DUP_FIELDNAME', `Duplicate column name '${name}'`);
    names.add(name.toLowerCase());
  }
}

function checkAutoIncrement(table: Table): void {
  const automatic = table.order.filter((id) => table.columns[id]!.isAutoIncrement);
  if (automatic.length > 1 || !hasKeyOn(table, automatic))
    throw sqlError(
      'ER_WRONG_AUTO_KEY',
      'Incorrect table definition; there can be only one auto column and it must be defined as a key',
    );
}
