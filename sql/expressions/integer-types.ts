/**
 * MariaDB sends a computed integer as `INT` if its digits are known to fit, and otherwise as `BIGINT`. Clients notice
 * the difference, because some return a `BIGINT` as a string.
 */
import { Decimal } from '#kit/sql/decimal';
import { digitsOf } from '#sql/values/common-type';
import { toDecimal } from '#sql/values/convert';
import { INTEGER, type SqlType, UNSIGNED } from '#sql/values/sql-type';

import { type Expression, valueIfConstant } from './expression';

const INT_DIGITS_MAX = 9;
const BIGINT_DIGITS = 19;

/** The types of computed integers, by their digits. The objects are shared, because each literal needs one. */
const SIGNED_TYPES = typesOf(INTEGER);
const UNSIGNED_TYPES = typesOf(UNSIGNED);

function typesOf(type: SqlType): readonly SqlType[] {
  const sign = type.isUnsigned === true ? { isUnsigned: true } : {};
  return Array.from({ length: INT_DIGITS_MAX + 1 }, (_, digits) => ({
    ...type,
    declared: { name: 'int', length: digits, precision: digits, ...sign },
  }));
}

export function integerType(digits: number, isUnsigned = false): SqlType {
  return (isUnsigned ? UNSIGNED_TYPES[digits] : SIGNED_TYPES[digits]) ?? (isUnsigned ? UNSIGNED : INTEGER);
}

/** The type of a computed decimal. Its digits before the point decide whether `FLOOR` of it fits an integer. */
export interface ComputedDecimal extends SqlType {
  readonly wholeDigits?: number;
}

/** The most digits before the point that an exact number can have. `Infinity` means that they are not known. */
export function wholeDigitsOf(operand: Expression): number {
  const known = valueIfConstant(operand);
  if (typeof known === 'bigint' || known instanceof Decimal)
    return `${toDecimal(known).truncate(0).unscaled}`.replace('-', '').length;
  const type: ComputedDecimal = operand.type;
  if (type.kind === 'decimal') return type.wholeDigits ?? (type.declared?.precision ?? Infinity) - (type.scale ?? 0);
  return type.declared?.name === 'bigint' ? BIGINT_DIGITS : digitsOf(type);
}

/** The type of a condition. JSON prints its values as `true` and `false`. */
export const BOOLEAN: SqlType & { readonly isBoolean: true } = { ...integerType(1), isBoolean: true };
/** The type of lengths, positions and parts of dates. */
export const INT: SqlType = { kind: 'integer', declared: { name: 'int' } };
