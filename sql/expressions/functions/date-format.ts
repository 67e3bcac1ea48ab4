import { spend } from '#sql/limits/work';
import { type DateTime, dayNumber } from '#sql/values/dates';

const MONTHS = 'January February March April May June July August September October November December'.split(' ');
const DAYS = 'Sunday Monday Tuesday Wednesday Thursday Friday Saturday'.split(' ');

function weekday(date: Pick<DateTime, 'year' | 'month' | 'day'>): number {
  return (((dayNumber(date) + 4) % 7) + 7) % 7;
}

/**
 * The week of a date, and the year to which the week belongs.
 * @param mode the mode of MySQL's `WEEK`. Bit 0: weeks begin on Monday. Bit 1: weeks count from 1, not from 0. Bit 2:
 *   inverts the rule for the first week
 */
export function weekOf(date: DateTime, mode: number): { readonly week: number; readonly year: number } {
  const isMondayFirst = (mode & 1) !== 0;
  // Week 1 is the first week with at least 4 days in the year if weeks begin on Monday, and otherwise the first full
  // week. Bit 2 swaps these rules.
  const needsFourDays = isMondayFirst !== ((mode & 4) !== 0);
  const countsFromOne = (mode & 2) !== 0;
  const startOf = (year: number): number => {
    const first = { year, month: 1, day: 1 };
    const offset = (weekday(first) + (isMondayFirst ? 6 : 0)) % 7;
    const belongs = needsFourDays ? offset <= 3 : offset === 0;
    return dayNumber(first) - offset + (belongs ? 0 : 7);
  };
  const day = dayNumber(date);
  if (day < startOf(date.year)) {
    if (!countsFromOne) return { week: 0, year: date.year };
    return { week: Math.floor((day - startOf(date.year - 1)) / 7) + 1, year: date.year - 1 };
  }
  if (countsFromOne && day >= startOf(date.year + 1)) return { week: 1, year: date.year + 1 };
  return { week: Math.floor((day - startOf(date.year)) / 7) + 1, year: date.year };
}

const two = (value: number): string => String(value).padStart(2, '0');
const hourOf12 = (hour: number): number => ((hour + 11) % 12) + 1;
const ordinal = (day: number): string => (day > 10 && day < 14 ? 'th' : (['th', 'st', 'nd', 'rd'][day % 10] ?? 'th'));

const PARTS: Readonly<Record<string, (date: DateTime) => string>> = {
  a: (date) => DAYS[weekday(date)]!.slice(0, 3),
  b: ({ month }) => MONTHS[month - 1]!.slice(0, 3),
  c: ({ month }) => String(month),
  D: ({ day }) => `${day}${ordinal(day)}`,
  d: ({ day }) => two(day),
  e: ({ day }) => String(day),
  f: ({ microsecond }) => String(microsecond).padStart(6, '0'),
  H: ({ hour }) => two(hour),
  h: ({ hour }) => two(hourOf12(hour)),
  I: ({ hour }) => two(hourOf12(hour)),
  i: ({ minute }) => two(minute),
  j: (date) => String(dayNumber(date) - dayNumber({ ...date, month: 1, day: 1 }) + 1).padStart(3, '0'),
  k: ({ hour }) => String(hour),
  l: ({ hour }) => String(hourOf12(hour)),
  M: ({ month }) => MONTHS[month - 1]!,
  m: ({ month }) => two(month),
  p: ({ hour }) => (hour < 12 ? 'AM' : 'PM'),
  r: (date) => formatWithPattern(date, '%h:%i:%s %p'),
  S: ({ second }) => two(second),
  s: ({ second }) => two(second),
  T: (date) => formatWithPattern(date, '%H:%i:%s'),
  U: (date) => two(weekOf(date, 0).week),
  u: (date) => two(weekOf(date, 1).week),
  V: (date) => two(weekOf(date, 2).week),
  v: (date) => two(weekOf(date, 3).week),
  W: (date) => DAYS[weekday(date)]!,
  w: (date) => String(weekday(date)),
  X: (date) => String(weekOf(date, 2).year).padStart(4, '0'),
  x: (date) => String(weekOf(date, 3).year).padStart(4, '0'),
  Y: ({ year }) => String(year).padStart(4, '0'),
  y: ({ year }) => two(year % 100),
};

/** The month 0 has no name, and the zero date has no position in a week or a year. */
export function canFormat({ year, month }: DateTime, pattern: string): boolean {
  return month > 0 || !(year === 0 ? /%[abjMUuVvWwXx]/ : /%[bM]/).test(pattern.replaceAll('%%', ''));
}

/** The steps for each character of a pattern. */
const PATTERN_STEPS = 24;

/** Implements `DATE_FORMAT`, with patterns such as `%Y-%m-%d`. An unknown character after `%` is printed as it is. */
export function formatWithPattern(date: DateTime, pattern: string): string {
  spend(PATTERN_STEPS * pattern.length);
  return pattern.replace(/%([^])/g, (_, letter: string) => PARTS[letter]?.(date) ?? letter);
}
