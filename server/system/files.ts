/** File operations that hide the differences between Linux, macOS and Windows. */
import { closeSync, fsyncSync, mkdtempSync, openSync, realpathSync, renameSync, rmSync, unlinkSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, sep } from 'node:path';

/**
 * Windows refuses to replace or remove a file while a reader or a virus scanner has it open. We try again for about two
 * seconds.
 */
const RETRY_MS = 50;
const RETRIES_MAX = 40;
const IN_USE = ['EPERM', 'EACCES', 'EBUSY', 'ENOTEMPTY'];

/** The errors with which Windows and some network file systems refuse to sync a directory: they do not support it. */
const NO_DIRECTORY_SYNC = ['EPERM', 'EISDIR', 'EINVAL'];

/** The system calls that `replaceFile` and `removeFolder` use. Tests replace them. */
export interface FileCalls {
  readonly platform: NodeJS.Platform;
  rename(from: string, to: string): void;
  remove(folder: string): void;
  sleep(durationMs: number): void;
}

const FILE_CALLS: FileCalls = {
  platform: process.platform,
  rename: (from, to) => renameSync(from, to),
  remove: (folder) => rmSync(folder, { recursive: true, force: true }),
  sleep: (durationMs) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, durationMs),
};

/**
 * Renames a file over another one. A concurrent reader finds the old file or the new one.
 * @throws Error of the file system
 */
export function replaceFile(from: string, to: string, calls: FileCalls = FILE_CALLS): void {
  retryWhileInUse(() => calls.rename(from, to), calls);
}

/**
 * Removes a folder with its content, if it exists. On Windows, a process that was just killed still holds its working
 * directory. The option `maxRetries` of Node 20 does not cover this case.
 *
 * @throws Error of the file system
 */
export function removeFolder(folder: string, calls: FileCalls = FILE_CALLS): void {
  retryWhileInUse(() => calls.remove(folder), calls);
}

/** @throws Error of the file system, also if there is no such file */
export function removeFile(file: string): void {
  retryWhileInUse(() => unlinkSync(file), FILE_CALLS);
}

function retryWhileInUse(change: () => void, calls: FileCalls): void {
  for (let retries = 0; ; retries++) {
    try {
      return change();
    } catch (error) {
      if (calls.platform !== 'win32' || !IN_USE.includes(codeOf(error)) || retries === RETRIES_MAX) throw error;
      calls.sleep(RETRY_MS);
    }
  }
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

/** Like `syncFolder`, without blocking the thread. */
export async function syncFolderInBackground(folder: string): Promise<void> {
  const handle = await open(folder, 'r');
  try {
    await handle.sync();
  } catch (error) {
    if (!NO_DIRECTORY_SYNC.includes(codeOf(error))) throw error;
  } finally {
    await handle.close();
  }
}

/**
 * Creates a temporary folder, and returns the path that a process in it sees as its working directory. On macOS, `/tmp`
 * and `/var` are symbolic links into `/private`.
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
