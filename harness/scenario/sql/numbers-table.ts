import type { StoredRow } from '#kit/sql/row-change';
import type { Column, Index, IndexState, Table } from '#kit/sql/table';

const COLUMN = { type: { name: 'bigint' }, isNullable: true, state: 'public' } as const satisfies Omit<Column, 'name'>;

/**
 * The table that the simulations use. Its columns are `id`, an indexable value `v`, and the number of the write, which
 * makes every version of a row unique.
 */
export function numbersTable(version: number, indexes: readonly Index[] = []): Table {
  return {
    id: 1,
    database: 'test',
    name: 't',
    version,
    columns: ['id', 'v', 'written'].map((name) => ({ ...COLUMN, name })),
    order: [0, 1, 2],
    primaryKey: [0],
    indexes,
    nextIndexId: indexes.length + 1,
  };
}

/** The index on `v`. */
export function valueIndex(state: IndexState, { id = 1, isUnique = false } = {}): Index {
  return { id, name: 'by_v', columns: [1], isUnique, state };
}

export interface NumberRow {
  readonly id: number;
  readonly v: number | null;
  readonly written: number;
}

export function storedRow({ id, v, written }: NumberRow): StoredRow {
  return { handle: handleOfId(id), row: [BigInt(id), v === null ? null : BigInt(v), BigInt(written)] };
}

export function numberRow({ row: [id, v, written] }: StoredRow): NumberRow {
  return { id: Number(id), v: v === null ? null : Number(v), written: Number(written) };
}

/** Encodes a row id as a handle, the bytes that identify the row in its key. The id must be below 65,536. */
export function handleOfId(id: number): Uint8Array {
  return Uint8Array.of(id >> 8, id);
}
