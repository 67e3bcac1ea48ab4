/** The SQL mode `TIME_ROUND_FRACTIONAL`. Without it, the digits of a second that a type lacks are cut off. */
import { TIME_MAX_US, formatTime, parseTime } from '#kit/sql/times';
import type { Value } from '#kit/sql/value';

import { isValidDate, isValidTime, textToParse, toDateParts, toTime } from './convert';
import { formatDateTime, fromMilliseconds, toMilliseconds } from './dates';
import type { SqlType } from './sql-type';

type NotNull = Exclude<Value, null>;

/**
 * Rounds a value to the digits of a `DATETIME` or `TIME` type. The result is a text. A value that is invalid, or that
 * would leave the range of the type, is returned as it is.
 */
export function roundedSeconds(value: NotNull, { kind, scale = 0 }: SqlType): NotNull {
  const unit = 10 ** (6 - scale);
  // The parsers read six digits. As in MariaDB, the seventh is rounded first.
  const carry = /\.\d{6}[5-9]\d*Z?\s*$/.test(textToParse(value)) ? 1 : 0;
  const round = (us: number): number => Math.round((us + carry) / unit) * unit;
  if (kind === 'time') {
    if (!isValidTime(value)) return value;
    const us = parseTime(toTime(value, 6)!)!;
    const rounded = round(Math.abs(us));
    return rounded < TIME_MAX_US + 1e6 ? formatTime(us < 0 ? -rounded : rounded, scale) : value;
  }
  if (!isValidDate(value)) return value;
  const date = toDateParts(value)!;
  const microsecond = round(date.microsecond);
  if (microsecond < 1e6) return formatDateTime({ ...date, microsecond }, scale);
  const next = fromMilliseconds(toMilliseconds({ ...date, microsecond: 0 }) + 1_000);
  return date.month > 0 && date.day > 0 && next.year <= 9999 ? formatDateTime(next, scale) : value;
}
