import { bytesOf } from '#kit/bytes';
import { Decimal } from '#kit/sql/decimal';
import { unsupported } from '#kit/sql/errors';
import { TIME_MAX_US, formatTime } from '#kit/sql/times';
import type { Value } from '#kit/sql/value';

import { UTF8MB4, decodeLatin1, decodeOrThrow, printBytes } from './character-sets';
import { collationOf } from './collations';
import { type DateTime, ZERO_DATE, formatDate, formatDateTime } from './dates';
import { formatDouble, formatFloat } from './format-double';
import { dateOfNumber, dateOfText, isInMonth, timeOfNumber, timeOfText } from './parse-temporal';
import { type SqlType, isJson, isTemporal, isString } from './sql-type';

type NotNull = Exclude<Value, null>;

/**
 * Formats a value as the text that a client sees.
 * @param type decides how many fractional digits are printed. The result of a division has more digits internally
 * @throws SqlError ER_INVALID_CHARACTER_STRING for bytes that are not UTF-8. For a message, use `printValue`
 */
export function toText(value: NotNull, type?: SqlType): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'bigint') return type?.declared?.name === 'year' ? `${value}`.padStart(4, '0') : `${value}`;
  if (typeof value === 'number')
    return type?.declared?.name === 'float' ? formatFloat(value, type.scale) : formatDouble(value, type?.scale);
  if (value instanceof Decimal) return value.round(type?.scale ?? value.scale).toString();
  return decodeOrThrow(value, UTF8MB4);
}

/** Formats a value for a message. It never fails: bytes that are no text are shown as `\x89`. */
export function printValue(value: Value, type?: SqlType): string {
  if (value === null) return 'NULL';
  return value instanceof Uint8Array ? (UTF8MB4.decode(value) ?? printBytes(value)) : toText(value, type);
}

/** The bytes of a value: a text in its character set, and a `BIT` with the highest byte first. */
export function toBinary(value: NotNull, type?: SqlType): Uint8Array {
  if (value instanceof Uint8Array) return value;
  if (typeof value === 'bigint' && type?.declared?.name === 'bit') {
    const length = Math.ceil((type.declared.length ?? 1) / 8);
    return Uint8Array.from({ length }, (_, i) => Number((value >> BigInt(8 * (length - 1 - i))) & 0xffn));
  }
  const text = toText(value, type);
  return type?.collation === undefined ? bytesOf(text) : collationOf(type).characterSet.encode(text);
}

/** The text from which a number or a date is parsed. Digits are ASCII, so any bytes will do. */
export function textToParse(value: NotNull): string {
  return value instanceof Uint8Array ? decodeLatin1(value) : toText(value);
}

/** The unsigned integer of the last 8 bytes, with the highest byte first. */
export function integerOfBytes(bytes: Uint8Array): bigint {
  return bytes.subarray(-8).reduce((number, byte) => (number << 8n) | BigInt(byte), 0n);
}

/** Whether the values are those of an `ENUM` or `SET` column. */
export function isMemberType(type: SqlType): boolean {
  return type.kind === 'text' && type.declared?.members !== undefined;
}

/** The number of an `ENUM` value is its position, starting at 1. That of a `SET` value has one bit per member. */
export function memberNumber(text: string, { declared }: SqlType): bigint {
  const members = declared?.members ?? [];
  if (declared?.name === 'enum') return BigInt(members.indexOf(text) + 1);
  const present = text === '' ? [] : text.split(',');
  return members.reduce((bits, member, i) => (present.includes(member) ? bits | (1n << BigInt(i)) : bits), 0n);
}

