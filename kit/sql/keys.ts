import { bytesOf, concatBytes } from '#kit/bytes';

import type { Index, Table } from './table';

/**
 * Builds a key of a table: `t`, the table's id, then `r` for rows or `i` with the id of an index. A row's key ends with
 * its **handle**: the encoded primary key, or a generated number if the table has none.
 */
function tableKey(tableId: number, ...rest: readonly number[]): Uint8Array {
  return Uint8Array.of(0x74, tableId >>> 24, tableId >>> 16, tableId >>> 8, tableId, ...rest);
}

/** The beginning of the keys of all rows and index entries of a table: `t`, then the table's id. */
export function tablePrefix({ id }: Pick<Table, 'id'>): Uint8Array {
  return tableKey(id);
}

/** The beginning of the keys of all rows of a table. */
export function rowPrefix({ id }: Pick<Table, 'id'>): Uint8Array {
  return tableKey(id, 0x72);
}

/** The start of the keys of all entries of an index. */
export function indexPrefix({ id }: Pick<Table, 'id'>, index: Pick<Index, 'id'>): Uint8Array {
  return tableKey(id, 0x69, index.id >>> 8, index.id);
}

/** The key of a row: `rowPrefix`, then the row's handle. */
export function rowKey(table: Pick<Table, 'id'>, handle: Uint8Array): Uint8Array {
  return concatBytes(rowPrefix(table), handle);
}

const ROW_PREFIX_BYTES = rowPrefix({ id: 0 }).length;

/** The handle in the key of a row: the inverse of `rowKey`. */
export function handleOf(key: Uint8Array): Uint8Array {
  // Not a view: for that, V8 must first move a short array out of its heap.
  return key.slice(ROW_PREFIX_BYTES);
}

/** Keys of the catalogue. They come before those of tables. */
export function catalogueKey(name: string): Uint8Array {
  return bytesOf(`m/${name}`);
}
