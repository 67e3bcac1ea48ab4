/** What differs between Linux, macOS and Windows about files. */
import { closeSync, fsyncSync, mkdtempSync, openSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';

/** Windows refuses to replace or remove a file while a reader or a virus scanner has it open. We try again for about two seconds. */
const RETRY_MS = 50;
const REPLACE_RETRIES_MAX = 40;
/** Node waits `RETRY_MS` longer before each try. */
const REMOVE_RETRIES_MAX = 8;
const IN_USE = ['EPERM', 'EACCES', 'EBUSY'];

/** The errors with which Windows and some network file systems refuse to sync a directory: they do not support it. */
const NO_DIRECTORY_SYNC = ['EPERM', 'EISDIR', 'EINVAL'];

/** What `replaceFile` asks of the operating system. */
export interface RenameCalls {
  readonly platform: NodeJS.Platform;
  rename(from: string, to: string): void;
  sleep(durationMs: number): void;
}

const RENAME_CALLS: RenameCalls = {
  platform: process.platform,
  rename: (from, to) => renameSync(from, to),
  sleep: (durationMs) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs),
};

/** Renames a file over another one. A concurrent reader finds the old file or the new one. @throws Error of the file system */
export function replaceFile(from: string, to: string, calls: RenameCalls = RENAME_CALLS): void {
  for (let retries = 0; ; retries++) {
    try {
      return calls.rename(from, to);
    } catch (error) {
      if (calls.platform !== 'win32' || !IN_USE.includes(codeOf(error)) || retries === REPLACE_RETRIES_MAX) throw error;
      calls.sleep(RETRY_MS);
    }
  }
}

/** Removes a folder with its content, if it exists. On Windows, a process that was just killed still holds its working directory. */
export function removeFolder(folder: string): void {
  rmSync(folder, { recursive: true, force: true, maxRetries: REMOVE_RETRIES_MAX, retryDelay: RETRY_MS });
}

/** Makes a rename in the folder durable, if the file system has a way to do it. */
export function syncFolder(folder: string): void {
  const descriptor = openSync(folder, 'r');
  try {
    fsyncSync(descriptor);
  } catch (error) {
    if (!NO_DIRECTORY_SYNC.includes(codeOf(error))) throw error;
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Creates a temporary folder, and returns the path that a process in it sees as its working directory. On macOS, `/tmp` and `/var` are
 * symbolic links into `/private`.
 */
export function makeTemporaryFolder(prefix: string, parent: string = tmpdir()): string {
  return realpathSync(mkdtempSync(join(parent, prefix)));
}

/** A path with `/`, which every system accepts: for results that must be equal everywhere, and for links. */
export function withSlashes(path: string, separator: string = sep): string {
  return path.replaceAll(separator, '/');
}

function codeOf(error: unknown): string {
  return (error as NodeJS.ErrnoException).code ?? '';
}
