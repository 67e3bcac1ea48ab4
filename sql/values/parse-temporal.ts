/** MariaDB's rules for reading texts and numbers as dates and times. Unlike `parseDateTime`, they allow zero dates. */
import type { Decimal } from '#kit/sql/decimal';

import { type DateTime, ZERO_DATE, daysInMonth } from './dates';
import type { TypeKind } from './sql-type';

export interface Parsed<T> {
  readonly value: T;
  /** Whether other characters follow the value. An expression ignores them, but a column rejects the text. */
  readonly hasRest: boolean;
}

/** Any punctuation separates the parts of a date. */
const MARK = '[!-/:-@[-`{-~]';
const DELIMITED_DATE = new RegExp(
  `^(\\d+)${MARK}(\\d+)${MARK}(\\d+)` +
    `(?:(?:T|\\s+|${MARK})(?:(\\d+)(?:${MARK}(\\d+)(?:${MARK}(\\d+)(?:\\.(\\d*))?)?)?(?:Z|:$)?)?)?`,
);
/** Digits after the 14th are ignored. Other digits or punctuation that follow show that the text is no date. */
const COMPACT_DATE = new RegExp(`^(\\d{5,14})(?:(?<=\\d{14})(?=\\d)|(?:T(\\d{6}))?(?:\\.(\\d*))?(?!${MARK}|\\D*\\d))`);
const DELIMITED_TIME = /^(-?)(?:(\d+) +(?=\d))?(\d+)(?: *:(\d+)(?::(\d+))?)?(?:\.(\d*))?/;
/** A text with more days or hours is no time. Smaller ones are only out of range. */
const TIME_PART_MAX = 2 ** 32 - 2;

/**
 * @returns `undefined` if the text does not begin with a date. Each month has 31 days here, because a comparison allows
 * `2024-02-31` as a bound: see `isInMonth`
 */
export function dateOfText(given: string): Parsed<DateTime> | undefined {
  const text = given.trim();
  const delimited = DELIMITED_DATE.exec(text);
  const found = delimited ?? COMPACT_DATE.exec(text);
  if (found === null) return undefined;
  const value = delimited === null ? dateOfDigits(found[1]! + (found[2] ?? ''), found[3]) : dateOfParts(found.slice(1));
  return value === undefined ? undefined : { value, hasRest: found[0].length < text.length };
}

/** YYMMDD or YYYYMMDD, and then hhmmss. */
function dateOfDigits(digits: string, fraction = ''): DateTime | undefined {
  const yearLength = digits.length === 8 || digits.length >= 14 ? 4 : 2;
  const [month, day, hour, minute, second, more] = digits.slice(yearLength).match(/\d\d?/g)!;
  if (more !== undefined) return undefined;
  return dateOfParts([digits.slice(0, yearLength), month, day, hour, minute, second, second && fraction]);
}

/** Whether a date is written with a time, as `2024-02-29 13` and `240229133000` are. */
export function hasTimeOfDay(text: string): boolean {
  const delimited = DELIMITED_DATE.exec(text.trim());
  return delimited === null ? /^\s*(?:\d{7}(?!\d)|\d{9}|\d+T\d)/.test(text) : delimited[4] !== undefined;
}

/** How many digits of the fraction of a second a text has. At most 6 count. */
export function fractionDigits(given: string, readAs: TypeKind): number {
  const text = given.trim();
  const isTime = readAs === 'time' && !beginsWithDate(text);
  const found = isTime ? DELIMITED_TIME.exec(text) : (DELIMITED_DATE.exec(text) ?? COMPACT_DATE.exec(text));
  return Math.min(6, found?.at(-1)?.length ?? 0);
}

function dateOfParts(parts: readonly (string | undefined)[]): DateTime | undefined {
  const [years = '', , , , , , fraction] = parts;
  const [written = 0, month = 0, day = 0, hour = 0, minute = 0, second = 0] = parts.map((part) => Number(part ?? 0));
  const isZero = written + month + day + hour + minute + second === 0;
  const year = years.length !== 2 || isZero ? written : written + (written < 70 ? 2000 : 1900);
  if (year > 9999 || month > 12 || day > 31 || hour > 23 || minute > 59 || second > 59) return undefined;
  return { year, month, day, hour, minute, second, microsecond: microsecondsOf(fraction) };
}

