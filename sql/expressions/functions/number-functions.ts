import { toDecimal, toDouble, toInteger } from '#sql/values/convert';
import { commonType, DOUBLE, INTEGER, type SqlType, decimalType } from '#sql/values/sql-type';
import { orderOf } from '#sql/values/compare';
import type { Value } from '#kit/sql/value';

import { calculation, numericType } from '../arithmetic';
import { type Expression, convertedTo, derived } from '../expression';
import { type SqlFunction, strict } from './define-function';

function ofDouble(compute: (value: number) => number): SqlFunction {
  return strict(['double'], DOUBLE, (value) => {
    const found = compute(value);
    return Number.isFinite(found) ? found : null;
  });
}

/** `CEIL` and `FLOOR`. The result is a double for a double, and otherwise an integer. */
function rounding(
  ofDecimal: (value: ReturnType<typeof toDecimal>) => bigint,
  ofNumber: (value: number) => number,
): SqlFunction {
  return {
    count: [1, 1],
    call([operand]) {
      const type = numericType(operand!.type);
      const result = type.kind === 'double' ? { ...DOUBLE, scale: 0 } : type.kind === 'integer' ? type : INTEGER;
      return derived(result, [operand!], (row) => {
        const value = operand!.evaluate(row);
        if (value === null) return null;
        return type.kind === 'double'
          ? ofNumber(toDouble(value, operand!.type))
          : ofDecimal(toDecimal(value, operand!.type));
      });
    },
  };
}

/** `ROUND` and `TRUNCATE`. The number of digits can be negative: `ROUND(123, -1)` is 120. */
function toDigits(method: 'round' | 'truncate', ofNumber: (value: number) => number): SqlFunction {
  return {
    count: [1, 2],
    call([operand, digits]) {
      const from = numericType(operand!.type);
      const operands = digits === undefined ? [operand!] : [operand!, digits];
      const constantDigits = digits?.isConstant ? Number(toInteger(digits.evaluate([]) ?? 0n)) : 0;
      const scale =
        digits === undefined || digits.isConstant
          ? Math.max(0, Math.min(constantDigits, from.scale ?? 0))
          : (from.scale ?? 0);
      const isFixed = digits === undefined || digits.isConstant;
      const shown: SqlType = isFixed ? { ...DOUBLE, scale: Math.max(0, constantDigits) } : DOUBLE;
      const type: SqlType = from.kind === 'decimal' ? decimalType(scale) : from.kind === 'double' ? shown : from;
      return derived(type, operands, (row) => {
        const [value, by] = [operand!.evaluate(row), digits === undefined ? 0n : digits.evaluate(row)];
        if (value === null || by === null) return null;
        const count = Math.max(-70, Math.min(30, Number(toInteger(by, digits?.type))));
        if (from.kind === 'double') return roundDouble(toDouble(value, operand!.type), count, ofNumber);
        const exact = toDecimal(value, operand!.type);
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

/** Defines `GREATEST` (sign 1) or `LEAST` (sign -1). */
function extreme(sign: number): SqlFunction {
  return {
    count: [2, Infinity],
    call(operands) {
      const type = commonType(operands.map((operand) => operand.type));
      const [order, converted] = [orderOf(type), operands.map((operand) => convertedTo(type, operand))];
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

const power = strict(['double', 'double'], DOUBLE, (base, exponent) => {
  const found = base ** exponent;
  return Number.isFinite(found) ? found : null;
});

const naturalLogarithm = ofDouble((value) => (value > 0 ? Math.log(value) : NaN));

export const NUMBER_FUNCTIONS: Readonly<Record<string, SqlFunction>> = {
  ABS: {
    count: [1, 1],
    call([operand]) {
      const type = numericType(operand!.type);
      return derived(type, [operand!], (row) => {
        const value = operand!.evaluate(row);
        if (value === null) return null;
        if (type.kind === 'double') return Math.abs(toDouble(value, operand!.type));
        const exact = toDecimal(value, operand!.type);
        const found = exact.unscaled < 0n ? exact.negate() : exact;
        return type.kind === 'integer' ? found.round(0).unscaled : found;
      });
    },
  },
  SIGN: strict(['double'], INTEGER, (value) => BigInt(Math.sign(value))),
  CEIL: ceiling,
  CEILING: ceiling,
  FLOOR: floor,
  ROUND: toDigits('round', roundHalfEven),
  TRUNCATE: toDigits('truncate', Math.trunc),
  MOD: { count: [2, 2], call: ([left, right]: readonly Expression[]) => calculation('%', left!, right!) },
  POW: power,
  POWER: power,
  SQRT: ofDouble((value) => (value < 0 ? NaN : Math.sqrt(value))),
  EXP: ofDouble(Math.exp),
  LN: naturalLogarithm,
  LOG: {
    count: [1, 2],
    call: (operands, session) =>
      operands.length === 1
        ? naturalLogarithm.call(operands, session)
        : strict(['double', 'double'], DOUBLE, (base, value) =>
            base > 0 && base !== 1 && value > 0 ? Math.log(value) / Math.log(base) : null,
          ).call(operands, session),
  },
  LOG2: ofDouble((value) => (value > 0 ? Math.log2(value) : NaN)),
  LOG10: ofDouble((value) => (value > 0 ? Math.log10(value) : NaN)),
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
