import { concatBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { indexPrefix, rowKey } from '#kit/sql/keys';
import type { Table } from '#kit/sql/table';

const HANDLES = [Uint8Array.of(0x00, 0x00), Uint8Array.of(0xff, 0xff)];

/**
 * Index entries and rows of the tables before and after a table, in ascending order of keys. A scan with a wrong bound
 * finds them. The values are arbitrary bytes, because a solution has no reason to decode them.
 */
export function neighbouringTables({ id }: Pick<Table, 'id'>): readonly KeyValue[] {
  return [{ id: id - 1 }, { id: id + 1 }].flatMap((table) => [
    ...HANDLES.map((handle) => ({ key: concatBytes(indexPrefix(table, { id: 1 }), handle), value: handle.slice() })),
    ...HANDLES.map((handle) => ({ key: rowKey(table, handle), value: handle.slice() })),
  ]);
}
