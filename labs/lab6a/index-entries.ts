// Part lab6a: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6a`. `npx typekv docs lab6a` opens the lesson.
/**
 * Part 6a: the entries of an index. Each row has one entry per index. It leads
 * from the values of the indexed columns to the row.
 */

import type { KeyValue } from '#kit/engine';
import { NotImplemented } from '#kit/errors';
import type { StoredRow } from '#kit/sql/row-change';
import type { Index, Table } from '#kit/sql/table';
import type { Row } from '#kit/sql/value';

/**
 * Returns a row's entry in an index.
 *
 * - The key is `indexPrefix` (from `#kit/sql/keys`), followed by
 *   `encodeColumns` of the index's columns. Unless the entry is unique, the
 *   row's handle follows.
 * - The value is the row's handle.
 */
export function entryOf(
  table: Table,
  index: Index,
  { row, handle }: StoredRow,
): KeyValue {
  throw new NotImplemented('lab6a: entryOf');
}

/**
 * Returns whether the index forbids a second row with this row's values. In
 * SQL, NULL equals nothing, not even another NULL.
 */
export function isUniqueEntry(index: Index, row: Row): boolean {
  throw new NotImplemented('lab6a: isUniqueEntry');
}
