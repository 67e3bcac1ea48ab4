import type { BinaryOperator } from '#sql/parser/ast';
import { outOfRange } from '#kit/sql/errors';
import { isMemberType, textToParse, toDecimal, toDouble, toInteger } from '#sql/values/convert';
import { type Decimal, power } from '#kit/sql/decimal';
import {
  DOUBLE,
  INTEGER,
  type SqlType,
  UNSIGNED,
  decimalType,
  doubleResultType,
  isExact,
  isString,
  isTemporal,
  isUnsignedNumber,
} from '#sql/values/sql-type';
import type { Value } from '#kit/sql/value';
import { digitsOf } from '#sql/values/common-type';

import type { SessionContext } from './compile-context';
import { type Expression, convertedTo, deriveExpression, toBoolean, valueIfConstant } from './expression';
import { type ComputedDecimal, integerType, wholeDigitsOf } from './integer-types';
import { canWarn, checkedNumber, divisionByZero, isParsedAsNumber } from './warnings';

/** How many more fractional digits a quotient has than its dividend. */
const DIVISION_DIGITS = 4;

type NotNull = Exclude<Value, null>;
type Compute = (left: NotNull, right: NotNull) => Value;

/** The type to which a value is converted for arithmetic. A text becomes a double. */
export function numericType(type: SqlType): SqlType {
  if (type.kind === 'integer') return integerType(digitsOf(type), type.isUnsigned);
  if (type.kind === 'decimal') return decimalType(type.scale ?? 0);
  if (type.kind === 'double') return type.scale === undefined ? DOUBLE : { kind: 'double', scale: type.scale };
  if (type.kind === 'null') return { kind: 'double', scale: 0 };
  if (isTemporal(type)) return numericTypeOfTemporal(type);
  if (isMemberType(type)) return numericTypeOfMembers(type);
  return type.isHexLiteral === true ? UNSIGNED : DOUBLE;
}

/** A date or a time becomes the number that its digits form: 2024-02-29 is 20240229, and 838:59:59 is 8385959. */
function numericTypeOfTemporal({ kind, scale = 0 }: SqlType): SqlType {
  if (scale > 0) return decimalType(scale);
  if (kind === 'date') return integerType(8);
  if (kind === 'time') return integerType(7);
  return INTEGER;
}

/** An `ENUM` value becomes its position, at most 65535. A `SET` value has one bit per member. */
function numericTypeOfMembers(type: SqlType): SqlType {
  const { name, members } = type.declared!;
  if (name === 'enum') return integerType(5);
  return members!.length < 64 ? INTEGER : UNSIGNED;
}

export function buildArithmetic(
  operator: BinaryOperator,
  first: Expression,
  second: Expression,
  session: SessionContext,
): Expression {
  const [left, right] = [checkedNumber(first, DOUBLE, session), checkedNumber(second, DOUBLE, session)];
  if (operator in BITS) return bits(operator, left, right);
  const { type, operandType, compute } = chooseArithmetic(operator, left, right);
  const operands = [convertedTo(operandType, left), convertedTo(operandType, right)];
  if (!['/', 'DIV', '%'].includes(operator)) return strict(type, operands, compute);
  const found = strict(type, operands, (dividend, divisor) => compute(dividend, divisor) ?? divisionByZero(session));
  return toBoolean(valueIfConstant(right) ?? null) === true ? found : canWarn(found, session);
}

interface Arithmetic {
  readonly type: SqlType;
  /** The type to which both operands are converted. */
  readonly operandType: SqlType;
  /** Returns NULL for a division by zero. */
  readonly compute: Compute;
}

/** The types of the operands decide whether an operator calculates with doubles, integers or decimals. */
function chooseArithmetic(operator: BinaryOperator, first: Expression, second: Expression): Arithmetic {
  const left = numericType(first.type);
  const right = numericType(second.type);
  const operands = { first, second, left, right };
  if (operator === 'DIV') return integerDivision(operands);
  if (left.kind === 'double' || right.kind === 'double') return doubleArithmetic(operator, operands);
  if (left.kind === 'integer' && right.kind === 'integer' && operator !== '/')
    return integerArithmetic(operator, operands);
  return decimalArithmetic(operator, operands);
}

interface Operands {
  readonly first: Expression;
  readonly second: Expression;
  /** The numeric type of `first`. */
  readonly left: SqlType;
  /** The numeric type of `second`. */
  readonly right: SqlType;
}

function integerDivision({ first, second, left, right }: Operands): Arithmetic {
  const isUnsigned = [left, right, first.type, second.type].some((type) => isExact(type) && isUnsignedNumber(type));
  // Each fractional digit of the divisor can add a digit to the quotient: 5 DIV 0.01 is 500.
  const digits = isExact(right) ? wholeDigitsOfOperand(first) + (right.scale ?? 0) : Infinity;
  return {
    type: integerType(digits, isUnsigned),
    operandType: decimalType(0),
    compute: (a, b) => integerQuotient(a as Decimal, b as Decimal, isUnsigned),
  };
}

