import type { TransactionPage } from '#cluster/client/transactions/client-transaction';
import type { KeyRange, KeyValue } from '#kit/engine';
import type { Table } from '#kit/sql/table';
import { rowKey } from '#kit/sql/keys';
import type { Value } from '#kit/sql/value';
import type { Execution, RowReader } from './plan-node';
import { type EntrySource, readEntry } from './read-entry';
import { AssertionError } from '#kit/assert';

/** The access path through which a statement reads rows: the table itself, or an index. */
export interface TableAccess extends EntrySource {
  readonly table: Table;
  /** Whether the index is a covering index: it has all columns that the statement needs, so the rows are not read. */
  readonly isCovered: boolean;
}

/** What a scan reads: a list of single keys, or a key range. */
export type KeysToRead =
  | { readonly keys: readonly Uint8Array[] }
  /** `maxRows` is an upper bound on the rows in the range, if one is known. */
  | { readonly range: Required<KeyRange>; readonly maxRows?: number };

/**
 * How many rows the first request of a range scan asks for, if their total is unknown. It is small, because the
 * statement may need only the first rows.
 */
const FIRST_PAGE = 16;
export const PAGE_MAX = 256;

/**
 * Reads the rows of some keys or a range, in ascending or descending key order. The last value of each row is its
 * handle, which identifies the stored row.
 */
export function readRange(
  execution: Execution,
  access: TableAccess,
  keys: KeysToRead,
  isDescending = false,
): AsyncGenerator<Value[][]> {
  if ('keys' in keys) return readKeys(execution, access, isDescending ? keys.keys.toReversed() : keys.keys);
  return isDescending ? readBack(execution, access, keys.range) : readForward(execution, access, keys);
}

async function* readForward(
  { transaction, interruption }: Execution,
  access: TableAccess,
  keys: Extract<KeysToRead, { range: unknown }>,
): AsyncGenerator<Value[][]> {
  const { start, end } = keys.range;
  let left = keys.maxRows ?? Infinity;
  let [next, limit]: [Uint8Array | undefined, number] = [start, Math.min(PAGE_MAX, keys.maxRows ?? FIRST_PAGE)];
  let page = transaction.scanPage({ start, end, limit });
  while (next !== undefined) {
    const { entries, next: after } = await interruption.wait(page);
    if (interruption.isDue) await interruption.pause();
    left -= entries.length;
    next = left > 0 ? after : undefined;
    limit = Math.min(PAGE_MAX, limit * 4, left);
    // Prefetch the next page while the statement processes this one. An error of the prefetch surfaces when that page
    // is awaited.
    if (next !== undefined) page = transaction.scanPage({ start: next, end, limit });
    page.catch(() => undefined);
    if (entries.length > 0) yield rowsOf(transaction, access, entries);
  }
}

async function* readBack(
  { transaction, interruption }: Execution,
  access: TableAccess,
  { start, end }: Required<KeyRange>,
): AsyncGenerator<Value[][]> {
  let next: Uint8Array | undefined = end;
  for (let limit = FIRST_PAGE; next !== undefined; limit = Math.min(PAGE_MAX, limit * 4)) {
    const page: TransactionPage = await interruption.wait(transaction.scanPageBack({ start, end: next, limit }));
    if (interruption.isDue) await interruption.pause();
    if (page.entries.length > 0) yield rowsOf(transaction, access, page.entries);
    next = page.next;
  }
}

async function* readKeys(
  { transaction, interruption }: Execution,
  access: TableAccess,
  keys: readonly Uint8Array[],
): AsyncGenerator<Value[][]> {
  for (let i = 0; i < keys.length; i += PAGE_MAX) {
    if (interruption.isDue) await interruption.pause();
    const some = keys.slice(i, i + PAGE_MAX);
    const values = await transaction.batchGet(some);
    const entries = some.map((key, j) => ({ key, value: values[j]! })).filter(({ value }) => value !== undefined);
    if (entries.length > 0) yield rowsOf(transaction, access, entries);
  }
}

async function rowsOf(transaction: RowReader, access: TableAccess, entries: readonly KeyValue[]): Promise<Value[][]> {
  if (access.index === undefined || access.isCovered) return entries.map((entry) => readEntry(access, entry));
  return readRows(
    transaction,
    access.table,
    entries.map(({ value }) => value),
  );
}

/** Reads the rows with these handles (encoded primary keys), in the order of the handles. */
export async function readRows(
  transaction: RowReader,
  table: Table,
  handles: readonly Uint8Array[],
): Promise<Value[][]> {
  const keys = handles.map((handle) => rowKey(table, handle));
  const values = await transaction.batchGet(keys);
  return keys.flatMap((key, i) => (values[i] === undefined ? [] : [readEntry({ table }, { key, value: values[i] })]));
}

function refuseRead(): never {
  throw new AssertionError('a plan without tables reads a key');
}

/** The reader of a plan without tables, which needs no snapshot. */
export const NO_READS: RowReader = {
  batchGet: refuseRead,
  scanPage: refuseRead,
  scanPageBack: refuseRead,
  lock: refuseRead,
  protect: refuseRead,
  compute: refuseRead,
  byRegion: refuseRead,
  hasWritten: refuseRead,
};
