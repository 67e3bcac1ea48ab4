// Part lab6a: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6a`. `npx typekv docs lab6a` opens the lesson.
/**
 * Part 6a: values in keys. The store sorts keys by their bytes, and SQL sorts
 * rows by their values. Here both orders become the same. So the server reads
 * an index in order, and a condition such as `a > 5` is a range of keys.
 */

import { NotImplemented } from '#kit/errors';
import type { ColumnType } from '#kit/sql/column-type';
import type { Table } from '#kit/sql/table';
import type { Row, Value } from '#kit/sql/value';

/**
 * Encodes a value of a column for keys.
 *
 * - The bytes of two values compare as SQL compares the values, whatever bytes
 *   follow them in the keys. NULL comes before all other values.
 * - Values that are equal in SQL have the same bytes, and no others have.
 * - `decodeKeyValue` returns the value.
 *
 * @param value NULL, or a value of the type
 */
export function encodeKeyValue(value: Value, type: ColumnType): Uint8Array {
  throw new NotImplemented('lab6a: encodeKeyValue');
}

/**
 * The values of some columns, encoded one after the other. So rows sort by the
 * first column, then by the second one, and so on.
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
