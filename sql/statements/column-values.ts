import { type SqlError, sqlError } from '#kit/sql/errors';
import { valueTypeOf } from '#sql/catalogue/column-type';
import { decodeDefault } from '#sql/catalogue/stored-value';
import type { Column, Table } from '#kit/sql/table';
import { encodeUint64 } from '#kit/codec/uint64';
import { encodeKeyParts } from '#sql/rows/key-row';
import { formatDate, formatDateTime, fromMilliseconds } from '#sql/values/dates';
import type { Row, Value } from '#kit/sql/value';

/** @throws SqlError ER_NO_DEFAULT_FOR_FIELD if a column needs a value, and has no default */
export function defaultOf(column: Column, nowMs: number): Value {
  if (column.defaultsToNow) return defaultNowFor(column, nowMs);
  if (column.default !== undefined && column.default !== null) return decodeDefault(column.default, column);
  if (!hasDefault(column)) throw noDefault(column);
  // The default of an `ENUM NOT NULL` is its first member.
  return column.isNullable || column.default === null ? null : column.type.members![0]!;
}

export function hasDefault(column: Column): boolean {
  const { defaultsToNow = false, isNullable, type } = column;
  return defaultsToNow || column.default !== undefined || isNullable || type.name === 'enum';
}

export function noDefault({ name }: Column): SqlError {
  return sqlError('ER_NO_DEFAULT_FOR_FIELD', `Field '${name}' doesn't have a default value`);
}

export function cannotBeNull({ name }: Column): SqlError {
  return sqlError('ER_BAD_NULL_ERROR', `Column '${name}' cannot be null`);
}

/** The present time, in the type of the column. */
export function nowFor({ type }: Column, nowMs: number): string {
  const now = fromMilliseconds(nowMs);
  return type.name === 'date' ? formatDate(now) : formatDateTime(now, valueTypeOf(type).scale ?? 0);
}

/** The value of a column whose default is the present time. */
export function defaultNowFor(column: Column, nowMs: number): string {
  const unitMs = 10 ** Math.max(0, 3 - (column.defaultDigits ?? 3));
  return nowFor(column, nowMs - (nowMs % unitMs));
}

/**
 * The handle of a row: its encoded primary key.
 * @param rowId the generated id that is used instead if the table has no primary key
 */
export function handleFor(table: Table, row: Row, rowId = 0n): Uint8Array {
  return table.primaryKey.length > 0 ? encodeKeyParts(table, table.primaryKey, row) : encodeUint64(rowId);
}
