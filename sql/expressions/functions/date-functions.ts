import { Decimal } from '#kit/sql/decimal';
import { sqlError } from '#kit/sql/errors';
import { TIME_MAX_US, formatTime, parseTime } from '#kit/sql/times';
import type { Value } from '#kit/sql/value';
import {
  formatClampedTime,
  textToParse,
  timePart,
  toDateParts,
  toDecimal,
  toInteger,
  toText,
  toTime,
} from '#sql/values/convert';
import {
  type DateTime,
  ZERO_DATE,
  dayNumber,
  daysInMonth,
  formatDate,
  formatDateTime,
  fromMilliseconds,
  toMilliseconds,
} from '#sql/values/dates';
import { beginsWithDate, dateOfText, fractionDigits, hasTimeOfDay, timeOfText } from '#sql/values/parse-temporal';
import { DATE, DATETIME, INTEGER, type SqlType, type TypeKind, decimalType, isString } from '#sql/values/sql-type';

import { asDate, cast } from '../cast';
import type { SessionContext } from '../compile-context';
import { type Expression, constant, deriveExpression, valueIfConstant } from '../expression';
import { INT, integerType } from '../integer-types';
import { incorrectDate } from '../invalid-values';
import { COERCIBLE_TEXT } from '../strings';
import { canWarn, isParsedAsNumber, warn } from '../warnings';
import { canFormat, formatWithPattern, weekOf } from './date-format';
import { type SqlFunction, strict } from './define-function';
import { type Interval, addInterval, fieldsOf, intervalOf, unitsBetween } from './intervals';
import { convertTimeZone, findTimeZone } from './time-zones';

type NotNull = Exclude<Value, null>;

/** Reads a date. @returns `null`, with a warning, if the value is no date */
type DateReader = (value: NotNull, allowsZero?: boolean) => DateTime | null;

function readerOf(session: SessionContext): DateReader {
  return (value, allowsZero = false) => {
    const date = toDateParts(value);
    const isValid = date !== undefined && (allowsZero || (date.month > 0 && date.day > 0));
    return isValid ? date : warn(session, incorrectDate(value));
  };
}

/** Defines a function of dates that returns NULL if any argument is NULL. */
function ofDates(
  type: SqlType,
  count: SqlFunction['count'],
  compute: (read: DateReader, ...values: NotNull[]) => Value,
): SqlFunction {
  return {
    count,
    call(given, session, name) {
      const operands = name === 'EXTRACT' ? given : given.map(asDate);
      const read = readerOf(session);
      const found = strict(['value'] as 'value'[], type, (...values) => compute(read, ...values)).call(
        operands,
        session,
        name,
      );
      return operands.some((operand) => isString(operand.type) && !operand.isConstant)
        ? canWarn(found, session)
        : found;
    },
  };
}

/** @param allowsZero whether the function accepts a date whose month or day is 0 */
function ofDate(type: SqlType, compute: (date: DateTime) => Value, allowsZero = false): SqlFunction {
  return ofDates(type, [1, 1], (read, value) => {
    const date = read(value!, allowsZero);
    return date === null ? null : compute(date);
  });
}

/** Defines a function of a date whose day may be 0. */
function ofMonth(type: SqlType, compute: (date: DateTime) => Value): SqlFunction {
  return ofDates(type, [1, 1], (read, value) => {
    const date = read(value!, (toDateParts(value!)?.month ?? 0) > 0);
    return date === null ? null : compute(date);
  });
}

const part = (digits: number, read: (date: DateTime) => number, allowsZero = false): SqlFunction =>
  ofDate(integerType(digits), (date) => BigInt(read(date)), allowsZero);

/** The fields of a `TIME`, or of the time of day of a date. The hour can be greater than 23. */
function timeOf(text: string | null): (DateTime & { readonly isNegative: boolean }) | undefined {
  if (text === null) return undefined;
  const [hour, minute, second, microsecond] = text.match(/\d+/g)!.map(Number) as [number, number, number, number];
  return { ...ZERO_DATE, hour, minute, second, microsecond, isNegative: text[0] === '-' };
}

