import type { ClassicLevel } from 'classic-level';

export type Database = ClassicLevel<Uint8Array, Uint8Array>;
export type NativeSnapshot = ReturnType<Database['snapshot']>;
