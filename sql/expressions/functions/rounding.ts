/** `ROUND`, `TRUNCATE`, `CEIL` and `FLOOR`, of numbers and of the seconds of a time. */
import { Decimal, SCALE_MAX, power } from '#kit/sql/decimal';
import { TIME_MAX_US, formatTime, parseTime } from '#kit/sql/times';
import type { Value } from '#kit/sql/value';
import { digitsOf } from '#sql/values/common-type';
import { toDateParts, toDecimal, toDouble, toInteger } from '#sql/values/convert';
import { formatDateTime } from '#sql/values/dates';
import { DOUBLE, type SqlType, decimalType, isUnsignedNumber } from '#sql/values/sql-type';

import { numericType, toIntegerArgument } from '../arithmetic';
import { type Expression, deriveExpression, valueIfConstant } from '../expression';
import { integerType, wholeDigitsOf } from '../integer-types';
import { checkedNumber } from '../warnings';
import type { SqlFunction } from './define-function';
import { addInterval } from './intervals';

type NotNull = Exclude<Value, null>;

/** A direction of rounding. */
interface Mode {
  readonly ofDouble: (value: number) => number;
  /** Whether an exact number moves away from zero. `rest` is what is cut off from it, and has its sign. */
  readonly movesAway: (rest: bigint, unit: bigint) => boolean;
}

/** A tie of a double goes to the even number, as in the C function `rint`. That of an exact number leaves zero. */
const NEAREST: Mode = {
  ofDouble: (value) => (Math.abs(value % 1) === 0.5 ? Number(toInteger(value)) : Math.round(value)),
  movesAway: (rest, unit) => 2n * (rest < 0n ? -rest : rest) >= unit,
};
const TOWARD_ZERO: Mode = { ofDouble: Math.trunc, movesAway: () => false };
const UP: Mode = { ofDouble: Math.ceil, movesAway: (rest) => rest > 0n };
const DOWN: Mode = { ofDouble: Math.floor, movesAway: (rest) => rest < 0n };

/** Rounds an integer so that it ends with a number of zeros. */
function toZeros(value: bigint, zeros: number, mode: Mode): bigint {
  const unit = power(zeros);
  const rest = value % unit;
  return value - rest + (mode.movesAway(rest, unit) ? (value < 0n ? -unit : unit) : 0n);
}

function roundExact(value: Decimal, digits: number, mode: Mode): Decimal {
  if (digits >= value.scale) return value;
  const unscaled = toZeros(value.unscaled, value.scale - digits, mode);
  return new Decimal(unscaled, value.scale).truncate(Math.max(0, digits));
}

function roundDouble(value: number, digits: number, { ofDouble }: Mode): number {
  const factor = 10 ** Math.abs(digits);
  const found = digits >= 0 ? ofDouble(value * factor) / factor : ofDouble(value / factor) * factor;
  return Number.isFinite(found) ? found : value;
}

/** At the end of the range of its type, a time is not rounded up. */
function roundSeconds(value: NotNull, digits: number, mode: Mode, { kind, scale = 0 }: SqlType): Value {
  const round = (us: number, how: Mode): number =>
    Number(toZeros(BigInt(us), 6 - Math.max(0, Math.min(6, digits)), how));
  if (kind === 'time') {
    const us = parseTime(value as string)!;
    const found = round(us, mode);
    return formatTime(Math.abs(found) < TIME_MAX_US + 1e6 ? found : round(us, TOWARD_ZERO), scale);
  }
  const date = toDateParts(value)!;
  const microsecond = round(date.microsecond, mode);
  if (microsecond < 1e6) return formatDateTime({ ...date, microsecond }, scale);
  if (date.month === 0 || date.day === 0) return null;
  const next = addInterval({ ...date, microsecond: 0 }, { months: 0, us: 1_000_000n }, 1);
  return formatDateTime(next ?? { ...date, microsecond: round(date.microsecond, TOWARD_ZERO) }, scale);
}

function hasSeconds({ kind }: SqlType): boolean {
  return kind === 'time' || kind === 'datetime';
}

/** @param digits `undefined` if they differ from row to row */
function typeOfRounded(operand: Expression, digits: number | undefined, mode: Mode): SqlType {
  const from = operand.type;
  const scale = Math.max(0, digits ?? from.scale ?? 0);
  if (hasSeconds(from)) return { kind: from.kind, scale: Math.min(6, scale) };
  const type = numericType(from);
  if (type.kind === 'double') return digits === undefined ? DOUBLE : { ...DOUBLE, scale: Math.min(30, scale) };
  if (type.kind === 'decimal') {
    const isUnsigned = isUnsignedNumber(from);
    if (mode !== UP && mode !== DOWN) return { ...decimalType(scale), isUnsigned };
    const whole = wholeDigitsOf(operand) + 1;
    return whole > 18 && whole !== Infinity ? { ...decimalType(0), isUnsigned } : integerType(whole, isUnsigned);
  }
  if (mode === TOWARD_ZERO || (digits !== undefined && digits >= 0))
    return from.declared?.name.endsWith('int') === true ? from : type;
  // Rounding to tens can add a digit, which a BIGINT may not hold.
  return mode === NEAREST && digitsOf(from) > 10 && from.kind === 'integer' ? decimalType(0) : type;
}

/** The second argument is the number of digits. It can be negative: `ROUND(123, -1)` is 120. */
function rounding(mode: Mode, count: SqlFunction['count']): SqlFunction {
  return {
    count,
    call([given, digits], session) {
      const operand = checkedNumber(given!, DOUBLE, session);
      const countOf = (value: NotNull): number =>
        Math.max(-100, Math.min(SCALE_MAX, Number(toIntegerArgument(value, digits?.type ?? DOUBLE))));
      const known = digits === undefined ? 0n : valueIfConstant(digits);
      const type = typeOfRounded(operand, known === undefined ? undefined : countOf(known ?? 0n), mode);
      return deriveExpression(type, digits === undefined ? [operand] : [operand, digits], (row) => {
        const [value, by] = [operand.evaluate(row), digits === undefined ? 0n : digits.evaluate(row)];
        if (value === null || by === null) return null;
        if (hasSeconds(type)) return roundSeconds(value, countOf(by), mode, type);
        if (type.kind === 'double') return roundDouble(toDouble(value, operand.type), countOf(by), mode);
        const found = roundExact(toDecimal(value, operand.type), countOf(by), mode);
        return type.kind === 'integer' ? found.round(0).unscaled : found;
      });
    },
  };
}

export const ROUNDING_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  CEIL: rounding(UP, [1, 1]),
  CEILING: rounding(UP, [1, 1]),
  FLOOR: rounding(DOWN, [1, 1]),
  ROUND: rounding(NEAREST, [1, 2]),
  TRUNCATE: rounding(TOWARD_ZERO, [1, 2]),
};
