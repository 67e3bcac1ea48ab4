/** Dates and times of the Gregorian calendar, from the year 0 to 9999. All times are in UTC. */
export interface DateTime {
  readonly year: number;
  readonly month: number;
  readonly day: number;
  readonly hour: number;
  readonly minute: number;
  readonly second: number;
  readonly microsecond: number;
}

/** `0000-00-00 00:00:00`. A column can store it, but date arithmetic gives NULL for it. */
export const ZERO_DATE: DateTime = { year: 0, month: 0, day: 0, hour: 0, minute: 0, second: 0, microsecond: 0 };

const MS_PER_DAY = 86_400_000;

const DELIMITED =
  /^\s*(\d{4}|\d{2})[-/.](\d{1,2})[-/.](\d{1,2})(?:[ T]+(\d{1,2}):(\d{1,2})(?::(\d{1,2})(?:\.(\d*))?)?)?\s*(?:Z\s*)?$/;
const COMPACT = /^\s*(\d{4})(\d{2})(\d{2})(?:(\d{2})(\d{2})(\d{2}))?\s*$/;

/** @returns `undefined` if the text is no date that exists */
export function parseDateTime(text: string): DateTime | undefined {
  const found = DELIMITED.exec(text) ?? COMPACT.exec(text);
  if (found === null) return undefined;
  const [, years = '', month, day, hour = 0, minute = 0, second = 0, fraction = ''] = found;
  const year = years.length === 4 ? Number(years) : Number(years) + (Number(years) < 70 ? 2000 : 1900);
  const microsecond = Number(fraction.slice(0, 6).padEnd(6, '0'));
  const time = { hour: Number(hour), minute: Number(minute), second: Number(second), microsecond };
  const parsed = { year, month: Number(month), day: Number(day), ...time };
  return exists(parsed) ? parsed : undefined;
}

function exists({ year, month, day, hour, minute, second }: DateTime): boolean {
  return (
    month >= 1 && month <= 12 && day >= 1 && day <= daysInMonth(year, month) && hour < 24 && minute < 60 && second < 60
  );
}

export function daysInMonth(year: number, month: number): number {
  return new Date(dayNumber({ year, month: month + 1, day: 0 }) * MS_PER_DAY).getUTCDate();
}

/**
 * Days since 1970-01-01. A month or day outside of its range carries over: day 0 is the last day of the previous month.
 */
export function dayNumber({ year, month, day }: Pick<DateTime, 'year' | 'month' | 'day'>): number {
  const date = new Date(0);
  date.setUTCFullYear(year, month - 1, day);
  return Math.round(date.getTime() / MS_PER_DAY);
}

/** Milliseconds since 1970, rounded down. */
export function toMilliseconds(date: DateTime): number {
  const { hour, minute, second, microsecond } = date;
  return dayNumber(date) * MS_PER_DAY + ((hour * 60 + minute) * 60 + second) * 1_000 + Math.floor(microsecond / 1_000);
}

export function fromMilliseconds(ms: number, microsecondsMore = 0): DateTime {
  const date = new Date(ms);
  return {
    year: date.getUTCFullYear(),
    month: date.getUTCMonth() + 1,
    day: date.getUTCDate(),
    hour: date.getUTCHours(),
    minute: date.getUTCMinutes(),
    second: date.getUTCSeconds(),
    microsecond: date.getUTCMilliseconds() * 1_000 + microsecondsMore,
  };
}

function padded(value: number, length = 2): string {
  return String(value).padStart(length, '0');
}

export function formatDate({ year, month, day }: DateTime): string {
  return `${padded(year, 4)}-${padded(month)}-${padded(day)}`;
}

/** @param scale digits of the fraction of a second; the rest is cut off */
export function formatDateTime(date: DateTime, scale: number): string {
  const fraction = scale > 0 ? `.${padded(date.microsecond, 6).slice(0, scale)}` : '';
  return `${formatDate(date)} ${padded(date.hour)}:${padded(date.minute)}:${padded(date.second)}${fraction}`;
}

/** Rounds the fraction of a second, as a column with fewer digits stores it. */
export function roundFraction(date: DateTime, scale: number): DateTime {
  const unit = 10 ** (6 - scale);
  const microsecond = Math.round(date.microsecond / unit) * unit;
  if (microsecond < 1_000_000) return { ...date, microsecond };
  return fromMilliseconds(toMilliseconds({ ...date, microsecond: 0 }) + 1_000);
}
