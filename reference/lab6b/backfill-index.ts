/** Part 6b: writes the entries of the rows that are older than an index. */
import { nextUserKey } from '#kit/mvcc/keys';
import { rowPrefix } from '#kit/sql/keys';
import type { SchemaHost } from '#kit/sql/schema-host';
import type { Index, Table } from '#kit/sql/table';
import { rangeOfPrefix } from '#kit/store/key-range';

/**
 * The maximum number of rows in a batch.
 * @given
 */
export const BATCH_ROWS_MAX = 256;

/**
 * Writes the entries of all rows of the table in the index, in batches of at most `BATCH_ROWS_MAX`
 * rows. Meanwhile, other transactions insert, update and delete rows, and maintain the index. Each
 * batch ends with `commit`. Conflicts shrink the batch to a single row, within the 100 conflicts in
 * a row that `commit` allows.
 *
 * The keys of the rows are `rangeOfPrefix(rowPrefix(table))`, from `#kit/store/key-range` and
 * `#kit/sql/keys`. `nextUserKey` in `#kit/mvcc/keys` returns the key after a key.
 *
 * @param index has the state `backfill`
 * @throws SqlError from `addEntries` or `commit`, if the index cannot be built
 *
 * @hint
 * Keep the key at which the next batch begins, and its limit. After a commit, continue after the
 * last row, unless the batch had fewer rows than its limit. After a conflict, read again from the
 * same key with a lower limit: a row that is written all the time must not stop the others.
 */
export async function backfillIndex(host: SchemaHost, table: Table, index: Index): Promise<void> {
  const { start, end } = rangeOfPrefix(rowPrefix(table));
  let next: Uint8Array | undefined = start;
  let limit = BATCH_ROWS_MAX;
  while (next !== undefined) {
    const batch = await host.beginBatch(table);
    const rows = await batch.scan({ start: next, ...(end && { end }), limit });
    await batch.addEntries(index, rows);
    if (await batch.commit()) {
      next = rows.length < limit ? undefined : nextUserKey(rows.at(-1)!.key);
      limit = Math.min(BATCH_ROWS_MAX, limit * 2);
    } else {
      limit = Math.ceil(limit / 4);
    }
  }
}