function partOfTime(field: keyof DateTime): SqlFunction {
  const { count, call } = strict(['value'], INT, (value) => {
    const time = timeOf(toTime(value, 6));
    return time === undefined ? null : BigInt(time[field]);
  });
  return { count, call: (operands, ...rest) => call(operands.map(asTime), ...rest) };
}

function asTime(operand: Expression): Expression {
  if (!isString(operand.type)) return operand;
  return deriveExpression(operand.type, [operand], (row) => {
    const value = operand.evaluate(row);
    return value === null ? null : timePart(value, operand.type);
  });
}

/** Like `toTime`, but a text can exceed the range of `TIME`. */
function toDuration(value: NotNull): string | null {
  const us = typeof value === 'string' ? timeOfText(value)?.value : undefined;
  return us !== undefined && Number.isSafeInteger(us) ? formatTime(us, 6) : toTime(value, 6);
}

/** Whether `EXTRACT` reads its operand as a time. As in MariaDB, that depends on the unit, too. */
function isExtractedAsTime(value: NotNull, fields: readonly string[]): boolean {
  if (fields[0] === 'YEAR') return false;
  const text = textToParse(value).trim();
  // Colons can also separate the parts of a date, but here they mean a time.
  if (/^-?\d+:\d+:\d+(\.\d*)?$/.test(text)) return true;
  if (typeof value !== 'string') return toDateParts(value) === undefined;
  if (fields[0] !== 'DAY') return !beginsWithDate(text);
  const hasDateForm = fields.length === 1 ? /^-?\d+([-/.]\d+[-/.]\d+\D*)?$/ : /^\d{7,}$/;
  return !hasDateForm.test(text) && toDateParts(value) === undefined;
}

/** `EXTRACT`. For a compound unit, the digits of the fields are joined: `YEAR_MONTH` gives 202402. */
const extract: SqlFunction = {
  count: [2, 2],
  call([unit, operand], session, name) {
    const fields = fieldsOf(toText(unit!.evaluate([])!));
    // Unlike `HOUR()`, `EXTRACT` divides a duration into days and hours, and keeps its sign.
    if (fields.length === 1 && !/DAY|HOUR|MINUTE|SECOND/.test(fields[0]!))
      return DATE_FUNCTIONS[fields[0]!]!.call([operand!], session, fields[0]!);
    return ofDates(fields.length > 1 && fields.includes('MICROSECOND') ? INTEGER : INT, [1, 1], (read, value) => {
      const isTime = isExtractedAsTime(value!, fields);
      const time = isTime ? timeOf(toDuration(value!)) : undefined;
      const date =
        time === undefined ? read(value!, true) : { ...time, day: Math.floor(time.hour / 24), hour: time.hour % 24 };
      if (date === null) return null;
      const digits = fields.map((field) =>
        String(date[field.toLowerCase() as keyof DateTime]).padStart(field === 'MICROSECOND' ? 6 : 2, '0'),
      );
      return BigInt(digits.join('')) * (time?.isNegative === true ? -1n : 1n);
    }).call([operand!], session, name);
  },
};

/**
 * The digits of the fraction of a second that an argument can have.
 * @param readAs `time` if the argument is read as a time
 */
