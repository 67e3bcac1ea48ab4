import type { ClassicLevel } from 'classic-level';

export type Database = ClassicLevel<Uint8Array, Uint8Array>;
export type NativeSnapshot = ReturnType<Database['snapshot']>;

export type LevelEntry = [key: Uint8Array, value: Uint8Array];

export interface LevelRange {
  readonly gte: Uint8Array;
  readonly lt: Uint8Array;
  readonly reverse: boolean;
}

/** The entries of a range. Nothing stays open between two calls. */
export interface LevelEntries {
  /** About `size` entries; none only at the end. @throws Error of LevelDB, if it could not read a table */
  nextv(size: number): Promise<LevelEntry[]>;
}

/**
 * Options for `getSync`. LevelDB's block cache stays empty, so that `LevelLog` can measure the memtable. Without the
 * encodings, abstract-level would copy the options for each get, which takes as long as the get.
 */
export const UNCACHED = { fillCache: false, keyEncoding: 'view', valueEncoding: 'view' } as const;

/** A fetch reads about this many bytes at most, unless its entries are larger. */
export const FETCH_BYTES = 256 * 1024;

/** The size of the keys and values. */
export function entriesBytes(entries: readonly LevelEntry[]): number {
  return entries.reduce((sum, [key, value]) => sum + key.length + value.length, 0);
}
