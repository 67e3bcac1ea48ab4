/** Converts values to the types of columns. A value that does not fit is an error, as in MySQL's strict mode. */
import { type ColumnType, kindOf } from '#kit/sql/column-type';
import { Decimal, power } from '#kit/sql/decimal';
import { SqlError, sqlError } from '#kit/sql/errors';
import type { Column } from '#kit/sql/table';
import { formatTime } from '#kit/sql/times';
import type { Value } from '#kit/sql/value';
import { decodeWithRawBytes, encodeWithRawBytes } from '#sql/parser/raw-bytes';
import {
  integerOfBytes,
  isMemberType,
  isValidTime,
  printValue,
  rejectTimeAsDate,
  splitNumber,
  textToParse,
  timePart,
  toDateParts,
  toDecimal,
  toDouble,
  toInteger,
  toText,
  toTime,
  toBinary,
} from '#sql/values/convert';
import { ZERO_DATE, formatDate, formatDateTime, parseDateTime, roundFraction } from '#sql/values/dates';
import { FLOAT_MAX } from '#sql/values/format-double';
import { dateOfText, isInMonth } from '#sql/values/parse-temporal';
import { roundedSeconds } from '#sql/values/round-seconds';
import { BINARY, INTEGER, type SqlType, TEXT, isString, isTemporal } from '#sql/values/sql-type';

import { integerRange, valueTypeOf } from './column-type';
import {
  type ColumnTarget,
  incorrectValue,
  throwOrWarn,
  outOfRangeAt,
  tooLongAt,
  truncatedAt,
} from '#sql/values/conversion-errors';
import { invalidJson, toStoredString } from './stored-string';

export type { ColumnTarget };

type NotNull = Exclude<Value, null>;

/**
 * Converts a value to the type of a column. For JSON, the caller must also ask `invalidJson`.
 * @throws SqlError ER_WARN_DATA_OUT_OF_RANGE, WARN_DATA_TRUNCATED, ER_TRUNCATED_WRONG_VALUE,
 *   ER_TRUNCATED_WRONG_VALUE_FOR_FIELD, ER_DATA_TOO_LONG
 */
export function toStored(value: Value, from: SqlType, type: ColumnType, place: ColumnTarget): Value {
  if (value === null) return null;
  switch (kindOf(type)) {
    case 'integer':
      if (type.name === 'bit') return toStoredBits(value, from, type, place);
      return type.name === 'year' ? toStoredYear(value, from, place) : toStoredInteger(value, from, type, place);
    case 'decimal':
      return toStoredDecimal(value, from, type, place);
    case 'double':
      return toStoredDouble(value, from, type, place);
    case 'text':
    case 'binary':
      return toStoredString(value, from, type, place);
    case 'time':
      return toStoredTime(rounded(value, type, place), from, type, place);
    default:
      return toStoredDate(rounded(value, type, place), from, type, place);
  }
}

function rounded(value: NotNull, type: ColumnType, { hasMode }: ColumnTarget): NotNull {
  return type.name !== 'date' && hasMode?.('TIME_ROUND_FRACTIONAL') ? roundedSeconds(value, valueTypeOf(type)) : value;
}

/** Whether a value is a string whose characters must be parsed. `ENUM` values and hex literals are numbers already. */
function isParsed(from: SqlType): boolean {
  return isString(from) && from.isHexLiteral !== true && !isMemberType(from);
}

/** Rejects a text that is not entirely a number, such as `12 apples`. */
function checkNumber(value: NotNull, from: SqlType, name: string, place: ColumnTarget): void {
  if (from.isHexLiteral === true && toBinary(value).length > 8) throwOrWarn(outOfRangeAt(place), place);
  if (!isParsed(from)) return;
  const [number, rest] = splitNumber(textToParse(value));
  if (number === '')
    throwOrWarn(incorrectValue('ER_TRUNCATED_WRONG_VALUE_FOR_FIELD', name, printValue(value), place), place);
  else if (/[^ \t-\r]/.test(rest)) throwOrWarn(truncatedAt(place), place);
}

function clamp<T extends bigint | number>(number: T, min: T, max: T, place: ColumnTarget): T {
  if (number >= min && number <= max) return number;
  throwOrWarn(outOfRangeAt(place), place);
  return number < min ? min : max;
}

function toStoredInteger(value: NotNull, from: SqlType, type: ColumnType, place: ColumnTarget): bigint {
  const [min, max] = integerRange(type);
  // A negative decimal is out of an unsigned range even if it rounds to 0.
  const isNegative = min === 0n && value instanceof Decimal && value.unscaled < 0n;
  const number = clamp(isNegative ? -1n : toInteger(value, from), min, max, place);
  checkNumber(value, from, 'integer', place);
  return number;
}