const NUMBER_AT_START = /^[ \t-\r]*([+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?)/;

/** Splits a text into the number at its start, which may be empty, and the rest. */
export function splitNumber(text: string): readonly [number: string, rest: string] {
  const [all = '', number = ''] = NUMBER_AT_START.exec(text) ?? [];
  return [number, text.slice(all.length)];
}

/** The number for which a string or a date stands in arithmetic. `12 apples` is 12, and 2024-02-29 is 20240229. */
function numberIn(value: string | Uint8Array, type?: SqlType): string {
  if (typeof value !== 'string' && type?.isHexLiteral === true) return `${integerOfBytes(value)}`;
  const text = textToParse(value);
  if (type?.isJsonPart === true) return text === 'true' ? '1' : splitNumber(text.replace(/^"/, ''))[0] || '0';
  if (type !== undefined && isMemberType(type)) return `${memberNumber(text, type)}`;
  return splitNumber(type !== undefined && isTemporal(type) ? text.replace(/(?!^)[-: ]/g, '') : text)[0] || '0';
}

/** A decimal or a text beyond the range of a double becomes the nearest double. */
export function toDouble(value: NotNull, type?: SqlType): number {
  if (typeof value === 'number') return value;
  if (typeof value === 'bigint') return Number(value);
  const number = value instanceof Decimal ? value.toNumber() : Number(numberIn(value, type));
  return Math.max(-Number.MAX_VALUE, Math.min(Number.MAX_VALUE, number));
}

/** A longer text has digits that no type keeps, and would be slow to parse exactly. */
const EXACT_LENGTH_MAX = 400;

export function toDecimal(value: NotNull, type?: SqlType): Decimal {
  if (value instanceof Decimal) return value;
  if (typeof value === 'bigint') return Decimal.of(value);
  const text = typeof value === 'number' ? String(value) : numberIn(value, type);
  const exact = text.length > EXACT_LENGTH_MAX ? undefined : Decimal.parse(text);
  return exact ?? Decimal.parse(String(toDouble(text))) ?? new Decimal(0n, 0);
}

/** Rounds a value to an integer, without a range check. The fraction of a second is cut off. */
export function toInteger(value: NotNull, type?: SqlType): bigint {
  if (typeof value === 'bigint') return value;
  if (typeof value === 'number') return Number.isFinite(value) ? BigInt(roundHalfEven(value)) : 0n;
  const decimal = toDecimal(value, type);
  return (type !== undefined && isTemporal(type) ? decimal.truncate(0) : decimal.round(0)).unscaled;
}

/** Rounds to the nearest integer. A tie goes to the even one. */
function roundHalfEven(value: number): number {
  const rounded = Math.round(value);
  return Math.abs(value % 1) === 0.5 && rounded % 2 !== 0 ? rounded - 1 : rounded;
}

function isNumber(value: NotNull): value is bigint | number | Decimal {
  return typeof value !== 'string' && !(value instanceof Uint8Array);
}

function readDate(value: NotNull): DateTime | undefined {
  return isNumber(value) ? dateOfNumber(toDecimal(value)) : dateOfText(textToParse(value))?.value;
}

/** Reads a value as a date. The month and the day may be 0. */
export function toDateParts(value: NotNull): DateTime | undefined {
  const date = readDate(value);
  return date !== undefined && isInMonth(date) ? date : undefined;
}

/** Whether the whole value is a date that a column could store. The month and the day may be 0. */
export function isValidDate(value: NotNull): boolean {
  return toDateParts(value) !== undefined && (isNumber(value) || !dateOfText(textToParse(value))!.hasRest);
}

const DATE_ONLY = /^\s*(\d+)[-/]\d+[-/]\d+\s*$/;

/** The part of a value that is read as a time. Of a text with only a date, MySQL reads the first number. */
export function timePart(value: NotNull, from: SqlType): NotNull {
  return isString(from) ? (DATE_ONLY.exec(textToParse(value))?.[1] ?? value) : value;
}

/** Whether the whole value is a time in the range of `TIME`, or a date with a time. */
export function isValidTime(value: NotNull): boolean {
  const text = isNumber(value) ? '' : textToParse(value);
  const parsed = isNumber(value) ? { value: timeOfNumber(toDecimal(value)), hasRest: false } : timeOfText(text);
  const isDateOnly = DATE_ONLY.test(text);
  return parsed?.value !== undefined && !parsed.hasRest && !isDateOnly && Math.abs(parsed.value) < TIME_MAX_US + 1e6;
}

/** MySQL adds the current date to a `TIME`. Conversions also run at the stores, which do not know that date. */
export function rejectTimeAsDate(from: SqlType): void {
  if (from.kind === 'time') throw unsupported('a TIME where a date is expected: add a date to it');
}

/** MariaDB reads these types in several ways, depending on the other operand, and hardly ever as their number. */
export function rejectYearOrBit({ declared }: SqlType): void {
  if (declared?.name === 'year') throw unsupported('a YEAR where a date or a time is expected: use YEAR(date)');
  if (declared?.name === 'bit') throw unsupported('a BIT where a date or a time is expected: add 0 to it');
}

/** @returns `null` if the value is no date */
export function toDateTime(value: NotNull, scale: number): string | null {
  const parsed = toDateParts(value);
  return parsed === undefined ? null : formatDateTime(parsed, scale);
}

export function toDate(value: NotNull): string | null {
  const parsed = toDateParts(value);
  return parsed === undefined ? null : formatDate(parsed);
}

/** @returns `null` if the value is no time. A time beyond the range becomes the nearest one in it */
export function toTime(value: NotNull, scale: number): string | null {
  const us = isNumber(value) ? timeOfNumber(toDecimal(value)) : timeOfText(textToParse(value))?.value;
  return us === undefined ? null : formatClampedTime(us, scale);
}

/** Formats microseconds as the nearest time in the range of `TIME`. */
export function formatClampedTime(us: number, scale: number): string {
  const magnitude = Math.min(Math.abs(us), TIME_MAX_US + 999_999);
  // The digits are cut off first, so that -0.4 seconds do not become -00:00:00.
  return formatTime(Math.sign(us) * (magnitude - (magnitude % 10 ** (6 - scale))), scale);
}

/** A value that is compared with JSON. Dates, times and bytes equal no JSON value, so their result is no valid JSON. */
function toComparedJson(value: NotNull, from: SqlType): string {
  if ('isBoolean' in from) return value === 0n ? 'false' : 'true';
  if (isNumber(value)) return toText(value);
  if (from.kind !== 'text') return `${from.kind} ${textToParse(value)}`;
  return isJson(from) ? toText(value) : JSON.stringify(value);
}

/** Whether `convert` can change a value. */
export function needsConversion(from: SqlType, to: SqlType): boolean {
  if (to.kind === 'null') return false;
  if (isJson(to) && to.isForComparison === true) return !isJson(from);
  if (from.kind !== to.kind || from.omitsZeroFraction !== to.omitsZeroFraction) return true;
  return isTemporal(to) ? from.scale !== to.scale : to.kind === 'double' && to.isForComparison === true;
}

/**
 * Converts a value as MySQL does implicitly, for example in `CASE` and `UNION`.
 * @throws SqlError ER_INVALID_CHARACTER_STRING if bytes become a text, and are not valid in its character set
 */
export function convert(value: Value, from: SqlType, to: SqlType): Value {
  if (value === null) return null;
  const scale = to.scale ?? 0;
  switch (to.kind) {
    case 'integer':
      return toInteger(value, from);
    case 'decimal':
      return toDecimal(value, from);
    case 'double':
      return to.isForComparison ? Number(toDouble(value, from).toFixed(scale)) : toDouble(value, from);
    case 'text':
      if (isJson(to) && to.isForComparison === true) return toComparedJson(value, from);
      return value instanceof Uint8Array ? decodeOrThrow(value, collationOf(to).characterSet) : toText(value, from);
    case 'binary':
      return toBinary(value, from);
    case 'date':
      rejectTimeAsDate(from);
      rejectYearOrBit(from);
      return toDate(value);
    case 'datetime':
      rejectTimeAsDate(from);
      rejectYearOrBit(from);
      return to.isForComparison ? formatDateTime(readDate(value) ?? ZERO_DATE, scale) : toDateTime(value, scale);
    case 'time':
      rejectYearOrBit(from);
      return toTime(timePart(value, from), scale) ?? (to.isForComparison ? formatTime(0, scale) : null);
    case 'null':
      return null;
  }
}
