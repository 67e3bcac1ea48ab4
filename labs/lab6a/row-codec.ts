// Part lab6a: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6a`. `npx typekv docs lab6a` opens the lesson.
/**
 * Part 6a: rows as values of the store. A stored row says which columns it has,
 * so it can still be read after the table has gained or lost columns.
 */

import { NotImplemented } from '#kit/errors';
import type { Value } from '#kit/sql/value';

/**
 * Encodes the columns of a row, in a format of your choice. Later calls do not
 * change the returned bytes.
 *
 * @param row the value of each column, at the position of the column's id. It
 *   is `undefined` if the column was dropped
 */
export function encodeRow(row: readonly (Value | undefined)[]): Uint8Array {
  throw new NotImplemented('lab6a: encodeRow');
}

/**
 * Decodes a row: the inverse of `encodeRow`. It does not know the table, so the
 * bytes must say what kind each value is. `Value` in `#kit/sql/value` lists the
 * kinds.
 *
 * @param bytes may be a part of a larger buffer, which others overwrite later
 * @returns the value of each column, at the position of the column's id;
 *   `undefined` for columns that the row was written without
 */
export function decodeRow(bytes: Uint8Array): (Value | undefined)[] {
  throw new NotImplemented('lab6a: decodeRow');
}
