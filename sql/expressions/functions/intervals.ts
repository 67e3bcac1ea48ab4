import { unsupported } from '#kit/sql/errors';
import { type DateTime, daysInMonth, fromMilliseconds, toMilliseconds } from '#sql/values/dates';

const UNIT_MS: Readonly<Record<string, number>> = {
  SECOND: 1_000,
  MINUTE: 60_000,
  HOUR: 3_600_000,
  DAY: 86_400_000,
  WEEK: 7 * 86_400_000,
};
const UNIT_MONTHS: Readonly<Record<string, number>> = { MONTH: 1, QUARTER: 3, YEAR: 12 };

/** @returns `undefined` if the result is after the year 9999, or before 0 */
export function addInterval(date: DateTime, amount: string, unit: string, sign: 1 | -1): DateTime | undefined {
  const count = (Number.parseFloat(amount) || 0) * sign;
  const found =
    UNIT_MONTHS[unit] === undefined
      ? addTime(date, count, unit)
      : addMonths(date, Math.round(count) * UNIT_MONTHS[unit]);
  return found.year >= 0 && found.year <= 9999 ? found : undefined;
}

function addTime(date: DateTime, count: number, unit: string): DateTime {
  if (unit === 'MICROSECOND') {
    const all = date.microsecond + Math.round(count);
    const seconds = Math.floor(all / 1_000_000);
    return { ...addTime({ ...date, microsecond: 0 }, seconds, 'SECOND'), microsecond: all - seconds * 1_000_000 };
  }
  const ms = UNIT_MS[unit];
  if (ms === undefined) throw unsupported(`the unit ${unit} of an interval`);
  const whole = unit === 'SECOND' ? count : Math.round(count);
  return fromMilliseconds(toMilliseconds(date) + whole * ms, date.microsecond % 1_000);
}

/** If the resulting month is too short, the day is clamped to its last day. */
function addMonths(date: DateTime, months: number): DateTime {
  const all = date.year * 12 + date.month - 1 + months;
  const [year, month] = [Math.floor(all / 12), (((all % 12) + 12) % 12) + 1];
  return { ...date, year, month, day: Math.min(date.day, daysInMonth(year, month)) };
}

/** Counts the whole units of time (such as days) from `from` to `to`, as `TIMESTAMPDIFF` does. */
export function unitsBetween(from: DateTime, to: DateTime, unit: string): bigint {
  const ms = UNIT_MS[unit];
  const difference = toMilliseconds(to) - toMilliseconds(from);
  if (unit === 'MICROSECOND')
    return BigInt(difference) * 1_000n + BigInt((to.microsecond % 1_000) - (from.microsecond % 1_000));
  if (ms !== undefined) return BigInt(Math.trunc(difference / ms));
  const perUnit = UNIT_MONTHS[unit];
  if (perUnit === undefined) throw unsupported(`the unit ${unit} of an interval`);
  const sign = difference < 0 ? -1 : 1;
  const [early, late] = sign > 0 ? [from, to] : [to, from];
  const months = late.year * 12 + late.month - early.year * 12 - early.month;
  const inMonth = (date: DateTime): number => toMilliseconds({ ...date, year: 2000, month: 1 });
  const whole = inMonth(late) < inMonth(early) ? months - 1 : months;
  return BigInt(Math.trunc(whole / perUnit) * sign);
}
