import { toDecimal, toInteger, toText } from '#sql/values/convert';
import { Decimal, power } from '#kit/sql/decimal';
import type { SqlType } from '#sql/values/sql-type';

import { type Expression, convertedTo, derived } from './expression';

/**
 * `CAST`. A value that is out of range is clamped, and a text that is too long is truncated.
 * @param length the maximum number of characters or bytes, or the precision of a decimal
 */
export function cast(operand: Expression, type: SqlType, length?: number): Expression {
  const { type: from, evaluate } = operand;
  if (type.kind === 'integer')
    return derived(type, [operand], (row) => {
      const value = evaluate(row);
      if (value === null) return null;
      // A text is truncated at the decimal point, but a number is rounded.
      const number = typeof value === 'string' ? toDecimal(value, from).truncate(0).unscaled : toInteger(value, from);
      return type.isUnsigned
        ? BigInt.asUintN(64, limited(number, 2n ** 64n - 1n))
        : BigInt.asIntN(64, limited(number, 2n ** 64n - 1n));
    });
  if (type.kind === 'decimal')
    return derived(type, [operand], (row) => {
      const value = evaluate(row);
      if (value === null) return null;
      const limit = power(length ?? 10) - 1n;
      return new Decimal(limited(toDecimal(value, from).round(type.scale!).unscaled, limit), type.scale!);
    });
  const converted = convertedTo(type, operand);
  if (length === undefined) return converted;
  return derived(type, [converted], (row) => {
    const value = converted.evaluate(row);
    if (value === null) return null;
    return value instanceof Uint8Array ? value.slice(0, length) : [...toText(value)].slice(0, length).join('');
  });
}

function limited(value: bigint, limit: bigint): bigint {
  return value > limit ? limit : value < -limit ? -limit : value;
}
