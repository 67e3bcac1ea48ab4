import { compareBytes, toHex } from '#kit/bytes';
import { Decimal } from '#kit/sql/decimal';
import { parseTime } from '#kit/sql/times';
import type { Row, Value } from '#kit/sql/value';

import { compareText } from './compare-text';
import { convert } from './convert';
import { BINARY, DOUBLE, INTEGER, type SqlType, TEXT, decimalType, isExact, isTemporal } from './sql-type';

/** The type to which MySQL converts two values before it compares them. */
export function comparisonType(left: SqlType, right: SqlType): SqlType {
  if (left.kind === 'null') return right;
  if (right.kind === 'null') return left;
  if (left.kind === 'integer' && right.kind === 'integer') return INTEGER;
  if (isExact(left) && isExact(right)) return decimalType(Math.max(left.scale ?? 0, right.scale ?? 0));
  const temporal = [left, right].filter(isTemporal);
  const others = [left, right].filter((type) => !isTemporal(type));
  if (temporal.length > 0 && others.every(({ kind }) => kind === 'text')) return comparisonOfDates(temporal);
  if (left.kind === 'text' && right.kind === 'text') return TEXT;
  const isText = ({ kind }: SqlType): boolean => kind === 'text' || kind === 'binary';
  return isText(left) && isText(right) ? BINARY : DOUBLE;
}

function comparisonOfDates(types: readonly SqlType[]): SqlType {
  if (types.every(({ kind }) => kind === 'time')) return { kind: 'time', scale: 6 };
  return types.every(({ kind }) => kind === 'date') && types.length === 2 ? types[0]! : { kind: 'datetime', scale: 6 };
}

/** Compares two values of the same type. Neither is NULL. */
export function compareValues(left: Value, right: Value): number {
  if (typeof left === 'string') return compareText(left, right as string);
  if (left instanceof Decimal) return left.compare(right as Decimal);
  if (left instanceof Uint8Array) return compareBytes(left, right as Uint8Array);
  const [first, second] = [left, right] as [number, number];
  return first < second ? -1 : first > second ? 1 : 0;
}

/** Compares `TIME` values numerically. Their texts do not sort correctly, because they differ in sign and length. */
function compareTimes(left: Value, right: Value): number {
  return (parseTime(left as string) ?? 0) - (parseTime(right as string) ?? 0);
}

/** The order of two values of a type. NULL comes first. */
export function orderOf({ kind }: SqlType): (left: Value, right: Value) => number {
  const compare = kind === 'time' ? compareTimes : compareValues;
  return (left, right) => {
    if (left === null || right === null) return left === right ? 0 : left === null ? -1 : 1;
    return compare(left, right);
  };
}

/** A value by which rows are sorted. */
export interface SortKey {
  /** The position of the value in the rows. */
  readonly slot: number;
  readonly type: SqlType;
  readonly isDescending: boolean;
}

/** Returns a comparator for rows. The first sort key in which two rows differ decides their order. */
export function orderOfRows(keys: readonly SortKey[]): (left: Row, right: Row) => number {
  const compares = keys.map(({ slot, type, isDescending }) => ({
    slot,
    order: orderOf(type),
    sign: isDescending ? -1 : 1,
  }));
  return (left, right) => {
    for (const { slot, order, sign } of compares) {
      const result = order(left[slot]!, right[slot]!);
      if (result !== 0) return result * sign;
    }
    return 0;
  };
}

/**
 * Returns a comparator for values of two types. It returns `undefined` if a value is NULL, or is not a valid date where
 * a date is expected.
 */
export function comparison(left: SqlType, right: SqlType): (left: Value, right: Value) => number | undefined {
  const type = comparisonType(left, right);
  const compare = type.kind === 'time' ? compareTimes : compareValues;
  const isSame = (from: SqlType): boolean =>
    from.kind === type.kind && (!isTemporal(type) || from.scale === type.scale);
  const [keepsLeft, keepsRight] = [isSame(left), isSame(right)];
  return (a, b) => {
    if (a === null || b === null) return undefined;
    const [first, second] = [keepsLeft ? a : convert(a, left, type), keepsRight ? b : convert(b, right, type)];
    return first === null || second === null ? undefined : compare(first, second);
  };
}

/** A key for hash tables: two values of one type have the same key if they are equal. */
export function hashKey(value: Value): string {
  if (value === null) return 'n';
  if (typeof value === 'string') return `${value.length}:${value}`;
  if (value instanceof Uint8Array) return `${value.length}:${toHex(value)}`;
  if (value instanceof Decimal)
    return `${value
      .toString()
      .replace(/(\.\d*?)0+$/, '$1')
      .replace(/\.$/, '')};`;
  return `${value === 0 ? 0 : value};`;
}

/** Whether two values of one type are the same. NULL is the same as NULL. */
export function equalValues(left: Value, right: Value): boolean {
  return left === null || right === null ? left === right : compareValues(left, right) === 0;
}
