import { bytesOf } from '#kit/bytes';
import { Decimal } from '#kit/sql/decimal';
import { formatTime, parseTime } from '#kit/sql/times';
import type { Value } from '#kit/sql/value';
import { formatDate, formatDateTime, parseDateTime, toMilliseconds } from './dates';
import type { SqlType } from './sql-type';

const decoder = new TextDecoder();

/**
 * Formats a value as the text that a client sees.
 * @param type decides how many fractional digits are printed. The result of a division has more digits internally
 */
export function toText(value: Exclude<Value, null>, type?: SqlType): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'bigint') return value.toString();
  if (typeof value === 'number') return formatDouble(value, type?.scale);
  if (value instanceof Decimal) return value.round(type?.scale ?? value.scale).toString();
  return decoder.decode(value);
}

export function toBinary(value: Exclude<Value, null>, type?: SqlType): Uint8Array {
  return value instanceof Uint8Array ? value : bytesOf(toText(value, type));
}

const NUMBER_AT_START = /^\s*[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?/;

/**
 * Converts a value to a double. A text is read as MySQL reads it in arithmetic: `12 apples` is 12, and `apples` is 0.
 */
export function toDouble(value: Exclude<Value, null>, type?: SqlType): number {
  if (typeof value === 'number') return value;
  if (typeof value === 'bigint') return Number(value);
  if (value instanceof Decimal) return value.toNumber();
  return Number(NUMBER_AT_START.exec(digitsOf(toText(value), type))?.[0] ?? 0);
}

/** In arithmetic, a date counts as the number that its digits form: 2024-02-29 is 20240229. */
function digitsOf(text: string, type?: SqlType): string {
  return type?.kind === 'date' || type?.kind === 'datetime' || type?.kind === 'time'
    ? text.replace(/(?!^)[-: ]/g, '')
    : text;
}

export function toDecimal(value: Exclude<Value, null>, type?: SqlType): Decimal {
  if (value instanceof Decimal) return value;
  if (typeof value === 'bigint') return Decimal.of(value);
  if (typeof value === 'number') return Decimal.parse(String(value)) ?? new Decimal(0n, 0);
  return Decimal.parse(NUMBER_AT_START.exec(digitsOf(toText(value), type))?.[0].trim() ?? '0') ?? new Decimal(0n, 0);
}

/** Rounds a value to an integer, without a range check. */
export function toInteger(value: Exclude<Value, null>, type?: SqlType): bigint {
  if (typeof value === 'bigint') return value;
  if (typeof value === 'number') return Number.isFinite(value) ? BigInt(roundHalfEven(value)) : 0n;
  return toDecimal(value, type).round(0).unscaled;
}

/** Rounds to the nearest integer. A tie goes to the even one. */
function roundHalfEven(value: number): number {
  const rounded = Math.round(value);
  return Math.abs(value % 1) === 0.5 && rounded % 2 !== 0 ? rounded - 1 : rounded;
}

/** @returns `null` if the value is no date */
export function toDateTime(value: Exclude<Value, null>, scale: number): string | null {
  const parsed = parseDateTime(toText(value));
  return parsed === undefined ? null : formatDateTime(parsed, scale);
}

export function toDate(value: Exclude<Value, null>): string | null {
  const parsed = parseDateTime(toText(value));
  return parsed === undefined ? null : formatDate(parsed);
}

/** @returns `null` if the value is no time */
export function toTime(value: Exclude<Value, null>, scale: number): string | null {
  const text = toText(value);
  const date = text.length > 8 ? parseDateTime(text) : undefined;
  const us =
    date === undefined ? parseTime(text) : (toMilliseconds(date) % 86_400_000) * 1_000 + (date.microsecond % 1_000);
  return us === undefined ? null : formatTime(us, scale);
}

/** Converts a value as MySQL does implicitly, for example in `CASE` and `UNION`. */
export function convert(value: Value, from: SqlType, to: SqlType): Value {
  if (value === null) return null;
  switch (to.kind) {
    case 'integer':
      return toInteger(value, from);
    case 'decimal':
      return toDecimal(value, from);
    case 'double':
      return toDouble(value, from);
    case 'text':
      return toText(value, from);
    case 'binary':
      return toBinary(value, from);
    case 'date':
      return toDate(value);
    case 'datetime':
      return toDateTime(value, to.scale ?? 0);
    case 'time':
      return toTime(value, to.scale ?? 0);
    case 'null':
      return null;
  }
}

/**
 * Formats a double as MySQL does: with the fewest digits that parse back to the same number, and with an exponent like
 * `1e20` instead of `1e+20`.
 * @param scale a fixed number of digits after the point
 */
function formatDouble(value: number, scale?: number): string {
  if (scale !== undefined)
    return Math.abs(value) < 1e21 ? value.toFixed(scale) : Decimal.parse(String(value))!.toString();
  if (value === 0) return '0';
  const [digits, exponent] = value.toExponential().split('e') as [string, string];
  const power = Number(exponent);
  if (power >= 15 || power < -15) return `${digits}e${power}`;
  const text = String(value);
  // JavaScript switches to exponent notation for small numbers sooner than MySQL does.
  return text.includes('e') ? value.toFixed(Math.max(0, digits.replace(/^-?\d\.?/, '').length - power)) : text;
}
