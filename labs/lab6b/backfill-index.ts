// Part lab6b: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6b`. `npx typekv docs lab6b` opens the lesson.
/** Part 6b: writes the entries of the rows that are older than an index. */

import { NotImplemented } from '#kit/errors';
import type { SchemaHost } from '#kit/sql/schema-host';
import type { Index, Table } from '#kit/sql/table';

/**
 * The maximum number of rows in a batch.
 * @given
 */
export const BATCH_ROWS_MAX = 256;

/**
 * Writes the entries of all rows of the table in the index, in batches of at
 * most `BATCH_ROWS_MAX` rows. Meanwhile, other transactions insert, update and
 * delete rows, and maintain the index. Each batch ends with `commit`. Conflicts
 * shrink the batch to a single row, within the 100 conflicts in a row that
 * `commit` allows.
 *
 * The keys of the rows are `rangeOfPrefix(rowPrefix(table))`, from
 * `#kit/store/key-range` and `#kit/sql/keys`. `nextUserKey` in `#kit/mvcc/keys`
 * returns the key after a key.
 *
 * @param index has the state `backfill`
 * @throws SqlError from `addEntries` or `commit`, if the index cannot be built
 */
export async function backfillIndex(
  host: SchemaHost,
  table: Table,
  index: Index,
): Promise<void> {
  throw new NotImplemented('lab6b: backfillIndex');
}
