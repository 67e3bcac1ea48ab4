/** The interface between the storage engine of lab7a and its disk. */
import type { EngineBackend } from '#kit/engines/engine-backend';
import { TypeKVError } from '#kit/errors';

/**
 * One directory of files. There are no handles: each call names its file. Concurrent calls take effect in any order.
 *
 * Every call can fail with `DiskError`. A write that failed may have written a part of its bytes, even a part of a
 * sector. A `sync` that failed may have dropped sectors that were not durable yet: no later `sync` stores such a
 * sector, unless it is written again. Reads return its new content until the engine is opened again, and then the old
 * one.
 *
 * A name has 1 to 255 ASCII letters, digits, `_`, `.` and `-`, and does not begin with `.` or `-`. Offsets, lengths and
 * sizes are whole numbers from 0 on. Other arguments fail with `InvalidArgument`, on simulated and on real files.
 *
 * At a crash, each call in flight takes effect or not. A write may stop at the boundary of a sector.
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
 * When only the process ends, no completed call is lost, and nothing becomes durable.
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

export function isFileName(name: unknown): boolean {
  return typeof name === 'string' && /^\w[\w.-]{0,254}$/.test(name);
}

/** Each implementation of `Files` checks its names with this function. */
export function checkFileName(name: unknown): void {
  if (isFileName(name)) return;
  const found = typeof name === 'string' ? JSON.stringify(name) : `a value of type ${typeof name}`;
  const rule = 'use 1 to 255 letters, digits, "_", "." and "-", and do not begin with "." or "-"';
  throw new TypeKVError('InvalidArgument', `${found} is not the name of a file: ${rule}`);
}

/** Each implementation of `Files` checks its offsets, lengths and sizes with this function. */
export function checkFileNumbers(numbers: Readonly<Record<string, number>>): void {
  for (const [what, value] of Object.entries(numbers))
    if (!Number.isSafeInteger(value) || value < 0)
      throw new TypeKVError('InvalidArgument', `the ${what} must be a whole number from 0 on, not ${value}`);
}

export interface EngineOptions {
  /** About how many bytes of values the engine may keep in memory. */
  readonly memoryBytes: number;
}

/** The export `createEngine` of `lab7a/engine.ts`. The host wraps the result in a `CheckedEngine`. */
export type CreateEngine = (files: Files, options: EngineOptions) => EngineBackend;
