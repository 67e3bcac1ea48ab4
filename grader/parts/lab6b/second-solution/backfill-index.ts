// Writes the entries of the rows that are older than an index.
import { concatBytes } from '#kit/bytes';
import { rowPrefix } from '#kit/sql/keys';
import type { SchemaHost } from '#kit/sql/schema-host';
import type { Index, Table } from '#kit/sql/table';
import { rangeOfPrefix } from '#kit/store/key-range';

/**
 * The maximum number of rows in a transaction.
 * @given
 */
export const BATCH_ROWS_MAX = 256;

// Choice: the page gives only a maximum. Batches begin small, triple after a success, and shrink to a quarter after a
// conflict.
const FIRST_BATCH_ROWS = 20;

export async function backfillIndex(host: SchemaHost, table: Table, index: Index): Promise<void> {
  let start = rowPrefix(table);
  const { end } = rangeOfPrefix(start);
  let limit = FIRST_BATCH_ROWS;
  for (;;) {
    const batch = await host.beginBatch(table);
    const rows = await batch.scan({ start, end, limit });
    const last = rows.at(-1);
    if (last) await batch.addEntries(index, rows);
    if (!(await batch.commit())) {
      limit = Math.max(1, Math.floor(rows.length / 4));
      continue;
    }
    // Choice: a short batch could end the backfill. Here only an empty one does.
    if (!last) return;
    start = concatBytes(last.key, Uint8Array.of(0));
    limit = Math.min(3 * limit, BATCH_ROWS_MAX);
  }
}
