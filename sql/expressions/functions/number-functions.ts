import { convert, rejectTimeAsDate, toDecimal, toDouble } from '#sql/values/convert';
import { commonType } from '#sql/values/common-type';
import {
  DOUBLE,
  type SqlType,
  isExact,
  isString,
  isTemporal,
  isUnsignedNumber,
  withoutJson,
} from '#sql/values/sql-type';
import { comparator } from '#sql/values/compare';
import type { Value } from '#kit/sql/value';

import { buildArithmetic, finite, inRange, numericType } from '../arithmetic';
import { type Expression, convertedTo, deriveExpression } from '../expression';
import { integerType } from '../integer-types';
import { validated } from '../invalid-values';
import { canWarn, checkedNumber, divisionByZero, isParsedAsNumber } from '../warnings';
import { secondsScale } from './date-functions';
import { type SqlFunction, strict } from './define-function';
import { ROUNDING_FUNCTIONS } from './rounding';

function ofDouble(compute: (value: number) => number): SqlFunction {
  return strict(['double'], DOUBLE, (value) => {
    const found = compute(value);
    return Number.isFinite(found) ? found : null;
  });
}

/** `GREATEST` compares a text with a date as a date, and with a number as a number. */
function typeOfExtreme(operands: readonly Expression[]): SqlType {
  const types = operands.map(({ type }) => type);
  if (types.some(isTemporal)) {
    if (types.some(({ kind }) => kind === 'date' || kind === 'datetime')) types.forEach(rejectTimeAsDate);
    const type = commonType(types.filter(isTemporal));
    if (type.kind !== 'datetime' && type.kind !== 'time') return type;
    return {
      kind: type.kind,
      scale: operands.reduce((max, operand) => Math.max(max, secondsScale(operand, type.kind)), 0),
    };
  }
  if (!types.some((type) => isExact(type) || type.kind === 'double')) return commonType(types);
  const numbers = types.map((type): SqlType => {
    if (isParsedAsNumber(type)) return DOUBLE;
    return isString(type) || type.kind === 'null' ? { ...DOUBLE, scale: 0 } : type;
  });
  const { declared, ...type } = commonType(numbers);
  const isWidened = declared?.name === 'float' && numbers.some((number) => number.declared?.name !== 'float');
  return declared === undefined || isWidened ? type : { ...type, declared };
}

/** Defines `GREATEST` (sign 1) or `LEAST` (sign -1). */
function extreme(sign: number): SqlFunction {
  return {
    count: [2, Infinity],
    call(operands, session) {
      const type = typeOfExtreme(operands);
      // Beside a date, a value that is no date counts as the zero date. A day such as February 31 keeps its place in
      // the order, and the result is NULL only if it is chosen.
      const compared: SqlType =
        type.kind === 'date' || type.kind === 'datetime'
          ? { kind: 'datetime', scale: type.scale ?? 0, isForComparison: true }
          : type;
      const [order, converted] = [
        comparator(withoutJson(compared)),
        operands.map((operand) => convertedTo(compared, validated(operand, type, session))),
      ];
      return deriveExpression(type, converted, (row) => {
        const values: Value[] = converted.map(({ evaluate }) => evaluate(row));
        if (values.includes(null)) return null;
        const chosen = values.reduce((found, value) => (order(value, found) * sign > 0 ? value : found));
        return compared === type ? chosen : convert(chosen, compared, type);
      });
    },
  };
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
      const number = numericType(operand.type);
      const type = number.kind === 'decimal' ? { ...number, isUnsigned: isUnsignedNumber(operand.type) } : number;
      return deriveExpression(type, [operand], (row) => {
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
  ...ROUNDING_FUNCTIONS,
  MOD: { count: [2, 2], call: ([left, right], session) => buildArithmetic('%', left!, right!, session) },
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
  RADIANS: ofDouble((value) => value * (Math.PI / 180)),
  DEGREES: strict(['double'], DOUBLE, (value) => finite(value * (180 / Math.PI), 'degrees')),
  PI: strict([], DOUBLE, () => Math.PI),
  GREATEST: extreme(1),
  LEAST: extreme(-1),
};