/** The years 1901 to 2155, and 0. One or two digits stand for 1970 to 2069, but the number 0 and `'0000'` stay 0. */
function toStoredYear(value: NotNull, from: SqlType, place: ColumnTarget): bigint {
  if (isTemporal(from))
    throwOrWarn(incorrectValue('ER_TRUNCATED_WRONG_VALUE', 'year', printValue(value), place), place);
  if (from.kind === 'time') return 0n;
  const given = typeof value === 'number' ? Math.trunc(value) : value;
  const year = isTemporal(from) ? BigInt(toDateParts(value)?.year ?? 0) : toInteger(given, from);
  if (toDouble(value, from) < 0 || (year >= 100n && year <= 1900n) || year > 2155n) {
    throwOrWarn(outOfRangeAt(place), place);
    return 0n;
  }
  checkNumber(value, from, 'integer', place);
  const text = isParsed(from) ? textToParse(value) : '0000';
  if (year >= 100n || (year === 0n && (text.length === 4 || splitNumber(text)[0] === ''))) return year;
  return year + (year < 70n ? 2000n : 1900n);
}

/** A string is stored as its bytes, so `'1'` is 49. */
function toStoredBits(value: NotNull, from: SqlType, type: ColumnType, place: ColumnTarget): bigint {
  const [, max] = integerRange(type);
  if (value instanceof Decimal && (value.unscaled < 0n || toInteger(value) >= 2n ** 64n)) {
    throwOrWarn(outOfRangeAt(place), place);
    return value.unscaled < 0n ? 0n : max;
  }
  const bits = bitsOf(value, from);
  if (bits !== undefined && bits <= max) return bits;
  throwOrWarn(place.warn === undefined ? tooLongAt(place) : outOfRangeAt(place), place);
  return max;
}

/** @returns `undefined` if the value needs more than 64 bits */
function bitsOf(value: NotNull, from: SqlType): bigint | undefined {
  if ((isString(from) && !isMemberType(from)) || isTemporal(from)) {
    const bytes = toBinary(value, from);
    return bytes.subarray(0, -8).every((byte) => byte === 0) ? integerOfBytes(bytes) : undefined;
  }
  const number = toInteger(typeof value === 'number' ? Math.trunc(value) : value, from);
  // MySQL and MariaDB store different numbers for a double of 2^63 or more, and neither is the given one.
  if (typeof value === 'number' && number >= 2n ** 63n) return undefined;
  if (number >= 0n) return number;
  return number < -(2n ** 63n) ? undefined : BigInt.asUintN(64, number);
}

function toStoredDecimal(value: NotNull, from: SqlType, type: ColumnType, place: ColumnTarget): Decimal {
  checkNumber(value, from, 'decimal', place);
  const { precision, scale = 0, isUnsigned = false } = type;
  const exact = toDecimal(value, from);
  const max = power(precision!) - 1n;
  const unscaled = isUnsigned && exact.unscaled < 0n ? -1n : exact.round(scale).unscaled;
  return new Decimal(clamp(unscaled, isUnsigned ? 0n : -max, max, place), scale);
}

function toStoredDouble(value: NotNull, from: SqlType, type: ColumnType, place: ColumnTarget): number {
  checkNumber(value, from, 'double', place);
  const { name, precision, scale = 0, isUnsigned = false } = type;
  // `toDouble` would limit a text such as `1e999`, or a decimal, to the greatest double.
  const isText = isParsed(from) || value instanceof Decimal;
  let number = isText ? Number(splitNumber(textToParse(value))[0]) : toDouble(value, from);
  let max = name === 'float' ? FLOAT_MAX : Number.MAX_VALUE;
  if (precision !== undefined) {
    max = Math.min(max, Number(`1e${precision - scale}`) - Number(`1e-${scale}`));
    if (!isUnsigned || number >= 0) number = roundDouble(number, scale);
  }
  number = clamp(number, isUnsigned ? 0 : -max, max, place);
  return name === 'float' ? Math.fround(number) : number;
}

/** Rounds only the fraction, as MariaDB does, so that the multiplication cannot overflow. */
function roundDouble(number: number, scale: number): number {
  if (!Number.isFinite(number)) return number;
  const [whole, factor] = [Math.floor(number), Number(`1e${scale}`)];
  return whole + Number(toInteger((number - whole) * factor)) / factor;
}

