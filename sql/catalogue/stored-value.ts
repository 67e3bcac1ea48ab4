import { SqlError } from '#kit/sql/errors';
import { toBinary, toDate, toDateTime, toDecimal, toDouble, toInteger, toText, toTime } from '#sql/values/convert';
import { parseDateTime, roundFraction, formatDateTime } from '#sql/values/dates';
import { power } from '#kit/sql/decimal';
import { type SqlType, TEXT, isTemporal } from '#sql/values/sql-type';
import type { Value } from '#kit/sql/value';
import type { ColumnType } from '#kit/sql/column-type';
import type { Column } from '#kit/sql/table';

import { BYTES_MAX, INTEGER_BITS, integerRange, valueTypeOf } from './column-type';

/** The column and row in which a value is stored, for error messages. */
export interface Place {
  readonly column: string;
  /** The number of the row in the statement, starting at 1. */
  readonly row: number;
}

/** Converts a text from a column definition, such as that of `DEFAULT '5'`, to the column's type. */
export function storedValueOf(text: string, { name, type }: Pick<Column, 'name' | 'type'>): Value {
  return toStored(text, TEXT, type, { column: name, row: 1 });
}

/**
 * Converts a value to the type of a column, as MySQL does in its strict mode: a value that does not fit is an error,
 * and is never cut off.
 * @throws SqlError 1264, 1265, 1292, 1366, 1406
 */
export function toStored(value: Value, from: SqlType, type: ColumnType, place: Place): Value {
  if (value === null) return null;
  const { kind } = valueTypeOf(type);
  switch (kind) {
    case 'integer':
      return toStoredInteger(value, from, type, place);
    case 'decimal':
      return toStoredDecimal(value, from, type, place);
    case 'double':
      return toStoredDouble(value, from, type, place);
    case 'text':
    case 'binary':
      return toStoredText(value, from, type, place);
    default:
      return toStoredDate(value, type, place);
  }
}

function at({ column, row }: Place): string {
  return `for column '${column}' at row ${row}`;
}

/** Rejects a text that is not entirely a number, such as `12 apples`. */
function checkNumber(value: Exclude<Value, null>, from: SqlType, type: ColumnType, place: Place): void {
  if (from.kind !== 'text' && from.kind !== 'binary') return;
  const text = toText(value).trim();
  if (/^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text)) return;
  const name = INTEGER_BITS[type.name] === undefined ? type.name : 'integer';
  if (/^[+-]?\.?\d/.test(text)) throw new SqlError(1265, '01000', `Data truncated ${at(place)}`);
  throw new SqlError(1366, 'HY000', `Incorrect ${name} value: '${toText(value)}' ${at(place)}`);
}

function tooLarge(place: Place): SqlError {
  return new SqlError(1264, '22003', `Out of range value ${at(place)}`);
}

function toStoredInteger(value: Exclude<Value, null>, from: SqlType, type: ColumnType, place: Place): bigint {
  checkNumber(value, from, type, place);
  const [min, max] = integerRange(type);
  if (typeof value === 'number' && !Number.isFinite(value)) throw tooLarge(place);
  const found = toInteger(value, from);
  if (found < min || found > max) throw tooLarge(place);
  return found;
}

function toStoredDecimal(value: Exclude<Value, null>, from: SqlType, type: ColumnType, place: Place): Value {
  checkNumber(value, from, type, place);
  const found = toDecimal(value, from).round(type.scale ?? 0);
  const limit = power(type.precision!);
  if (found.unscaled >= limit || found.unscaled <= -limit || (type.isUnsigned && found.unscaled < 0n))
    throw tooLarge(place);
  return found;
}

function toStoredDouble(value: Exclude<Value, null>, from: SqlType, type: ColumnType, place: Place): number {
  checkNumber(value, from, type, place);
  const exact = toDouble(value, from);
  const found = type.name === 'float' ? Math.fround(exact) : exact;
  if (!Number.isFinite(found) || (type.isUnsigned && found < 0)) throw tooLarge(place);
  return found;
}

function toStoredText(value: Exclude<Value, null>, from: SqlType, type: ColumnType, place: Place): Value {
  const isText = valueTypeOf(type).kind === 'text';
  const found = isText ? toText(value, from) : toBinary(value, from);
  const max = type.length ?? BYTES_MAX[type.name]!;
  if (typeof found !== 'string') {
    if (found.length > max) throw tooLong(place);
    return type.name === 'binary' ? Uint8Array.from({ length: max }, (_, i) => found[i] ?? 0) : found;
  }
  // As in MySQL, CHAR drops trailing spaces.
  const text = type.name === 'char' ? found.replace(/ +$/, '') : found;
  if (text.length <= max && type.length !== undefined) return text;
  const length = type.length === undefined ? toBinary(text).length : [...text].length;
  if (length <= max) return text;
  // A text that is too long is truncated only if the excess is trailing spaces.
  if (type.length !== undefined && /^ +$/.test([...text].slice(max).join(''))) return [...text].slice(0, max).join('');
  throw tooLong(place);
}

function tooLong(place: Place): SqlError {
  return new SqlError(1406, '22001', `Data too long ${at(place)}`);
}

function toStoredDate(value: Exclude<Value, null>, type: ColumnType, place: Place): string {
  const { kind, scale = 0 } = valueTypeOf(type);
  const found =
    kind === 'date' ? toDate(value) : kind === 'time' ? toTime(value, scale) : toRoundedDateTime(value, scale);
  if (found !== null) return found;
  throw new SqlError(
    1292,
    '22007',
    `Incorrect ${type.name === 'timestamp' ? 'datetime' : type.name} value: '${toText(value)}' ${at(place)}`,
  );
}

function toRoundedDateTime(value: Exclude<Value, null>, scale: number): string | null {
  const parsed = parseDateTime(toText(value));
  return parsed === undefined ? toDateTime(value, scale) : formatDateTime(roundFraction(parsed, scale), scale);
}

/** MySQL's implicit default of a type: the value of a column that has neither a given value nor a `DEFAULT`. */
export function implicitDefault(type: ColumnType): string {
  const valueType = valueTypeOf(type);
  if (isTemporal(valueType)) return valueType.kind === 'time' ? '00:00:00' : '1970-01-01';
  return valueType.kind === 'text' || valueType.kind === 'binary' ? '' : '0';
}
