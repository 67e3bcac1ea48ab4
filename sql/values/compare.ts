import { compareBytes, toHex } from '#kit/bytes';
import { Decimal, SCALE_MAX } from '#kit/sql/decimal';
import { parseTime } from '#kit/sql/times';
import type { Row, Value } from '#kit/sql/value';

import { stringComparisonType } from './coercibility';
import { collationOf } from './collations';
import { compareText } from './compare-text';
import {
  convert,
  isMemberType,
  memberNumber,
  needsConversion,
  rejectTimeAsDate,
  rejectYearOrBit,
  splitNumber,
  toInteger,
} from './convert';
import { jsonKey, jsonSortKey } from './json-order';
import { BINARY, DOUBLE, INTEGER, type SqlType, decimalType, isExact, isJson, isString, isTemporal } from './sql-type';

/** As in MySQL, a value that is compared with JSON becomes JSON. */
export const COMPARED_AS_JSON: SqlType = { kind: 'text', declared: { name: 'json' }, isForComparison: true };

/**
 * The type to which MariaDB converts two values before it compares them.
 * @param operation its name, for the message
 * @throws SqlError ER_CANT_AGGREGATE_2COLLATIONS if the collations of two texts conflict, and ER_NOT_SUPPORTED_YET for
 *   a `TIME` and a date
 */
export function comparisonType(left: SqlType, right: SqlType, operation = '='): SqlType {
  if (left.kind === 'null') return right;
  if (right.kind === 'null') return left;
  if (isJson(left) || isJson(right)) return COMPARED_AS_JSON;
  if (isTemporal(left) || isTemporal(right)) return comparisonOfDates([left, right]);
  if (isString(left) && isString(right)) return comparisonOfStrings(left, right, operation);
  if (left.kind === 'double' || right.kind === 'double') return comparisonOfDoubles(left, right);
  const isInteger = (type: SqlType): boolean => type.kind === 'integer' || type.isHexLiteral === true;
  if (isInteger(left) && isInteger(right)) return INTEGER;
  // A double has only 53 bits, so a text is compared with an exact number as a decimal.
  return decimalType(isExact(left) && isExact(right) ? Math.max(left.scale ?? 0, right.scale ?? 0) : SCALE_MAX);
}

/** A date or a time decides the type, whatever the other value is. */
function comparisonOfDates(types: readonly SqlType[]): SqlType {
  types.forEach(rejectYearOrBit);
  if (types.every(({ kind }) => kind === 'date')) return { kind: 'date' };
  const kind = types.filter(isTemporal).every((type) => type.kind === 'time') ? 'time' : 'datetime';
  if (kind === 'datetime') types.forEach(rejectTimeAsDate);
  return { kind, scale: 6, isForComparison: true };
}

function comparisonOfStrings(left: SqlType, right: SqlType, operation: string): SqlType {
  const type = stringComparisonType([left, right], operation);
  // Code points sort as their UTF-8 bytes do. As bytes, they can also be compared with bytes that are no text.
  return left.kind !== right.kind && collationOf(type).isIdentity ? BINARY : type;
}

/** A `FLOAT(5,2)` stores 19.99 inexactly. It still equals 19.99, because only the fixed digits are compared. */
function comparisonOfDoubles(left: SqlType, right: SqlType): SqlType {
  const scales = [left, right].flatMap((type) => (type.kind === 'integer' ? 0 : (type.scale ?? [])));
  if (scales.length < 2 || ![left, right].some(({ kind, declared }) => kind === 'double' && declared !== undefined))
    return DOUBLE;
  return { kind: 'double', scale: Math.max(...scales), isForComparison: true };
}

/**
 * A constant that is compared with a `YEAR` column is read as the column would store it: 70 and `'70'` are 1970.
 * @returns `undefined` if the constant keeps its value
 */
export function yearOfConstant(value: Value, type: SqlType): bigint | undefined {
  if (value === null || isTemporal(type)) return undefined;
  const year = toInteger(typeof value === 'number' ? Math.trunc(value) : value, type);
  const isNumberText = typeof value === 'string' && splitNumber(value)[0] !== '';
  if (year < 0n || year > 99n || (year === 0n && !isNumberText)) return undefined;
  if (year === 0n && String(value).length === 4) return 0n;
  return year + (year < 70n ? 2000n : 1900n);
}

