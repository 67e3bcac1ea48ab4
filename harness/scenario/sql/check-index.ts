/** Checks the two invariants of an index in one snapshot: every entry has its row, and every row has its entry. */
import { check } from '#harness/scenario/check';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { toHex } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { indexPrefix, rowPrefix } from '#kit/sql/keys';
import type { StoredRow } from '#kit/sql/row-change';
import { indexOf } from '#kit/sql/schema';
import type { Index, Table } from '#kit/sql/table';
import { rangeOfPrefix } from '#kit/store/key-range';
import { printTimestamp } from '#kit/timestamp';
import { SCHEMA_KEY, decodeSchema } from '#sql/catalogue/schema';

import type { SqlNodeService } from './boot-sql-node';
import { numberRow, valueIndex } from './numbers-table';
import { TableTransaction } from './table-transaction';
import { type WriteLog, describeRow } from './write-log';

/** A scan limit above the number of entries in any scenario. */
const ENTRIES_MAX = 10_000;

/**
 * Reads all rows and all entries of an index in one transaction of a node, and compares them.
 * @param indexId ids begin at 1
 */
export async function checkIndex(service: SqlNodeService, log: WriteLog, indexId = 1): Promise<void> {
  const reader = await TableTransaction.begin(service);
  const { table, transaction } = reader;
  const scan = (prefix: Uint8Array) => transaction.scan({ ...rangeOfPrefix(prefix), limit: ENTRIES_MAX });
  const newest = decodeSchema(await transaction.get(SCHEMA_KEY));
  const { readStoredRow } = service.code.load('#sql/rows/read-row');
  const rows = (await scan(rowPrefix(table))).map((entry) => readStoredRow(table, entry));
  const entries = await scan(indexPrefix(table, { id: indexId }));
  reader.rollback();
  const now = indexOf(newest, { kind: 'addIndex', owner: '', tableId: table.id, indexId })?.index;
  const known = table.indexes.find(({ id }) => id === indexId);
  const index = now ?? known ?? valueIndex('public', { id: indexId });
  const snapshot = { service, log, table, index, rows, entries, at: printTimestamp(transaction.startTimestamp) };
  const isRead = [now?.state, known?.state].includes('public');
  const isDropping = newest.jobs.some(({ kind }) => kind === 'dropIndex');
  if (now !== undefined) checkEntries(snapshot, now.state, isRead || !isDropping);
  // While an index is being dropped, writes no longer maintain it, so its remaining entries may be stale.
  else if (!isDropping) checkDropped(snapshot);
  if (isRead) checkRows(snapshot);
}

interface Snapshot {
  readonly service: SqlNodeService;
  readonly log: WriteLog;
  readonly table: Table;
  readonly index: Index;
  readonly rows: readonly StoredRow[];
  readonly entries: readonly KeyValue[];
  /** The timestamp of the snapshot. */
  readonly at: string;
}

/** Maps the key of each index entry that should exist (in hexadecimal) to its row. */
function expectedEntries({ service, table, index, rows }: Snapshot): ReadonlyMap<string, StoredRow> {
  const { entryOf } = service.code.load('#labs/lab6a/index-entries');
  return new Map(rows.map((row) => [toHex(entryOf(table, index, row).key), row]));
}

/** @param isNeeded whether queries read the index, now or later. Otherwise a wrong entry is only garbage */
function checkEntries(snapshot: Snapshot, state: string, isNeeded: boolean): void {
  const expected = expectedEntries(snapshot);
  const orphan = snapshot.entries.find(({ key }) => !expected.has(toHex(key)));
  if (orphan === undefined) return;
  const row = snapshot.rows.find(({ handle }) => toHex(handle) === toHex(orphan.value));
  const id = idOf(orphan);
  check(
    false,
    'entries without rows',
    () =>
      `At ${snapshot.at}, the index (${state}) has an entry of row ${id} that does not belong to it: ` +
      `${row === undefined ? 'there is no such row' : `the row has ${describeRow(numberRow(row))}`}.\n` +
      `The last changes of row ${id}, with the node, and the state of the index there:\n${snapshot.log.describe(id)}`,
    () => ({ unsafe: isNeeded }),
  );
}

function checkDropped({ entries, at, log }: Snapshot): void {
  const [left] = entries;
  if (left === undefined) return;
  const id = idOf(left);
  check(
    false,
    'dropped indexes',
    () =>
      `At ${at}, the index and the job that has dropped it are not in the schema any more. ` +
      `${entries.length} of its entries are left, and nobody will delete them. ` +
      'Either deleteEntries was not called, or it was called too early: ' +
      'until the index is absent, open transactions can add entries.\n' +
      `One entry belongs to row ${id}. Its last changes, with the node, and the state of the index there:\n` +
      `${log.describe(id)}`,
  );
}

/** The id of the row to which an index entry points. */
function idOf({ value }: KeyValue): number {
  return new DataView(value.buffer, value.byteOffset).getUint16(0);
}

function checkRows(snapshot: Snapshot): void {
  const found = new Set(snapshot.entries.map(({ key }) => toHex(key)));
  const missing = [...expectedEntries(snapshot)].find(([key]) => !found.has(key));
  if (missing === undefined) return;
  const { id, v } = numberRow(missing[1]);
  check(
    false,
    'rows without entries',
    () =>
      `At ${snapshot.at}, the public index has no entry of row ${id} with v = ${v ?? 'NULL'}. ` +
      'A query that uses the index does not find the row.\n' +
      `The last changes of row ${id}, with the node, and the state of the index there:\n${snapshot.log.describe(id)}`,
    alwaysUnsafe,
  );
}