export function secondsScale(operand: Expression, readAs: TypeKind = 'datetime'): number {
  const { kind, scale } = operand.type;
  if (!isString(operand.type)) return Math.min(6, scale ?? (kind === 'double' ? 6 : 0));
  const value = valueIfConstant(operand);
  if (value === null) return 0;
  if (value === undefined) return 6;
  const text = textToParse(readAs === 'time' ? timePart(value, operand.type) : value);
  // As in MariaDB, a text that cannot be read has as many digits as any text.
  if ((readAs === 'time' ? timeOfText(text) : dateOfText(text)) === undefined) return 6;
  return fractionDigits(text, readAs);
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
    call([operand], { startedAtMs }: SessionContext) {
      const scale = scaleOf(operand);
      if (scale < 0 || scale > 6) throw sqlError('ER_TOO_BIG_PRECISION', `Too-big precision ${scale}. Maximum is 6.`);
      return constant(format(fromMilliseconds(startedAtMs), scale), type.kind === 'date' ? type : { ...type, scale });
    },
  };
}

const scaleOfArgument = (operand: Expression | undefined): number =>
  operand === undefined ? 0 : Number(toInteger(valueIfConstant(operand) ?? 0n));
const present = now(scaleOfArgument, formatDateTime, DATETIME);
const today: SqlFunction = { ...now(() => 0, formatDate, DATE), count: [0, 0] };
const timeOfDay = now(scaleOfArgument, (date, scale) => formatDateTime(date, scale).slice(11), {
  kind: 'time',
  scale: 0,
});

/** `DATE_ADD` and `DATE_SUB`. The result type depends on the unit: adding hours to a date gives a datetime. */
function dateStep(sign: 1 | -1): SqlFunction {
  return {
    count: [3, 3],
    call([date, amount, unitName], session) {
      const unit = toText(unitName!.evaluate([])!);
      const hasTime = /HOUR|MINUTE|SECOND/.test(unit);
      const digits = scaleOfAmount(amount!, unit);
      const type = typeOfStep(date!.type, hasTime, digits);
      const ownDigits = secondsScale(date!);
      const scale = type.scale ?? Math.max(digits, ownDigits);
      const read = readerOf(session);

      const stepTime = (from: string, interval: Interval): Value => {
        const us = parseTime(from)! + sign * Number(interval.us);
        if (interval.months !== 0 || Math.abs(us) >= TIME_MAX_US + 1e6) return warnOfOverflow(session);
        return formatTime(us, scale);
      };
      const stepDate = (from: NotNull, interval: Interval): Value => {
        const start = read(from);
        if (start === null) return null;
        const end = addInterval(start, interval, sign);
        if (end === undefined) return warnOfOverflow(session);
        if (type.kind === 'date') return formatDate(end);
        // A text gets a time of day only if it had one, or if the unit has one.
        if (type.kind === 'text' && !hasTime && !hasTimeOfDay(textToParse(from))) return formatDate(end);
        return formatDateTime(end, scale);
      };

      const found = deriveExpression(type, [date!, amount!], (row) => {
        const from = date!.evaluate(row);
        const by = amount!.evaluate(row);
        if (from === null || by === null) return null;
        const interval = intervalOf(by, amount!.type, unit);
        if (interval === undefined) return null;
        return type.kind === 'time' ? stepTime(from as string, interval) : stepDate(from, interval);
      });
      return canWarn(found, session);
    },
  };
}

/** The digits of the fraction of a second that the amount of an `INTERVAL` can have. */
function scaleOfAmount(amount: Expression, unit: string): number {
  if (unit.endsWith('MICROSECOND')) return 6;
  if (unit !== 'SECOND') return 0;
  if (isParsedAsNumber(amount.type)) return 6;
  if (isString(amount.type)) return 0;
  return secondsScale(amount);
}

function warnOfOverflow(session: SessionContext): null {
  return warn(session, sqlError('ER_DATETIME_FUNCTION_OVERFLOW', 'Datetime function: datetime field overflow'));
}

function typeOfStep({ kind, scale = 0 }: SqlType, hasTime: boolean, digits: number): SqlType {
  if (kind === 'date' && !hasTime) return DATE;
  if (kind !== 'date' && kind !== 'datetime' && kind !== 'time')
    return { ...COERCIBLE_TEXT, declared: { name: 'char', length: 29 } };
  return { kind: kind === 'time' ? 'time' : 'datetime', scale: Math.max(scale, digits) };
}