function doubleArithmetic(operator: BinaryOperator, { left, right }: Operands): Arithmetic {
  const type = doubleResultType([left, right], SHOWN_DIGITS[operator]!);
  return { type, operandType: DOUBLE, compute: DOUBLES[operator]! };
}

function integerArithmetic(operator: BinaryOperator, { first, second, left, right }: Operands): Arithmetic {
  // A remainder has the sign of the dividend. A calculation with a date is signed.
  const hasUnsigned = left.isUnsigned === true || (right.isUnsigned === true && operator !== '%');
  const isUnsigned = hasUnsigned && !isTemporal(first.type) && !isTemporal(second.type);

  const digits = wholeDigitsOfResult(operator, digitsOf(left), digitsOf(right));
  // MariaDB counts the sign of a result as a digit, so nine digits with a sign do not fit an INT.
  const type = digits === 9 && !isUnsigned ? INTEGER : integerType(digits, isUnsigned);

  const calculate = INTEGERS[operator]!;
  const compute: Compute = (a, b) => {
    const found = calculate(a as bigint, b as bigint);
    return found === null ? null : inRange(found, isUnsigned, operator);
  };
  return { type, operandType: INTEGER, compute };
}

function decimalArithmetic(operator: BinaryOperator, { first, second, left, right }: Operands): Arithmetic {
  const rightScale = right.scale ?? 0;
  const scale = scaleOfResult(operator, left.scale ?? 0, rightScale);

  const leftDigits = wholeDigitsOfOperand(first);
  const rightDigits = wholeDigitsOfOperand(second);
  const wholeDigits =
    operator === '/' ? leftDigits + rightScale : wholeDigitsOfResult(operator, leftDigits, rightDigits);
  const knownDigits = wholeDigits === Infinity ? {} : { wholeDigits };

  const isUnsigned = isDecimalResultUnsigned(operator, first.type, second.type);
  const type: ComputedDecimal = { ...decimalType(scale), ...knownDigits, isUnsigned };
  return { type, operandType: decimalType(0), compute: DECIMALS[operator]! };
}

/** The most digits before the point that the result of `+`, `-`, `*` or `%` can have, given those of the operands. */
function wholeDigitsOfResult(operator: BinaryOperator, left: number, right: number): number {
  if (operator === '*') return left + right;
  if (operator === '%') return Math.max(left, right);
  return Math.max(left, right) + 1;
}

/** The number of fractional digits of a decimal result, given those of the operands. */
function scaleOfResult(operator: BinaryOperator, left: number, right: number): number {
  if (operator === '/') return left + DIVISION_DIGITS;
  if (operator === '*') return left + right;
  return Math.max(left, right);
}

function isDecimalResultUnsigned(operator: BinaryOperator, left: SqlType, right: SqlType): boolean {
  if (operator === '-') return false;
  if (operator === '%') return isUnsignedNumber(left);
  return isUnsignedNumber(left) && isUnsignedNumber(right);
}

function wholeDigitsOfOperand(operand: Expression): number {
  return isExact(operand.type) ? wholeDigitsOf(operand) : digitsOf(numericType(operand.type));
}

