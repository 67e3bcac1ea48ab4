import { toDecimal, toDouble, toInteger } from '#sql/values/convert';
import { commonType } from '#sql/values/common-type';
import { DOUBLE, type SqlType, decimalType, isExact, isString, isTemporal } from '#sql/values/sql-type';
import { orderOf } from '#sql/values/compare';
import { outOfRange } from '#kit/sql/errors';
import type { Value } from '#kit/sql/value';

import { calculation, inRange, numericType } from '../arithmetic';
import { convertedTo, derived } from '../expression';
import { integerType, wholeDigitsOf } from '../integer-types';
import { canWarn, checkedNumber, divisionByZero } from '../warnings';
import { type SqlFunction, strict } from './define-function';

function ofDouble(compute: (value: number) => number): SqlFunction {
  return strict(['double'], DOUBLE, (value) => {
    const found = compute(value);
    return Number.isFinite(found) ? found : null;
  });
}

function typeOfRounded(from: SqlType): SqlType {
  const type = numericType(from);
  if (type.kind === 'double') return { ...DOUBLE, scale: 0 };
  if (type.kind === 'integer') return unchangedInteger(from);
  const digits = wholeDigitsOf(from) + 1;
  return digits > 18 && digits !== Infinity ? decimalType(0) : integerType(digits);
}

/** The type of a function that returns an integer argument as it is. */
function unchangedInteger(type: SqlType): SqlType {
  return type.kind === 'integer' && type.declared?.name.endsWith('int') === true ? type : numericType(type);
}

/** `CEIL` and `FLOOR`. The result is a double for a double, and otherwise an integer if it fits. */
function rounding(
  ofDecimal: (value: ReturnType<typeof toDecimal>) => bigint,
  ofNumber: (value: number) => number,
): SqlFunction {
  return {
    count: [1, 1],
    call([given], session) {
      const operand = checkedNumber(given!, DOUBLE, session);
      const type = numericType(operand.type);
      const result = typeOfRounded(operand.type);
      return derived(result, [operand], (row) => {
        const value = operand.evaluate(row);
        if (value === null) return null;
        if (type.kind === 'double') return ofNumber(toDouble(value, operand.type));
        const whole = ofDecimal(toDecimal(value, operand.type));
        return result.kind === 'decimal' ? toDecimal(whole) : whole;
      });
    },
  };
}

/** `ROUND` and `TRUNCATE`. The number of digits can be negative: `ROUND(123, -1)` is 120. */
function toDigits(method: 'round' | 'truncate', ofNumber: (value: number) => number): SqlFunction {
  return {
    count: [1, 2],
    call([given, digits], session) {
      const operand = checkedNumber(given!, DOUBLE, session);
      const from = numericType(operand.type);
      const operands = digits === undefined ? [operand] : [operand, digits];
      const constantDigits = digits?.isConstant ? Number(toInteger(digits.evaluate([]) ?? 0n)) : 0;
      const scale =
        digits === undefined || digits.isConstant
          ? Math.max(0, Math.min(constantDigits, from.scale ?? 0))
          : (from.scale ?? 0);
      const isFixed = digits === undefined || digits.isConstant;
      const shown: SqlType = isFixed ? { ...DOUBLE, scale: Math.max(0, Math.min(30, constantDigits)) } : DOUBLE;
      const type: SqlType =
        from.kind === 'decimal'
          ? decimalType(scale)
          : from.kind === 'double'
            ? shown
            : isFixed && constantDigits >= 0
              ? unchangedInteger(operand.type)
              : from;
      return derived(type, operands, (row) => {
        const [value, by] = [operand.evaluate(row), digits === undefined ? 0n : digits.evaluate(row)];
        if (value === null || by === null) return null;
        const count = Math.max(-70, Math.min(30, Number(toInteger(by, digits?.type))));
        if (from.kind === 'double') return roundDouble(toDouble(value, operand.type), count, ofNumber);
        const exact = toDecimal(value, operand.type);
        const found = count >= 0 ? exact[method](Math.min(count, exact.scale)) : toPowerOfTen(exact, -count, method);
        return from.kind === 'integer' ? found.round(0).unscaled : found;
      });
    },
  };
}

function toPowerOfTen(
  value: ReturnType<typeof toDecimal>,
  zeros: number,
  method: 'round' | 'truncate',
): ReturnType<typeof toDecimal> {
  const factor = 10n ** BigInt(zeros);
  const shifted = toDecimal(value.unscaled).divide(toDecimal(factor * 10n ** BigInt(value.scale)), 20);
  return toDecimal(shifted[method](0).unscaled * factor);
}

function roundDouble(value: number, digits: number, ofNumber: (value: number) => number): number {
  const factor = 10 ** Math.abs(digits);
  const found = digits >= 0 ? ofNumber(value * factor) / factor : ofNumber(value / factor) * factor;
  return Number.isFinite(found) ? found : value;
}