function converting(kind: 'date' | 'time' | 'datetime'): SqlFunction {
  return {
    count: [1, 1],
    call: ([operand], session) =>
      cast(operand!, kind === 'date' ? DATE : { kind, scale: secondsScale(operand!, kind) }, undefined, session),
  };
}

const fromSecondsSince1970: SqlFunction = {
  count: [1, 2],
  call([seconds, pattern], session, name) {
    const scale = isString(seconds!.type) ? 6 : secondsScale(seconds!);
    const omitsZeroFraction = isString(seconds!.type) || seconds!.type.kind === 'double';
    const type: SqlType = { kind: 'datetime', scale, ...(omitsZeroFraction && { omitsZeroFraction }) };
    const date = strict(['value'], type, (value) => {
      const us = toDecimal(value, seconds!.type).truncate(6).round(6).unscaled;
      const found =
        us < 0n || us / 1_000_000n > UNIX_SECONDS_MAX
          ? undefined
          : addInterval(fromMilliseconds(0), { months: 0, us }, 1);
      if (found === undefined) return null;
      return formatDateTime(found, omitsZeroFraction && found.microsecond === 0 ? 0 : scale);
    }).call([seconds!], session, name);
    return pattern === undefined ? date : formatted.call([date, pattern], session, name);
  },
};

const formatted = ofDates(COERCIBLE_TEXT, [2, 2], (read, value, pattern) => {
  const date = read(value!, true);
  if (date === null || !canFormat(date, toText(pattern!))) return null;
  return formatWithPattern(date, toText(pattern!));
});

/** The end of the range of `UNIX_TIMESTAMP` and `FROM_UNIXTIME` in MySQL, which is in the year 3001. */
const UNIX_SECONDS_MAX = 32_536_771_199n;

const secondsSince1970: SqlFunction = {
  count: [0, 1],
  call([date], { startedAtMs }) {
    if (date === undefined) return constant(BigInt(Math.floor(startedAtMs / 1_000)), INTEGER);
    const scale = secondsScale(date);
    return deriveExpression(scale === 0 ? INTEGER : decimalType(scale), [date], (row) => {
      const value = date.evaluate(row);
      const parsed = value === null ? undefined : toDateParts(value);
      if (parsed === undefined || parsed.month === 0 || parsed.day === 0) return null;
      const seconds = BigInt(Math.floor(toMilliseconds(parsed) / 1_000));
      if (seconds < 0n || seconds > UNIX_SECONDS_MAX) return null;
      return scale === 0 ? seconds : new Decimal(seconds * 1_000_000n + BigInt(parsed.microsecond), 6).truncate(scale);
    });
  },
};

/** `CONVERT_TZ`. An unknown zone gives NULL. */
const inOtherZone: SqlFunction = {
  count: [3, 3],
  call(operands, session, name) {
    const scale = secondsScale(operands[0]!);
    return ofDates({ kind: 'datetime', scale }, [3, 3], (read, value, ...names) => {
      const [from, to] = names.map((zone) => findTimeZone(toText(zone)));
      if (from === undefined || to === undefined) return null;
      const date = read(value!);
      return date === null ? null : formatDateTime(convertTimeZone(date, from, to), scale);
    }).call(operands, session, name);
  },
};