/** A binary operation that returns NULL if either operand is NULL. */
function strict(type: SqlType, operands: readonly Expression[], compute: Compute): Expression {
  const [left, right] = operands as [Expression, Expression];
  return deriveExpression(type, operands, (row) => {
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

/** @throws SqlError ER_DATA_OUT_OF_RANGE if the value is infinite or NaN */
export function finite(value: number, where = 'a calculation'): number {
  if (!Number.isFinite(value)) throw outOfRange('DOUBLE', where);
  return value;
}

/** MariaDB computes with at most this many digits, so neither side of the point has more. */
const DECIMAL_DIGITS_MAX = 81;
const UNSCALED_SAFE = 10n ** BigInt(DECIMAL_DIGITS_MAX);

function bounded(value: Decimal): Decimal {
  const size = value.unscaled < 0n ? -value.unscaled : value.unscaled;
  if (size >= UNSCALED_SAFE && size >= power(DECIMAL_DIGITS_MAX + value.scale))
    throw outOfRange('DECIMAL', 'a calculation');
  return value.scale > DECIMAL_DIGITS_MAX ? value.truncate(DECIMAL_DIGITS_MAX) : value;
}

const DECIMALS: Readonly<Record<string, Compute>> = {
  '+': (left, right) => (left as Decimal).add(right as Decimal),
  '-': (left, right) => (left as Decimal).add((right as Decimal).negate()),
  '*': (left, right) => bounded((left as Decimal).multiply(right as Decimal)),
  '/': (left, right) =>
    (right as Decimal).unscaled === 0n ? null : bounded((left as Decimal).divide(right as Decimal, DIVISION_DIGITS)),
  '%': (left, right) => ((right as Decimal).unscaled === 0n ? null : (left as Decimal).remainder(right as Decimal)),
};

const INTEGERS: Readonly<Record<string, (left: bigint, right: bigint) => bigint | null>> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '%': (left, right) => (right === 0n ? null : left % right),
};

/**
 * Returns the value if it fits into 64 bits.
 * @throws SqlError ER_DATA_OUT_OF_RANGE if it overflows
 */
export function inRange(value: bigint, isUnsigned: boolean, where: string): bigint {
  const fits = isUnsigned ? value >= 0n && value < 2n ** 64n : value >= -(2n ** 63n) && value < 2n ** 63n;
  if (!fits) throw outOfRange(isUnsigned ? 'BIGINT UNSIGNED' : 'BIGINT', where);
  return value;
}

function integerQuotient(dividend: Decimal, divisor: Decimal, isUnsigned: boolean): Value {
  if (divisor.unscaled === 0n) return null;
  const scale = Math.max(dividend.scale, divisor.scale);
  return inRange(dividend.round(scale).unscaled / divisor.round(scale).unscaled, isUnsigned, 'DIV');
}

const BITS: Readonly<Record<string, (left: bigint, right: bigint) => bigint>> = {
  '&': (left, right) => left & right,
  '|': (left, right) => left | right,
  '^': (left, right) => left ^ right,
  '<<': (left, right) => (right < 64n ? left << right : 0n),
  '>>': (left, right) => (right < 64n ? left >> right : 0n),
};

const [SIGNED_MIN, SIGNED_MAX, UNSIGNED_MAX] = [-(2n ** 63n), 2n ** 63n - 1n, 2n ** 64n - 1n];

function clamped(number: bigint, max: bigint): bigint {
  return number > max ? max : number < SIGNED_MIN ? SIGNED_MIN : number;
}

/** Bitwise operations work on unsigned 64-bit integers. A number that does not fit is clamped. */
function toBits(value: NotNull, type: SqlType): bigint {
  if (typeof value === 'bigint') return BigInt.asUintN(64, value);
  return BigInt.asUintN(64, clamped(toDecimal(value, type).round(0).unscaled, UNSIGNED_MAX));
}

/** MariaDB reads only 32 bits of the distance of a shift. */
function toDistance(value: NotNull, type: SqlType): bigint {
  return BigInt.asUintN(32, toIntegerArgument(value, type));
}

function bits(operator: BinaryOperator, left: Expression, right: Expression): Expression {
  const compute = BITS[operator]!;
  const readRight = operator === '<<' || operator === '>>' ? toDistance : toBits;
  return strict(UNSIGNED, [left, right], (first, second) =>
    BigInt.asUintN(64, compute(toBits(first, left.type), readRight(second, right.type))),
  );
}

/**
 * Where a function needs an integer, a number is rounded, but a text is read only up to its point or its exponent.
 * The result is clamped to 64 bits.
 */
export function toIntegerArgument(value: NotNull, type: SqlType): bigint {
  if (typeof value === 'bigint') return value;
  if (!isParsedAsNumber(type)) return clamped(toInteger(value, type), isString(type) ? UNSIGNED_MAX : SIGNED_MAX);
  const [, sign = '', digits = '0'] = /^\s*([+-]?)0*(\d{1,21})/.exec(textToParse(value)) ?? [];
  return clamped(BigInt(sign + digits), UNSIGNED_MAX);
}

export function negation(given: Expression, session: SessionContext): Expression {
  const operand = checkedNumber(given, DOUBLE, session);
  const known = valueIfConstant(operand);
  // The negation of a constant never overflows: it becomes a decimal.
  const overflows = typeof known === 'bigint' && (known > 2n ** 63n || known === -(2n ** 63n));
  const type = overflows ? decimalType(0) : numericType(operand.type);
  const result = type.kind === 'integer' ? integerType(digitsOf(type)) : type;
  return deriveExpression(result, [operand], (row) => {
    const value = operand.evaluate(row);
    if (value === null) return null;
    if (type.kind === 'integer') return inRange(-toInteger(value, operand.type), false, '-');
    return type.kind === 'decimal' ? toDecimal(value, operand.type).negate() : -toDouble(value, operand.type);
  });
}

export function invertedBits(given: Expression, session: SessionContext): Expression {
  const operand = checkedNumber(given, DOUBLE, session);
  return deriveExpression(UNSIGNED, [operand], (row) => {
    const value = operand.evaluate(row);
    return value === null ? null : BigInt.asUintN(64, ~toBits(value, operand.type));
  });
}
