import type { ClassicLevel } from 'classic-level';

import type { MaybePromise } from '#kit/engines/engine-backend';

export type Database = ClassicLevel<Uint8Array, Uint8Array>;
export type NativeSnapshot = ReturnType<Database['snapshot']>;

export type LevelEntry = [key: Uint8Array, value: Uint8Array];

export interface LevelRange {
  readonly gte: Uint8Array;
  readonly lt: Uint8Array;
  readonly reverse: boolean;
}

/** The entries of a range. */
export interface LevelEntries {
  /** At most `size` entries; none only at the end. */
  nextv(size: number): Promise<LevelEntry[]>;
  close(): MaybePromise<void>;
}

/** Options for `getSync`. LevelDB's block cache stays empty, so that `LevelLog` can measure the memtable. */
export const UNCACHED = { fillCache: false } as const;

/** A fetch from an iterator stops when it has read more than this many bytes. */
export const FETCH_BYTES = 256 * 1024;

/** A value from LevelDB as a plain `Uint8Array`. It needs no copy, because each value has a buffer of its own. */
export function plainBytes({ buffer, byteOffset, byteLength }: Uint8Array): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}
