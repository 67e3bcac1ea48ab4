import type { ClassicLevel } from 'classic-level';

export type Database = ClassicLevel<Uint8Array, Uint8Array>;
export type NativeSnapshot = ReturnType<Database['snapshot']>;

/** A value from LevelDB as a plain `Uint8Array`. It needs no copy, because each value has a buffer of its own. */
export function plainBytes({ buffer, byteOffset, byteLength }: Uint8Array): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}
