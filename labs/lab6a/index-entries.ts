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
 * The entry of a row in an index.
 *
 * - The key is `indexPrefix`, followed by the encoded columns of the index.
 *   Unless the entry is unique, the handle of the row follows.
 * - The value is the handle of the row.
 */
export function entryOf(
  table: Table,
  index: Index,
  { row, handle }: StoredRow,
): KeyValue {
  throw new NotImplemented('lab6a: entryOf');
}

/**
 * Whether no other row may have the same values in the columns of the index.
 * NULL equals nothing, also not another NULL.
 */
export function isUniqueEntry(index: Index, row: Row): boolean {
  throw new NotImplemented('lab6a: isUniqueEntry');
}
