import type { BinaryOperator } from '#sql/parser/ast';
import { outOfRange } from '#kit/sql/errors';
import { toDecimal, toDouble, toInteger } from '#sql/values/convert';
import type { Decimal } from '#kit/sql/decimal';
import { DOUBLE, INTEGER, type SqlType, UNSIGNED, decimalType, doubleOf, isTemporal } from '#sql/values/sql-type';
import type { Value } from '#kit/sql/value';

import { type Expression, convertedTo, derived } from './expression';

/** How many more fractional digits a quotient has than its dividend. */
const DIVISION_DIGITS = 4;

type NotNull = Exclude<Value, null>;
type Compute = (left: NotNull, right: NotNull) => Value;

/** The type to which a value is converted for arithmetic. A text becomes a double. */
export function numericType(type: SqlType): SqlType {
  if (type.kind === 'integer' || type.kind === 'decimal' || type.kind === 'double') return type;
  if (type.kind === 'null') return INTEGER;
  if (isTemporal(type)) return (type.scale ?? 0) > 0 ? decimalType(type.scale!) : INTEGER;
  return DOUBLE;
}

export function calculation(operator: BinaryOperator, left: Expression, right: Expression): Expression {
  if (['&', '|', '^', '<<', '>>'].includes(operator)) return bits(operator, left, right);
  const [from, by] = [numericType(left.type), numericType(right.type)];
  const common =
    from.kind === 'double' || by.kind === 'double'
      ? DOUBLE
      : from.kind === 'integer' && by.kind === 'integer'
        ? INTEGER
        : decimalType(0);
  if (operator === 'DIV') return strict(integerQuotientType(from, by), [left, right], integerQuotient);
  if (common.kind === 'double')
    return strict(
      doubleOf([from, by], SHOWN_DIGITS[operator]!),
      [convertedTo(DOUBLE, left), convertedTo(DOUBLE, right)],
      DOUBLES[operator]!,
    );
  if (common.kind === 'integer' && operator !== '/')
    return integers(operator, [left, right], from.isUnsigned || by.isUnsigned);
  const scales = [from.scale ?? 0, by.scale ?? 0] as const;
  const scale =
    operator === '/' ? scales[0] + DIVISION_DIGITS : operator === '*' ? scales[0] + scales[1] : Math.max(...scales);
  const operands = [convertedTo(decimalType(scales[0]), left), convertedTo(decimalType(scales[1]), right)];
  return strict(decimalType(scale), operands, DECIMALS[operator]!);
}

/** A binary operation that returns NULL if either operand is NULL. */
function strict(type: SqlType, operands: readonly Expression[], compute: Compute): Expression {
  const [left, right] = operands as [Expression, Expression];
  return derived(type, operands, (row) => {
    const first = left.evaluate(row);
    if (first === null) return null;
    const second = right.evaluate(row);
    return second === null ? null : compute(first, second);
  });
}

const greatest = (scales: readonly number[]): number => Math.max(...scales);

/**
 * For each operator, the number of fractional digits with which a double result is printed, given those of the
 * operands.
 */
const SHOWN_DIGITS: Readonly<Record<string, (scales: readonly number[]) => number>> = {
  '+': greatest,
  '-': greatest,
  '%': greatest,
  '*': (scales) => scales.reduce((sum, scale) => sum + scale, 0),
  '/': (scales) => greatest(scales) + DIVISION_DIGITS,
};

const DOUBLES: Readonly<Record<string, Compute>> = {
  '+': (left, right) => finite((left as number) + (right as number)),
  '-': (left, right) => finite((left as number) - (right as number)),
  '*': (left, right) => finite((left as number) * (right as number)),
  '/': (left, right) => (right === 0 ? null : finite((left as number) / (right as number))),
  '%': (left, right) => (right === 0 ? null : (left as number) % (right as number)),
};