function roundHalfEven(value: number): number {
  // Round half to even, like the C function rint, which MySQL uses.
  const rounded = Math.round(value);
  return Math.abs(value % 1) === 0.5 && rounded % 2 !== 0 ? rounded - 1 : rounded;
}

/** `GREATEST` compares a text with a date as a date, and with a number as a number. */
function typeOfExtreme(types: readonly SqlType[]): SqlType {
  const dates = types.filter(isTemporal);
  if (dates.length > 0) {
    const type = commonType(dates);
    const scale = types.reduce((max, { kind, scale: own }) => Math.max(max, own ?? (kind === 'double' ? 6 : 0)), 0);
    return type.kind === 'datetime' || type.kind === 'time' ? { kind: type.kind, scale: Math.min(6, scale) } : type;
  }
  const hasNumber = types.some((type) => isExact(type) || type.kind === 'double');
  return commonType(hasNumber ? types.map((type) => (isString(type) ? DOUBLE : type)) : types);
}

/** Defines `GREATEST` (sign 1) or `LEAST` (sign -1). */
function extreme(sign: number): SqlFunction {
  return {
    count: [2, Infinity],
    call(operands) {
      const type = typeOfExtreme(operands.map((operand) => operand.type));
      // Beside a date, a value that is no date counts as the zero date.
      const compared: SqlType = isTemporal(type)
        ? { ...type, kind: type.kind === 'time' ? 'time' : 'datetime', scale: type.scale ?? 0, isForComparison: true }
        : type;
      const [order, converted] = [
        orderOf(type),
        operands.map((operand) => convertedTo(type, convertedTo(compared, operand))),
      ];
      return derived(type, converted, (row) => {
        const values: Value[] = converted.map(({ evaluate }) => evaluate(row));
        return values.includes(null)
          ? null
          : values.reduce((found, value) => (order(value, found) * sign > 0 ? value : found));
      });
    },
  };
}

const ceiling = rounding((value) => {
  const cut = value.truncate(0).unscaled;
  return value.unscaled > 0n && toDecimal(cut).compare(value) !== 0 ? cut + 1n : cut;
}, Math.ceil);

const floor = rounding((value) => {
  const cut = value.truncate(0).unscaled;
  return value.unscaled < 0n && toDecimal(cut).compare(value) !== 0 ? cut - 1n : cut;
}, Math.floor);

function finite(value: number, name: string): number {
  if (!Number.isFinite(value)) throw outOfRange('DOUBLE', name);
  return value;
}

const power = strict(['double', 'double'], DOUBLE, (base, exponent) => finite(base ** exponent, 'pow'));

/** With two arguments, the first one is the base. MariaDB reports an invalid argument as a division by zero. */
function logarithm(compute: (value: number) => number, countMax = 1): SqlFunction {
  return {
    count: [1, countMax],
    call(operands, session, name) {
      const checked = strict(['double', 'double'], DOUBLE, (first, second?: number) => {
        if (first <= 0 || (second !== undefined && (first === 1 || second <= 0))) return divisionByZero(session);
        return second === undefined ? compute(first) : compute(second) / compute(first);
      });
      return canWarn(checked.call(operands, session, name), session);
    },
  };
}

export const NUMBER_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  ABS: {
    count: [1, 1],
    call([given], session) {
      const operand = checkedNumber(given!, DOUBLE, session);
      const type = numericType(operand.type);
      return derived(type, [operand], (row) => {
        const value = operand.evaluate(row);
        if (value === null) return null;
        if (type.kind === 'double') return Math.abs(toDouble(value, operand.type));
        const exact = toDecimal(value, operand.type);
        const found = exact.unscaled < 0n ? exact.negate() : exact;
        return type.kind === 'integer' ? inRange(found.round(0).unscaled, type.isUnsigned === true, 'abs') : found;
      });
    },
  },
  SIGN: strict(['double'], integerType(1), (value) => BigInt(Math.sign(value))),
  CEIL: ceiling,
  CEILING: ceiling,
  FLOOR: floor,
  ROUND: toDigits('round', roundHalfEven),
  TRUNCATE: toDigits('truncate', Math.trunc),
  MOD: { count: [2, 2], call: ([left, right], session) => calculation('%', left!, right!, session) },
  POW: power,
  POWER: power,
  SQRT: ofDouble((value) => (value < 0 ? NaN : Math.sqrt(value))),
  EXP: strict(['double'], DOUBLE, (value) => finite(Math.exp(value), 'exp')),
  LN: logarithm(Math.log),
  LOG: logarithm(Math.log, 2),
  LOG2: logarithm(Math.log2),
  LOG10: logarithm(Math.log10),
  SIN: ofDouble(Math.sin),
  COS: ofDouble(Math.cos),
  TAN: ofDouble(Math.tan),
  ATAN: ofDouble(Math.atan),
  RADIANS: ofDouble((value) => (value * Math.PI) / 180),
  DEGREES: ofDouble((value) => (value * 180) / Math.PI),
  PI: strict([], DOUBLE, () => Math.PI),
  GREATEST: extreme(1),
  LEAST: extreme(-1),
};
