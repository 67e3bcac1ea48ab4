/** Converts the value of a bound to the type of its column, by the same rules as the comparison that it comes from. */
import type { ColumnType } from '#kit/sql/column-type';
import { Decimal, power } from '#kit/sql/decimal';
import type { Value } from '#kit/sql/value';
import { integerRange, valueTypeOf } from '#sql/catalogue/column-type';
import type { Expression } from '#sql/expressions/expression';
import { UTF8MB4 } from '#sql/values/character-sets';
import { collationOf } from '#sql/values/collations';
import { comparisonType } from '#sql/values/compare';
import { convert, toDecimal, toDouble, toText, toTime } from '#sql/values/convert';
import type { SqlType } from '#sql/values/sql-type';

/** Two different decimals with at most this many digits are never the same double. */
const DOUBLE_DIGITS = 15;

/**
 * Whether an index on the column can serve a comparison with the value. The comparison must order the column's values
 * as the index does, and must not take two of them for equal that have different keys.
 */
export function isUsable(column: ColumnType, value: Expression): boolean {
  if (value.type.kind === 'null') return true;
  const own = valueTypeOf(column);
  const type = comparisonType(own, value.type);
  const known = value.isConstant ? value.evaluate([]) : undefined;
  if (known === null) return true;
  switch (own.kind) {
    case 'integer':
      if (type.kind !== 'double') return type.kind === 'integer' || type.kind === 'decimal';
      if (type.isForComparison === true) return false;
      return (known === undefined ? Number(integerRange(column)[1]) : Math.abs(toDouble(known, value.type))) < 2 ** 53;
    case 'decimal':
      if (type.kind !== 'double') return type.kind === 'decimal';
      return type.isForComparison !== true && column.precision! <= DOUBLE_DIGITS;
    case 'double':
      return type.kind === 'double' && type.isForComparison !== true;
    case 'text':
      if (type.kind !== 'binary') return type.kind === 'text' && collationOf(type) === collationOf(own);
      return collationOf(own).isIdentity && known instanceof Uint8Array && UTF8MB4.decode(known) !== undefined;
    case 'date':
      return type.kind === 'date' || type.kind === 'datetime';
    default:
      return type.kind === own.kind;
  }
}

/**
 * The value of the column's type that is equal to `value`, or else next to it. So an inclusive bound with the result
 * includes all values that the bound with `value` includes.
 * @param from a type for which `isUsable` is true
 * @returns `undefined` if no row can have the value
 */
export function valueForColumn(value: Value, from: SqlType, column: ColumnType): Value | undefined {
  const own = valueTypeOf(column);
  const { scale = 0 } = own;
  const compared = convert(value, from, comparisonType(own, from));
  if (compared === null) return undefined;
  switch (own.kind) {
    case 'integer':
      return clamp(typeof compared === 'bigint' ? compared : cut(compared, 0), ...integerRange(column));
    case 'decimal': {
      const max = power(column.precision!) - 1n;
      return new Decimal(clamp(cut(compared, scale), -max, max), scale);
    }
    case 'text':
      return toText(compared);
    case 'date':
      return toText(compared).slice(0, 'YYYY-MM-DD'.length);
    case 'datetime':
      return toText(compared).slice(0, 'YYYY-MM-DD hh:mm:ss'.length + (scale > 0 ? 1 + scale : 0));
    case 'time':
      return toTime(compared, scale) ?? undefined;
    default:
      return compared;
  }
}

/** The digits of a number, up to `scale` digits after the point. */
function cut(number: Exclude<Value, null>, scale: number): bigint {
  return toDecimal(number).truncate(scale).unscaled;
}

function clamp(value: bigint, min: bigint, max: bigint): bigint {
  return value < min ? min : value > max ? max : value;
}
