/**
 * MariaDB sends a computed integer as `INT` if its digits are known to fit, and otherwise as `BIGINT`. Clients notice
 * the difference, because some return a `BIGINT` as a string.
 */
import type { ColumnTypeName } from '#kit/sql/column-type';
import { INTEGER, type SqlType, UNSIGNED } from '#sql/values/sql-type';

const INT_DIGITS_MAX = 9;
const DIGITS: Readonly<Partial<Record<ColumnTypeName, number>>> = {
  tinyint: 3,
  smallint: 5,
  mediumint: 8,
  int: 10,
  year: 4,
};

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

/** The most digits that a value of an integer type can have. For a computed one, `precision` has them. */
export function digitsOf({ kind, declared }: SqlType): number {
  if (kind !== 'integer' || declared === undefined) return Infinity;
  if (declared.name === 'bit') return Math.ceil((declared.length ?? 1) * Math.log10(2));
  return declared.precision ?? DIGITS[declared.name] ?? Infinity;
}

/** The most digits before the point that an exact number can have. */
export function wholeDigitsOf(type: SqlType): number {
  return type.kind === 'decimal' ? (type.declared?.precision ?? Infinity) - (type.scale ?? 0) : digitsOf(type);
}

/** The type of a condition. JSON prints its values as `true` and `false`. */
export const BOOLEAN: SqlType & { readonly isBoolean: true } = { ...integerType(1), isBoolean: true };
/** The type of lengths, positions and parts of dates. */
export const INT: SqlType = { kind: 'integer', declared: { name: 'int' } };
