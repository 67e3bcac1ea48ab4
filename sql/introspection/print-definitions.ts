/** Prints definitions as statements that both TypeKV and MariaDB 10.11 accept: dumps consist of them. */
import { kindOf } from '#kit/sql/column-type';
import type { Schema, View } from '#kit/sql/schema';
import type { Column, ForeignKey, Table } from '#kit/sql/table';
import { printColumnType } from '#sql/catalogue/column-type';
import { collationOfDatabase, commentOfDatabase, isSameName } from '#sql/catalogue/schema';
import { encodeWithRawBytes } from '#sql/parser/raw-bytes';
import { collationOf } from '#sql/values/collations';

import { type Key, foreignKeysOf, keysOf } from './table-keys';
import { quotedName, quotedText } from './quote';

export function printCreateDatabase(schema: Schema, name: string, ifNotExists: boolean): string {
  const { characterSet, mariadbName } = collationOf({ collation: collationOfDatabase(schema, name) });
  const comment = commentOfDatabase(schema, name);
  const options =
    `/*!40100 DEFAULT CHARACTER SET ${characterSet.name} COLLATE ${mariadbName} */` +
    (comment && ` COMMENT ${quotedText(comment)}`);
  return `CREATE DATABASE ${ifNotExists ? '/*!32312 IF NOT EXISTS*/ ' : ''}${quotedName(name)} ${options}`;
}

/** TypeKV has no users. But `mariadb-dump` and other tools expect a definer, in exactly this form. */
export function printCreateView({ name, columns, query }: View): string {
  const start = 'CREATE ALGORITHM=UNDEFINED DEFINER=`root`@`localhost` SQL SECURITY DEFINER VIEW';
  return `${start} ${quotedName(name)} (${columns.map(quotedName).join(',')}) AS ${query}`;
}

/** @param nextId the next value of the `AUTO_INCREMENT` column, if there is one */
export function printCreateTable(table: Table, nextId: bigint | null): string {
  const checks = (table.checks ?? []).filter(({ column }) => column === undefined);
  const lines = [
    ...table.order.map((id) => printColumn(table, id)),
    ...keysOf(table).map((key) => printKey(table, key)),
    ...foreignKeysOf(table).map((key) => printForeignKey(table, key)),
    ...checks.map(({ name, condition }) => `CONSTRAINT ${quotedName(name)} CHECK (${condition})`),
  ];
  const { characterSet, mariadbName } = collationOf(table);
  const options = joined(
    nextId !== null && nextId > 1n && `AUTO_INCREMENT=${nextId}`,
    `DEFAULT CHARSET=${characterSet.name} COLLATE=${mariadbName}`,
    table.comment && `COMMENT=${quotedText(table.comment)}`,
  );
  return `CREATE TABLE ${quotedName(table.name)} (\n  ${lines.join(',\n  ')}\n) ${options}`;
}

function joined(...clauses: readonly (string | false | undefined)[]): string {
  return clauses.filter(Boolean).join(' ');
}

function printColumn(table: Table, id: number): string {
  const column = table.columns[id]!;
  const { name, type, isNullable, comment } = column;
  const collation = collationOf(type);
  const hasOwnCollation = kindOf(type) === 'text' && type.name !== 'json' && collation !== collationOf(table);
  const value = defaultLiteral(column);
  const checks = (table.checks ?? []).filter((check) => check.column === id);
  return joined(
    quotedName(name),
    printColumnType(type),
    hasOwnCollation && `CHARACTER SET ${collation.characterSet.name} COLLATE ${collation.mariadbName}`,
    // Some servers make a TIMESTAMP `NOT NULL` unless it says otherwise.
    isNullable ? type.name === 'timestamp' && 'NULL' : 'NOT NULL',
    value && `DEFAULT ${value}`,
    column.updatesToNow && `ON UPDATE ${currentTimestamp(column)}`,
    column.isAutoIncrement && 'AUTO_INCREMENT',
    comment && `COMMENT ${quotedText(comment)}`,
    ...checks.map(({ condition }) => `CHECK (${condition})`),
  );
}

export function currentTimestamp({ type }: Column, digits = type.scale): string {
  return `CURRENT_TIMESTAMP${digits ? `(${digits})` : ''}`;
}

function defaultLiteral(column: Column): string | undefined {
  const shown = shownDefault(column);
  if (shown === null) return column.isNullable && !column.isAutoIncrement ? 'NULL' : undefined;
  return isShownAsLiteral(column) ? shown : quotedText(shown);
}

function isShownAsLiteral({ type, defaultsToNow, default: text }: Column): boolean {
  return defaultsToNow === true || type.name === 'bit' || (kindOf(type) === 'binary' && /[^ -~]/.test(text ?? ''));
}

/** The default as `DESCRIBE` shows it: a text has no quotes. Bytes are in hex, unless they are printable ASCII. */
export function shownDefault(column: Column): string | null {
  const { type, defaultsToNow, default: text = null } = column;
  if (defaultsToNow) return currentTimestamp(column, column.defaultDigits);
  if (text === null || !isShownAsLiteral(column)) return text;
  if (type.name === 'bit') return `b'${BigInt(text).toString(2)}'`;
  const digits = Array.from(encodeWithRawBytes(text), (byte) => byte.toString(16).padStart(2, '0'));
  return `0x${digits.join('').toUpperCase()}`;
}

function printKey(table: Table, { name, isPrimary, isUnique, columns, prefixLengths = [], comment }: Key): string {
  const parts = columns.map(
    (id, i) => quotedName(table.columns[id]!.name) + (prefixLengths[i] ? `(${prefixLengths[i]})` : ''),
  );
  return joined(
    isPrimary ? 'PRIMARY KEY' : `${isUnique ? 'UNIQUE KEY' : 'KEY'} ${quotedName(name)}`,
    `(${parts.join(',')})`,
    comment && `COMMENT ${quotedText(comment)}`,
  );
}

function printForeignKey(table: Table, { name, columns, parent, onDelete, onUpdate }: ForeignKey): string {
  const list = (names: readonly string[]): string => `(${names.map(quotedName).join(', ')})`;
  const database = isSameName(parent.database, table.database) ? '' : `${quotedName(parent.database)}.`;
  return joined(
    `CONSTRAINT ${quotedName(name)} FOREIGN KEY ${list(columns.map((id) => table.columns[id]!.name))}`,
    `REFERENCES ${database}${quotedName(parent.name)} ${list(parent.columns)}`,
    onDelete !== 'restrict' && `ON DELETE ${onDelete.toUpperCase()}`,
    onUpdate !== 'restrict' && `ON UPDATE ${onUpdate.toUpperCase()}`,
  );
}