/** Compares two values of the same type, and texts by their code points. Neither is NULL. */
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

type Order = (left: Value, right: Value) => number;

function byKey(keyOf: (text: string) => string): Order {
  return (left, right) => compareText(keyOf(left as string), keyOf(right as string));
}

function comparatorOf(type: SqlType): Order {
  if (isJson(type)) return byKey(jsonKey);
  if (type.kind === 'time') return compareTimes;
  if (type.kind !== 'text' || type.collation === undefined) return compareValues;
  const { compare } = collationOf(type);
  return (left, right) => compare(left as string, right as string);
}

function nullsFirst(compare: Order): Order {
  return (left, right) => {
    if (left === null || right === null) return left === right ? 0 : left === null ? -1 : 1;
    return compare(left, right);
  };
}

/** The order of two values of a type in comparisons, `MIN` and `MAX`. NULL comes first. */
export function comparator(type: SqlType): Order {
  return nullsFirst(comparatorOf(type));
}

/**
 * The order of `ORDER BY`. Unlike `comparator`, it sorts `ENUM` and `SET` values in the order of their definition, and
 * JSON arrays by their length.
 */
export function sortComparator(type: SqlType): Order {
  if (isJson(type)) return nullsFirst(byKey(jsonSortKey));
  if (!isMemberType(type)) return comparator(type);
  return nullsFirst((left, right) =>
    compareValues(memberNumber(left as string, type), memberNumber(right as string, type)),
  );
}

/** Texts of up to so many characters are sorted faster without keys, because a comparison ends at a difference. */
const COMPARED_LENGTH_MAX = 1_000;

/**
 * Returns a function that maps texts to keys, whose code points are in the order of `ORDER BY`. Equal values have the
 * same key.
 * @returns `undefined` if the values need no keys
 */
export function sortKeyOf(type: SqlType): ((text: string) => string) | undefined {
  if (isJson(type)) return jsonSortKey;
  if (type.kind !== 'text' || type.collation === undefined || isMemberType(type)) return undefined;
  const isShort = (type.declared?.length ?? Infinity) <= COMPARED_LENGTH_MAX;
  return isShort ? undefined : collationOf(type).sortKey;
}

/** A value by which rows are sorted. */
export interface SortKey {
  /** The position of the value in the rows. */
  readonly slot: number;
  readonly type: SqlType;
  readonly isDescending: boolean;
}

/** Returns a comparator for rows. The first sort key in which two rows differ decides their order. */
export function rowComparator(keys: readonly SortKey[]): (left: Row, right: Row) => number {
  const compares = keys.map(({ slot, type, isDescending }) => ({
    slot,
    order: sortComparator(type),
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

/** Returns a comparator for values of two types. It returns `undefined` if a value is NULL. */
export function comparison(left: SqlType, right: SqlType): (left: Value, right: Value) => number | undefined {
  const type = comparisonType(left, right);
  const compare = comparatorOf(type);
  const [keepsLeft, keepsRight] = [!needsConversion(left, type), !needsConversion(right, type)];
  return (a, b) => {
    if (a === null || b === null) return undefined;
    const [first, second] = [keepsLeft ? a : convert(a, left, type), keepsRight ? b : convert(b, right, type)];
    return first === null || second === null ? undefined : compare(first, second);
  };
}

/** Returns a function that computes keys for hash tables. Equal values of the type have the same key. */
export function hashKeyOf(type: SqlType): (value: Value) => string {
  if (type.kind !== 'text' || (type.collation === undefined && !isJson(type))) return hashKey;
  const keyOf = isJson(type) ? jsonKey : collationOf(type).hashKey;
  return (value) => hashKey(value === null ? null : keyOf(value as string));
}

/** A key for hash tables that ignores collations: see `hashKeyOf`. */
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

/** Whether two values of one type are identical, whatever their collation. NULL is the same as NULL. */
export function equalValues(left: Value, right: Value): boolean {
  return left === null || right === null ? left === right : compareValues(left, right) === 0;
}
