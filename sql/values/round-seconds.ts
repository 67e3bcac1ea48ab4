/** The SQL mode `TIME_ROUND_FRACTIONAL`. Without it, the digits of a second that a type lacks are cut off. */
import { TIME_MAX_US, formatTime, parseTime } from '#kit/sql/times';
import type { Value } from '#kit/sql/value';

import { isValidDate, isValidTime, textToParse, toDateParts, toTime } from './convert';
import { formatDateTime, fromMilliseconds, toMilliseconds } from './dates';
import type { SqlType } from './sql-type';

type NotNull = Exclude<Value, null>;

const SECOND_MS = 1_000;
const SECOND_US = 1_000_000;
const MICROSECOND_DIGITS = 6;
const YEAR_MAX = 9999;

/** Matches a text that ends with a fraction whose seventh digit is at least 5, such as `12:00:00.1234565`. */
const SEVENTH_DIGIT_ROUNDS_UP = /\.\d{6}[5-9]\d*Z?\s*$/;

/**
 * Rounds a value to the digits of a `DATETIME` or `TIME` type. The result is a text. A value that is invalid, or that
 * would leave the range of the type, is returned as it is.
 */
export function roundedSeconds(value: NotNull, { kind, scale = 0 }: SqlType): NotNull {
  const rounded = kind === 'time' ? roundTime(value, scale) : roundDateTime(value, scale);
  return rounded ?? value;
}

function roundTime(value: NotNull, scale: number): string | undefined {
  if (!isValidTime(value)) return undefined;
  const us = parseTime(toTime(value, MICROSECOND_DIGITS)!)!;

  // A half is rounded away from zero, so we round without the sign.
  const magnitude = roundMicroseconds(Math.abs(us) + carryOfSeventhDigit(value), scale);
  // The last second of the range can have a fraction, too: 838:59:59.999999.
  if (magnitude >= TIME_MAX_US + SECOND_US) return undefined;
  return formatTime(us < 0 ? -magnitude : magnitude, scale);
}

function roundDateTime(value: NotNull, scale: number): string | undefined {
  if (!isValidDate(value)) return undefined;
  const date = toDateParts(value)!;

  const microsecond = roundMicroseconds(date.microsecond + carryOfSeventhDigit(value), scale);
  if (microsecond < SECOND_US) return formatDateTime({ ...date, microsecond }, scale);

  // The fraction has become a whole second, which can carry into the date. That needs a day of the calendar, and
  // 2024-00-00 is none.
  if (date.month === 0 || date.day === 0) return undefined;
  const nextSecond = fromMilliseconds(toMilliseconds({ ...date, microsecond: 0 }) + SECOND_MS);
  return nextSecond.year <= YEAR_MAX ? formatDateTime(nextSecond, scale) : undefined;
}

/** The parsers cut a fraction off after six digits. MariaDB rounds the seventh first, which can add a microsecond. */
function carryOfSeventhDigit(value: NotNull): number {
  return SEVENTH_DIGIT_ROUNDS_UP.test(textToParse(value)) ? 1 : 0;
}

/** Keeps `scale` digits of a second. For example, 123,456 becomes 120,000 with a scale of 2. */
function roundMicroseconds(us: number, scale: number): number {
  const unitUs = 10 ** (MICROSECOND_DIGITS - scale);
  return Math.round(us / unitUs) * unitUs;
}