/** As in MariaDB, the digits of a second that the column does not have are cut off. */
function toStoredDate(value: NotNull, from: SqlType, type: ColumnType, place: ColumnTarget): string {
  rejectTimeAsDate(from);
  const parsed = isString(from) ? dateOfText(textToParse(value)) : { value: toDateParts(value), hasRest: false };
  let date = parsed?.value !== undefined && isInMonth(parsed.value) ? parsed.value : undefined;
  if (date !== undefined && (date.month === 0 || date.day === 0)) {
    const isZero = date.year + date.month + date.day === 0;
    const isRejected = place.hasMode?.(isZero ? 'NO_ZERO_DATE' : 'NO_ZERO_IN_DATE') === true;
    if (isRejected || (type.name === 'timestamp' && !isZero)) date = undefined;
  }
  if (date === undefined || parsed?.hasRest === true)
    throwOrWarn(incorrectValue('ER_TRUNCATED_WRONG_VALUE', kindOf(type), printValue(value, from), place), place);
  date ??= ZERO_DATE;
  return type.name === 'date' ? formatDate(date) : formatDateTime(date, type.scale ?? 0);
}

function toStoredTime(value: NotNull, from: SqlType, { scale = 0 }: ColumnType, place: ColumnTarget): string {
  if (from.kind !== 'date' && !isValidTime(value))
    throwOrWarn(incorrectValue('ER_TRUNCATED_WRONG_VALUE', 'time', printValue(value, from), place), place);
  return toTime(timePart(value, from), scale) ?? formatTime(0, scale);
}

type NamedType = Pick<Column, 'name' | 'type'>;

/**
 * The text with which a schema stores a default: see `decodeDefault`. Bytes that are not UTF-8 become lone surrogates,
 * and a `BIT` becomes a decimal number.
 * @throws SqlError ER_INVALID_DEFAULT if the value does not fit the column
 */
export function encodeDefault(value: Value, from: SqlType, { name, type }: NamedType): string | null {
  const invalid = (): SqlError => sqlError('ER_INVALID_DEFAULT', `Invalid default value for '${name}'`);
  let stored: Value;
  try {
    stored = toStored(value, from, type, { column: name, row: 1 });
  } catch (error) {
    throw error instanceof SqlError ? invalid() : error;
  }
  if (stored === null) return null;
  if (invalidJson(stored, { name, type }) !== undefined || isChangedDefault(value!, stored, type)) throw invalid();
  if (stored instanceof Uint8Array) return decodeWithRawBytes(stored);
  return toText(stored, valueTypeOf(type));
}

/** Unlike an `INSERT`, a default cannot name members by their number, and a `VARCHAR` must hold its spaces. */
function isChangedDefault(given: NotNull, stored: NotNull, { name, members }: ColumnType): boolean {
  if (members !== undefined)
    return /^ *\+?\d+ *$/.test(textToParse(given)) && !members.includes(textToParse(given).trim());
  return name === 'varchar' && typeof given === 'string' && given !== stored;
}

/**
 * The value of a text in the schema: of `Column.default` or `Column.original`. A table of version 0.1.0 has the text as
 * the user wrote it, and `SHOW CREATE TABLE` prints that text. So it stays in the schema, and only this function
 * interprets it.
 */
export function decodeDefault(text: string, { name, type }: NamedType): Value {
  // Such a text need not be valid in strict mode.
  const place = { column: name, row: 1, warn: (): void => undefined };
  if (type.name === 'bit') return toStored(BigInt(text), INTEGER, type, place);
  if (kindOf(type) === 'binary') return toStored(encodeWithRawBytes(text), BINARY, type, place);
  // Such a text can have more digits of a second than its column. The stored rows have the rounded value.
  const date = kindOf(type) === 'datetime' ? parseDateTime(text) : undefined;
  if (date !== undefined) return formatDateTime(roundFraction(date, type.scale ?? 0), type.scale ?? 0);
  // The stored rows have midnight for a default that is only a date.
  if (type.name === 'time' && timePart(text, TEXT) !== text) return formatTime(0, type.scale ?? 0);
  return toStored(text, TEXT, type, place);
}

/** MySQL's implicit default of a type: the value of a `NOT NULL` column that has neither a value nor a `DEFAULT`. */
export function implicitDefault(type: ColumnType): string {
  if (type.name === 'enum') return type.members![0]!;
  if (type.name === 'year') return '0000';
  if (type.name === 'json') return 'null';
  const kind = kindOf(type);
  if (kind === 'date' || kind === 'datetime') return formatDate(ZERO_DATE);
  return kind === 'time' ? '00:00:00' : kind === 'text' || kind === 'binary' ? '' : '0';
}