const dayOfMonth = part(2, ({ day }) => day, true);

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
  UTC_TIME: timeOfDay,
  DATE: converting('date'),
  TIME: converting('time'),
  TIMESTAMP: converting('datetime'),
  EXTRACT: extract,
  YEAR: part(4, ({ year }) => year, true),
  QUARTER: part(1, ({ month }) => Math.ceil(month / 3), true),
  MONTH: part(2, ({ month }) => month, true),
  DAY: dayOfMonth,
  DAYOFMONTH: dayOfMonth,
  DAYOFWEEK: part(1, (date) => weekday(date) + 1),
  WEEKDAY: part(1, (date) => (weekday(date) + 6) % 7),
  DAYOFYEAR: part(3, (date) => dayNumber(date) - dayNumber({ ...date, month: 1, day: 1 }) + 1),
  WEEK: ofDates(INT, [1, 2], (read, value, mode = 0n) => {
    const date = read(value!);
    return date === null ? null : BigInt(weekOf(date, Number(toInteger(mode) & 7n)).week);
  }),
  YEARWEEK: ofDates(INT, [1, 2], (read, value, mode = 0n) => {
    const date = read(value!);
    // The bit 2 of the mode counts the first days of a year as the last week of the year before.
    const found = date && weekOf(date, Number(toInteger(mode) & 7n) | 2);
    return found && BigInt(found.year * 100 + found.week);
  }),
  MAKEDATE: strict(['count', 'count'], DATE, (written, day) => {
    if (written < 0 || written > 9999 || day < 1) return null;
    const year = written < 70 ? written + 2000 : written < 100 ? written + 1900 : written;
    const date = fromMilliseconds(toMilliseconds({ ...ZERO_DATE, year, month: 1, day }));
    return date.year <= 9999 ? formatDate(date) : null;
  }),
  HOUR: partOfTime('hour'),
  MINUTE: partOfTime('minute'),
  SECOND: partOfTime('second'),
  MICROSECOND: partOfTime('microsecond'),
  LAST_DAY: ofMonth(DATE, (date) => formatDate({ ...date, day: daysInMonth(date.year || 1, date.month) })),
  TO_DAYS: part(7, (date) => dayNumber(date) + 719_528),
  DAYNAME: ofDate(COERCIBLE_TEXT, (date) => formatWithPattern(date, '%W')),
  MONTHNAME: ofMonth(COERCIBLE_TEXT, (date) => formatWithPattern(date, '%M')),
  DATE_FORMAT: formatted,
  DATEDIFF: ofDates(integerType(7), [2, 2], (read, left, right) => {
    const [first, second] = [read(left!), read(right!)];
    return first === null || second === null ? null : BigInt(dayNumber(first) - dayNumber(second));
  }),
  DATE_ADD: dateStep(1),
  DATE_SUB: dateStep(-1),
  TIMESTAMPADD: {
    count: [3, 3],
    call: ([unit, amount, date], session, name) => dateStep(1).call([date!, amount!, unit!], session, name),
  },
  TIMESTAMPDIFF: ofDates(INTEGER, [3, 3], (read, unit, from, to) => {
    const [first, second] = [read(from!), read(to!)];
    return first === null || second === null ? null : unitsBetween(first, second, unit as string);
  }),
  TIMEDIFF: {
    count: [2, 2],
    call(operands, session, name) {
      const scale = Math.max(...operands.map((operand) => secondsScale(operand, 'time')));
      return strict(['value', 'value'], { kind: 'time', scale }, (left, right) => {
        const us = microsecondsBetween(right, left);
        return us === undefined ? null : formatClampedTime(us, scale);
      }).call(operands.map(asTime), session, name);
    },
  },
  CONVERT_TZ: inOtherZone,
  UNIX_TIMESTAMP: secondsSince1970,
  FROM_UNIXTIME: fromSecondsSince1970,
};

/** @returns `undefined` unless both values are dates, or both are times */
function microsecondsBetween(from: NotNull, to: NotNull): number | undefined {
  const [first, second] = [from, to].map((value) =>
    (typeof value === 'string' ? beginsWithDate(value) : /\d-\d|\d{8}/.test(textToParse(value)))
      ? toDateParts(value)
      : undefined,
  );
  if (first !== undefined && second !== undefined) return Number(unitsBetween(first, second, 'MICROSECOND'));
  const [start, end] = [toTime(from, 6), toTime(to, 6)];
  if (first !== second || start === null || end === null) return undefined;
  return parseTime(end)! - parseTime(start)!;
}
