// Part lab6a: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6a`. `npx typekv docs lab6a` opens the lesson.
/**
 * Part 6a: values in keys. The store sorts keys by their bytes, and SQL sorts
 * rows by their values. This file makes both orders the same, so that the
 * server can read an index in order, and a condition such as `a > 5` becomes a
 * range of keys.
 *
 * `kindOf` in `#kit/sql/column-type` tells you the kind of a type.
 * `#kit/codec/uint64` and `#kit/codec/memcomparable` have encodings that
 * preserve order.
 */

import { NotImplemented } from '#kit/errors';
import type { ColumnType } from '#kit/sql/column-type';
import type { Table } from '#kit/sql/table';
import type { Row, Value } from '#kit/sql/value';

/**
 * Encodes a column's value, for use in a key.
 *
 * - The bytes of two values compare as SQL compares the values, whatever bytes
 *   follow them in the keys. NULL comes before all other values.
 * - Values that are equal in SQL have the same bytes, and different values have
 *   different bytes.
 * - `decodeKeyValue` gets the value back from the bytes.
 *
 * @param value NULL, or a value of the type
 */
export function encodeKeyValue(value: Value, type: ColumnType): Uint8Array {
  throw new NotImplemented('lab6a: encodeKeyValue');
}

/**
 * Encodes the values of some columns, one after the other, so that rows sort by
 * the first column, then by the second one, and so on.
 */
export function encodeColumns(
  table: Table,
  columnIds: readonly number[],
  row: Row,
): Uint8Array {
  throw new NotImplemented('lab6a: encodeColumns');
}

/** A value, and what follows it in a key. */
export interface DecodedValue {
  readonly value: Value;
  /** The bytes after the value. */
  readonly rest: Uint8Array;
}

/**
 * Decodes the value at the start of `bytes`: the inverse of `encodeKeyValue`.
 */
export function decodeKeyValue(
  bytes: Uint8Array,
  type: ColumnType,
): DecodedValue {
  throw new NotImplemented('lab6a: decodeKeyValue');
}
