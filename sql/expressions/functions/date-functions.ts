import { toInteger, toText } from '#sql/values/convert';
import {
  type DateTime,
  dayNumber,
  daysInMonth,
  formatDate,
  formatDateTime,
  fromMilliseconds,
  parseDateTime,
  toMilliseconds,
} from '#sql/values/dates';
import { Decimal } from '#kit/sql/decimal';
import { DATE, DATETIME, INTEGER, type SqlType, TEXT, decimalType, isTemporal } from '#sql/values/sql-type';
import type { Value } from '#kit/sql/value';

import type { SessionFacts } from '../compile-context';
import { type Expression, constant, convertedTo, derived } from '../expression';
import { type SqlFunction, strict } from './define-function';
import { formatWithPattern, weekOf } from './date-format';
import { addInterval, unitsBetween } from './intervals';

/** Defines a function of one date. It returns NULL if its argument is not a valid date. */
function ofDate(type: SqlType, compute: (date: DateTime) => Value): SqlFunction {
  return strict(['text'], type, (text) => {
    const date = parseDateTime(text);
    return date === undefined ? null : compute(date);
  });
}

const part = (read: (date: DateTime) => number): SqlFunction => ofDate(INTEGER, (date) => BigInt(read(date)));

/** `HOUR`, `MINUTE` and `SECOND`, which accept a `TIME` as well as a date. */
function partOfTime(read: (date: DateTime) => number, unit: RegExp): SqlFunction {
  return strict(['text'], INTEGER, (text) => {
    const date = parseDateTime(text);
    if (date !== undefined) return BigInt(read(date));
    const found = unit.exec(text);
    return found === null ? null : BigInt(found[1]!);
  });
}

/** The day of the week, from 0 for Sunday to 6. */
function weekday(date: DateTime): number {
  return (dayNumber(date) + 4 + 7 * 200_000) % 7;
}

function now(
  scaleOf: (operand: Expression | undefined) => number,
  format: (date: DateTime, scale: number) => string,
  type: SqlType,
): SqlFunction {
  return {
    count: [0, 1],
    call([operand], { startedAtMs }: SessionFacts) {
      const scale = scaleOf(operand);
      return constant(format(fromMilliseconds(startedAtMs), scale), type.kind === 'date' ? type : { ...type, scale });
    },
  };
}

const scaleOfArgument = (operand: Expression | undefined): number =>
  operand === undefined ? 0 : Number(toInteger(operand.evaluate([]) ?? 0n));
const present = now(scaleOfArgument, formatDateTime, DATETIME);
const today = now(() => 0, formatDate, DATE);
const timeOfDay = now(scaleOfArgument, (date, scale) => formatDateTime(date, scale).slice(11), {
  kind: 'time',
  scale: 0,
});

/** `DATE_ADD` and `DATE_SUB`. The result type depends on the unit: adding hours to a date gives a datetime. */
function dateStep(sign: 1 | -1): SqlFunction {
  return {
    count: [3, 3],
    call([date, amount, unit]) {
      const name = toText(unit!.evaluate([])!);
      const hasTime = /HOUR|MINUTE|SECOND/.test(name);
      const { kind, scale = 0 } = date!.type;
      const type: SqlType =
        kind === 'date' && !hasTime
          ? DATE
          : kind === 'date' || kind === 'datetime'
            ? { kind: 'datetime', scale: name.includes('MICRO') ? 6 : scale }
            : TEXT;
      return derived(type, [date!, amount!], (row) => {
        const [from, by] = [date!.evaluate(row), amount!.evaluate(row)];
        const parsed = from === null || by === null ? undefined : parseDateTime(toText(from));
        if (parsed === undefined) return null;
        const found = addInterval(parsed, toText(by!, amount!.type), name, sign);
        if (found === undefined) return null;
        const isDate = type.kind === 'date' || (type.kind === 'text' && !hasTime && !toText(from!).includes(':'));
        return isDate
          ? formatDate(found)
          : formatDateTime(found, type.kind === 'datetime' ? type.scale! : found.microsecond > 0 ? 6 : 0);
      });
    },
  };
}