function finite(value: number): number {
  if (!Number.isFinite(value)) throw outOfRange('DOUBLE', 'a calculation');
  return value;
}

const DECIMALS: Readonly<Record<string, Compute>> = {
  '+': (left, right) => (left as Decimal).add(right as Decimal),
  '-': (left, right) => (left as Decimal).add((right as Decimal).negate()),
  '*': (left, right) => (left as Decimal).multiply(right as Decimal),
  '/': (left, right) =>
    (right as Decimal).unscaled === 0n ? null : (left as Decimal).divide(right as Decimal, DIVISION_DIGITS),
  '%': (left, right) => ((right as Decimal).unscaled === 0n ? null : (left as Decimal).remainder(right as Decimal)),
};

const INTEGERS: Readonly<Record<string, (left: bigint, right: bigint) => bigint | null>> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '%': (left, right) => (right === 0n ? null : left % right),
};

function integers(operator: BinaryOperator, operands: readonly Expression[], isUnsigned = false): Expression {
  const compute = INTEGERS[operator]!;
  const type = isUnsigned ? UNSIGNED : INTEGER;
  return strict(
    type,
    operands.map((operand) => (operand.type.kind === 'integer' ? operand : convertedTo(INTEGER, operand))),
    (left, right) => {
      const found = compute(left as bigint, right as bigint);
      return found === null ? null : inRange(found, isUnsigned, operator);
    },
  );
}

/**
 * Returns the value if it fits into 64 bits.
 * @throws SqlError 1690 if it overflows
 */
export function inRange(value: bigint, isUnsigned: boolean, where: string): bigint {
  const fits = isUnsigned ? value >= 0n && value < 2n ** 64n : value >= -(2n ** 63n) && value < 2n ** 63n;
  if (!fits) throw outOfRange(isUnsigned ? 'BIGINT UNSIGNED' : 'BIGINT', where);
  return value;
}

function integerQuotientType(left: SqlType, right: SqlType): SqlType {
  return left.isUnsigned || right.isUnsigned ? UNSIGNED : INTEGER;
}

function integerQuotient(left: NotNull, right: NotNull): Value {
  const [dividend, divisor] = [toDecimal(left), toDecimal(right)];
  if (divisor.unscaled === 0n) return null;
  const scale = Math.max(dividend.scale, divisor.scale);
  return inRange(dividend.round(scale).unscaled / divisor.round(scale).unscaled, false, 'DIV');
}

const BITS: Readonly<Record<string, (left: bigint, right: bigint) => bigint>> = {
  '&': (left, right) => left & right,
  '|': (left, right) => left | right,
  '^': (left, right) => left ^ right,
  '<<': (left, right) => (right < 64n ? left << right : 0n),
  '>>': (left, right) => (right < 64n ? left >> right : 0n),
};

/** Bitwise operators work on unsigned 64-bit integers. */
function bits(operator: BinaryOperator, left: Expression, right: Expression): Expression {
  const compute = BITS[operator]!;
  return strict(UNSIGNED, [left, right], (first, second) =>
    BigInt.asUintN(
      64,
      compute(BigInt.asUintN(64, toInteger(first, left.type)), BigInt.asUintN(64, toInteger(second, right.type))),
    ),
  );
}

export function negation(operand: Expression): Expression {
  const type = numericType(operand.type);
  const result = type.kind === 'integer' ? INTEGER : type;
  return derived(result, [operand], (row) => {
    const value = operand.evaluate(row);
    if (value === null) return null;
    if (type.kind === 'integer') return inRange(-toInteger(value, operand.type), false, '-');
    return type.kind === 'decimal' ? toDecimal(value, operand.type).negate() : -toDouble(value, operand.type);
  });
}

export function invertedBits(operand: Expression): Expression {
  return derived(UNSIGNED, [operand], (row) => {
    const value = operand.evaluate(row);
    return value === null ? null : BigInt.asUintN(64, ~toInteger(value, operand.type));
  });
}
