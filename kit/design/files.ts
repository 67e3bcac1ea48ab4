/** The interface between the storage engine of lab7a and its disk. */
import type { EngineBackend } from '#kit/engines/engine-backend';

/**
 * One directory of files. There are no handles: each call names its file. Concurrent calls take effect in any order.
 * Every call can fail with `DiskError`. A write that failed may have written a part of its bytes.
 *
 * When the power fails:
 *
 * - Each sector of a file has the content of some moment since the last `sync` of this file, independently of the
 *   other sectors.
 * - The file has the size of some such moment, or a size between two of them. A sector that was never stored contains
 *   anything, also a part of a removed file.
 * - Each `create`, `rename` and `remove` since the last `syncDirectory` has happened or not, independently of the
 *   others.
 *
 * When only the process ends, nothing is lost, and nothing becomes durable.
 */
export interface Files {
  /** The files, sorted by name. */
  list(): Promise<readonly FileInfo[]>;
  /** Creates an empty file. Fails if the name exists. */
  create(name: string): Promise<void>;
  /** Returns fewer than `length` bytes only at the end of the file. */
  read(name: string, offset: number, length: number): Promise<Uint8Array>;
  /** To append, write at the size of the file. Do not change `bytes` before the call has completed. */
  write(name: string, offset: number, bytes: Uint8Array): Promise<void>;
  truncate(name: string, size: number): Promise<void>;
  /** Makes the writes and truncations durable that completed before this call. It does not make the name durable. */
  sync(name: string): Promise<void>;
  /** Renames atomically. Replaces a file with the name `to`. */
  rename(from: string, to: string): Promise<void>;
  remove(name: string): Promise<void>;
  /** Makes the creations, renamings and removals durable that completed before this call. */
  syncDirectory(): Promise<void>;
}

export interface FileInfo {
  readonly name: string;
  readonly size: number;
}

/** The unit that a disk writes atomically. Sectors begin at multiples of this offset. */
export const SECTOR_BYTES = 512;

export interface EngineOptions {
  /** About how many bytes of values the engine may keep in memory. */
  readonly memoryBytes: number;
}

/** The export `createEngine` of `lab7a/engine.ts`. The host wraps the result in a `CheckedEngine`. */
export type CreateEngine = (files: Files, options: EngineOptions) => EngineBackend;