const secondsSince1970: SqlFunction = {
  count: [0, 1],
  call([date], { startedAtMs }) {
    if (date === undefined) return constant(BigInt(Math.floor(startedAtMs / 1_000)), INTEGER);
    const scale = isTemporal(date.type) ? (date.type.scale ?? 0) : 0;
    return derived(scale === 0 ? INTEGER : decimalType(scale), [date], (row) => {
      const value = date.evaluate(row);
      const parsed = value === null ? undefined : parseDateTime(toText(value));
      if (parsed === undefined) return null;
      const seconds = BigInt(Math.floor(toMilliseconds(parsed) / 1_000));
      return scale === 0 ? seconds : new Decimal(seconds * 1_000_000n + BigInt(parsed.microsecond), 6).truncate(scale);
    });
  },
};

const dayOfMonth = part(({ day }) => day);

export const DATE_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  NOW: present,
  CURRENT_TIMESTAMP: present,
  LOCALTIME: present,
  LOCALTIMESTAMP: present,
  UTC_TIMESTAMP: present,
  SYSDATE: present,
  CURDATE: today,
  CURRENT_DATE: today,
  UTC_DATE: today,
  CURTIME: timeOfDay,
  CURRENT_TIME: timeOfDay,
  DATE: { count: [1, 1], call: ([operand]) => convertedTo(DATE, operand!) },
  TIME: {
    count: [1, 1],
    call: ([operand]) => convertedTo({ kind: 'time', scale: operand!.type.scale ?? 0 }, operand!),
  },
  TIMESTAMP: {
    count: [1, 1],
    call: ([operand]) => convertedTo({ kind: 'datetime', scale: operand!.type.scale ?? 0 }, operand!),
  },
  YEAR: part(({ year }) => year),
  QUARTER: part(({ month }) => Math.ceil(month / 3)),
  MONTH: part(({ month }) => month),
  DAY: dayOfMonth,
  DAYOFMONTH: dayOfMonth,
  DAYOFWEEK: part((date) => weekday(date) + 1),
  WEEKDAY: part((date) => (weekday(date) + 6) % 7),
  DAYOFYEAR: part((date) => dayNumber(date) - dayNumber({ ...date, month: 1, day: 1 }) + 1),
  WEEK: strict(
    ['text', 'count'],
    INTEGER,
    (text, mode = 0) => {
      const date = parseDateTime(text);
      return date === undefined ? null : BigInt(weekOf(date, mode).week);
    },
    [1, 2],
  ),
  HOUR: partOfTime(({ hour }) => hour, /^-?(\d+):/),
  MINUTE: partOfTime(({ minute }) => minute, /^-?\d+:(\d+)/),
  SECOND: partOfTime(({ second }) => second, /^-?\d+:\d+:(\d+)/),
  MICROSECOND: part(({ microsecond }) => microsecond),
  LAST_DAY: ofDate(DATE, (date) => formatDate({ ...date, day: daysInMonth(date.year, date.month) })),
  TO_DAYS: part((date) => dayNumber(date) + 719_528),
  DAYNAME: ofDate(TEXT, (date) => formatWithPattern(date, '%W')),
  MONTHNAME: ofDate(TEXT, (date) => formatWithPattern(date, '%M')),
  DATE_FORMAT: strict(['text', 'text'], TEXT, (text, pattern) => {
    const date = parseDateTime(text);
    return date === undefined ? null : formatWithPattern(date, pattern);
  }),
  DATEDIFF: strict(['text', 'text'], INTEGER, (left, right) => {
    const [first, second] = [parseDateTime(left), parseDateTime(right)];
    return first === undefined || second === undefined ? null : BigInt(dayNumber(first) - dayNumber(second));
  }),
  DATE_ADD: dateStep(1),
  DATE_SUB: dateStep(-1),
  TIMESTAMPADD: {
    count: [3, 3],
    call: ([unit, amount, date], session) => dateStep(1).call([date!, amount!, unit!], session),
  },
  TIMESTAMPDIFF: strict(['text', 'text', 'text'], INTEGER, (unit, from, to) => {
    const [first, second] = [parseDateTime(from), parseDateTime(to)];
    return first === undefined || second === undefined ? null : unitsBetween(first, second, unit);
  }),
  UNIX_TIMESTAMP: secondsSince1970,
  FROM_UNIXTIME: strict(['double'], DATETIME, (seconds) =>
    seconds < 0 ? null : formatDateTime(fromMilliseconds(Math.floor(seconds) * 1_000), 0),
  ),
};