/** Whether the month has the day. Unlike in the proleptic Gregorian calendar, the year 0 is no leap year. */
export function isInMonth({ year, month, day }: DateTime): boolean {
  return month === 0 || day <= 28 || day <= daysInMonth(year || 1, month);
}

function microsecondsOf(fraction = ''): number {
  return Number(fraction.slice(0, 6).padEnd(6, '0'));
}

/** A number is a date if its digits, with zeros before them, are YYMMDD or YYYYMMDD, with or without hhmmss. */
export function dateOfNumber(number: Decimal): DateTime | undefined {
  if (number.unscaled < 0n) return undefined;
  const [whole = '', fraction] = number.toString().split('.');
  if (whole === '0') return { ...ZERO_DATE, microsecond: microsecondsOf(fraction) };
  const length = [6, 8, 12, 14].find((candidate) => whole.length <= candidate);
  if (length === undefined || whole.length === 7) return undefined;
  const digits = whole.padStart(length, '0');
  // The numbers before the first of January of 2000 and of 1970 are no dates.
  const isShort = length === 6 || length === 12;
  if (isShort && /^[07]0(00|0100)/.test(digits)) return undefined;
  return dateOfDigits(digits, fraction);
}

/**
 * Reads `[days] hours:minutes[:seconds]`, hhmmss, or the time of a date.
 * @returns microseconds, without a range check; `undefined` if the text does not begin with a time
 */
export function timeOfText(given: string): Parsed<number> | undefined {
  const text = given.trim();
  if (beginsWithDate(text)) {
    const date = dateOfText(text);
    if (date === undefined || !isInMonth(date.value)) return undefined;
    return { value: timeOfDay(date.value), hasRest: date.hasRest };
  }
  const [, , days = 0, first, minutes] = DELIMITED_TIME.exec(text) ?? [];
  const isTooLarge = Number(days) > TIME_PART_MAX || (minutes !== undefined && Number(first) > TIME_PART_MAX);
  return isTooLarge ? undefined : timeOfParts(text);
}

/** Whether a text that stands for a time begins with a date. */
export function beginsWithDate(text: string): boolean {
  return /^\s*(-?\d{12}|\d{8}T|\d+\D\d+\D\d+[ T]+\d|\d+[-/]\d+[-/]\d+[ T]+\S|\d+-\d+-\d+$)/.test(text);
}

function timeOfParts(text: string): Parsed<number> | undefined {
  const [all, sign, days, first = '', minutes, seconds = 0, fraction] = DELIMITED_TIME.exec(text) ?? [];
  if (all === undefined || /^e[+-]?\d/i.test(text.slice(all.length))) return undefined;
  const parts =
    days === undefined && minutes === undefined
      ? [first.slice(0, -4), first.slice(-4, -2), first.slice(-2)]
      : [Number(days ?? 0) * 24 + Number(first), minutes ?? 0, seconds];
  const [hour, minute, second] = parts.map(Number) as [number, number, number];
  if (minute > 59 || second > 59) return undefined;
  const us = ((hour * 60 + minute) * 60 + second) * 1_000_000 + microsecondsOf(fraction);
  return { value: sign === '-' ? -us : us, hasRest: all.length < text.length };
}

function timeOfDay({ hour, minute, second, microsecond }: DateTime): number {
  return ((hour * 60 + minute) * 60 + second) * 1_000_000 + microsecond;
}

/**
 * A positive number with 8 to 14 digits is a date. Any other number is hours, followed by mmss.
 * @returns microseconds, without a range check; `undefined` if the number is no time
 */
export function timeOfNumber(number: Decimal): number | undefined {
  const whole = number.truncate(0).unscaled;
  if (whole < 10n ** 7n || whole >= 10n ** 14n) return timeOfParts(number.toString())?.value;
  const date = whole < 10_000_101n ? undefined : dateOfNumber(number);
  return date === undefined ? undefined : timeOfDay(date);
}
