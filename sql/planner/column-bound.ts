import type { ColumnType } from '#kit/sql/column-type';
import { integerRange, valueTypeOf } from '#sql/catalogue/column-type';
import { type Expression, constant } from '#sql/expressions/expression';
import { prefixOfPattern } from '#sql/expressions/like-pattern';
import { toBinary, toDateTime, toDecimal, toDouble, toText } from '#sql/values/convert';
import { formatDate, formatDateTime, parseDateTime } from '#sql/values/dates';
import { Decimal, power } from '#kit/sql/decimal';
import { NULL_TYPE, type SqlType, TEXT, isTemporal } from '#sql/values/sql-type';
import type { Value } from '#kit/sql/value';

/**
 * A bound that a condition puts on one column, in a form that an index can use. The bound may be looser than the
 * condition, because each row is tested again.
 */
export interface ColumnBound {
  /** The position of the column in the rows of the query. */
  readonly slot: number;
  /** `equal`: the column has one of the values. `min` and `max`: it is at least, or at most, the value. */
  readonly kind: 'equal' | 'min' | 'max';
  readonly values: readonly Expression[];
  /** Whether the bound can match NULL, as the bound of `IS NULL` does. */
  readonly findsNull?: boolean;
}

const MIRRORED: Readonly<Record<string, string>> = {
  '<': '>',
  '<=': '>=',
  '>': '<',
  '>=': '<=',
  '=': '=',
  '<=>': '<=>',
};

/** @returns no bounds if the condition says nothing that an index can use */
export function boundsOf({ test }: Expression): readonly ColumnBound[] {
  if (test === undefined) return [];
  if (test.kind === 'compare')
    return [
      ...boundOf(test.left, test.operator, test.right),
      ...boundOf(test.right, MIRRORED[test.operator] ?? '', test.left),
    ];
  const { slot } = test.operand;
  if (slot === undefined) return [];
  if (test.kind === 'null') return [{ slot, kind: 'equal', values: [constant(null, NULL_TYPE)], findsNull: true }];
  if (test.kind === 'in') return [{ slot, kind: 'equal', values: test.list }];
  const pattern = test.pattern.isConstant ? test.pattern.evaluate([]) : null;
  const prefix = pattern === null ? '' : prefixOfPattern(toText(pattern), test.escape);
  if (prefix === '') return [];
  // An upper bound for texts with this prefix: the prefix, followed by many copies of the highest code point.
  const last = prefix + '\u{10ffff}'.repeat(16);
  return [
    { slot, kind: 'min', values: [constant(prefix, TEXT)] },
    { slot, kind: 'max', values: [constant(last, TEXT)] },
  ];
}

function boundOf({ slot }: Expression, operator: string, value: Expression): readonly ColumnBound[] {
  if (slot === undefined || value.subqueries.length > 0) return [];
  if (operator === '=' || operator === '<=>')
    return [{ slot, kind: 'equal', values: [value], findsNull: operator === '<=>' }];
  if (operator === '<' || operator === '<=') return [{ slot, kind: 'max', values: [value] }];
  return operator === '>' || operator === '>=' ? [{ slot, kind: 'min', values: [value] }] : [];
}

/**
 * Whether an index on the column can serve a comparison with a value of this type. The comparison must use the same
 * order as the index.
 */
export function isUsable(column: ColumnType, { kind }: SqlType): boolean {
  const own = valueTypeOf(column);
  if (kind === 'null') return true;
  if (own.kind === 'integer' || own.kind === 'double')
    return kind === 'integer' || kind === 'decimal' || kind === 'double' || kind === 'text';
  if (own.kind === 'decimal') return kind === 'integer' || kind === 'decimal';
  if (own.kind === 'date' || own.kind === 'datetime') return kind === 'text' || kind === 'date' || kind === 'datetime';
  if (own.kind === 'binary' && kind === 'text') return true;
  return own.kind === kind && !isTemporal(own);
}

/**
 * The greatest value of the column's type that is not greater than `value`.
 * @returns `undefined` if no row can have the value
 */
export function valueForColumn(value: Value, from: SqlType, column: ColumnType): Value | undefined {
  if (value === null) return undefined;
  const { kind, scale = 0 } = valueTypeOf(column);
  if (kind === 'integer') return floorInteger(value, from, column);
  if (kind === 'decimal') {
    const limit = power(column.precision!) - 1n;
    const { unscaled } = floorDecimal(toDecimal(value, from), scale);
    return new Decimal(unscaled > limit ? limit : unscaled < -limit ? -limit : unscaled, scale);
  }
  if (kind === 'double') return toDouble(value, from);
  if (kind === 'binary') return toBinary(value, from);
  if (kind !== 'date' && kind !== 'datetime') return value;
  const date = parseDateTime(toText(value));
  if (date === undefined) return toDateTime(value, scale) ?? undefined;
  return kind === 'date' ? formatDate(date) : formatDateTime(date, scale);
}

function floorDecimal(value: Decimal, scale: number): Decimal {
  const cut = value.truncate(scale);
  return cut.compare(value) > 0 ? new Decimal(cut.unscaled - 1n, scale) : cut;
}

function floorInteger(value: Exclude<Value, null>, from: SqlType, column: ColumnType): bigint {
  const [min, max] = integerRange(column);
  const number = typeof value === 'bigint' ? value : floorNumber(value, from);
  return number < min ? min : number > max ? max : number;
}

function floorNumber(value: Exclude<Value, null>, from: SqlType): bigint {
  if (value instanceof Decimal) return floorDecimal(value, 0).unscaled;
  const number = Math.floor(toDouble(value, from));
  return Number.isFinite(number) ? BigInt(number) : number > 0 ? 2n ** 64n : -(2n ** 64n);
}
