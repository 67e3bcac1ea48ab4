/**
 * File operations that hide the differences between Linux, macOS and Windows. They avoid `cpSync` and `rmSync`: on
 * Windows, some versions of Node crash in them, or do nothing, if a path is not ASCII.
 */
import {
  type WriteFileOptions,
  accessSync,
  closeSync,
  constants,
  copyFileSync,
  existsSync,
  fsyncSync,
  lstatSync,
  mkdtempSync,
  openSync,
  realpathSync,
  renameSync,
  rmdirSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

import { makeFolder } from '#server/system/make-folder';

import { isLitter, listWithLitter, treeFiles } from './list-files';

/**
 * Windows refuses to replace or remove a file while a reader or a virus scanner has it open. We try again for about two
 * seconds.
 */
const RETRY_MS = 50;
const RETRIES_MAX = 40;
const IN_USE = ['EPERM', 'EACCES', 'EBUSY', 'ENOTEMPTY'];

/** The errors with which Windows and some network file systems refuse to sync a directory: they do not support it. */
const NO_DIRECTORY_SYNC = ['EPERM', 'EISDIR', 'EINVAL'];

/** The system calls that are retried while a file is in use. Tests replace them. */
export interface FileCalls {
  readonly platform: NodeJS.Platform;
  rename(from: string, to: string): void;
  copy(from: string, to: string): void;
  remove(folder: string): void;
  sleep(durationMs: number): void;
}

const FILE_CALLS: FileCalls = {
  platform: process.platform,
  rename: (from, to) => renameSync(from, to),
  copy: (from, to) => copyFileSync(from, to),
  remove: removeTree,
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
 * directory.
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

/** Removes a file, but never a folder. */
export function removeIfExists(file: string): void {
  unlessMissing(() => removeFile(file));
}

/** Removes a folder if it is empty. Returns whether it did. */
export function removeIfEmpty(folder: string): boolean {
  if (!existsSync(folder) || listWithLitter(folder).length > 0) return false;
  retryWhileInUse(() => rmdirSync(folder), FILE_CALLS);
  return true;
}

/** Removes a temporary file or folder, if that is possible. Never throws. */
export function discardFiles(path: string): void {
  try {
    removeFolder(path);
  } catch {
    // A leftover does no harm, but an error would hide the result of the command.
  }
}

/**
 * Copies a file, or a folder without its litter. It creates missing folders, and replaces existing files. A link
 * becomes a copy of its target.
 *
 * @throws Error of the file system
 */
export function copyFiles(from: string, to: string, calls: FileCalls = FILE_CALLS): void {
  const isFolder = statSync(from).isDirectory();
  makeFolder(isFolder ? to : dirname(to));
  if (!isFolder) return retryWhileInUse(() => calls.copy(from, to), calls);
  for (const path of treeFiles(from, '.', { isSkipped: isLitter }))
    if (existsSync(join(from, path))) copyFiles(join(from, path), join(to, path), calls);
}

/**
 * Writes each file below `folder`, and creates missing folders.
 * @param files the contents by path
 * @throws Error of the file system
 */
export function writeFiles(
  folder: string,
  files: ReadonlyMap<string, string | Uint8Array>,
  options?: WriteFileOptions,
): void {
  for (const [path, content] of files) {
    makeFolder(dirname(join(folder, path)));
    writeFileSync(join(folder, path), content, options);
  }
}

/**
 * Writes a file in place, which another program may have open.
 * @throws Error of the file system
 */
export function overwriteFile(file: string, content: string | Uint8Array): void {
  retryWhileInUse(() => writeFileSync(file, content), FILE_CALLS);
}

interface DurableOptions {
  /** The path of the file while it is written, in the same folder. Default: its own path with `.new`. */
  readonly temporary?: string;
  /** The permissions. Default: those of any new file. */
  readonly mode?: number;
}

/**
 * Creates or replaces a file. A crash or a power failure leaves the old content or the new one, never a part of it.
 * @throws Error of the file system
 */
export function writeDurably(file: string, content: string | Uint8Array, options: DurableOptions = {}): void {
  const { temporary = `${file}.new`, mode } = options;
  // A leftover of a crash would keep its own permissions.
  if (mode !== undefined) removeIfExists(temporary);
  writeFileSync(temporary, content, { mode, flush: true });
  replaceFile(temporary, file);
  syncFolder(dirname(file));
}

/**
 * Replaces the content of an existing file, or of the target of a link. If the disk is full, the old content stays.
 * @throws Error of the file system
 */
export function rewriteFile(file: string, content: string | Uint8Array): void {
  const target = realPath(file);
  const temporary = `${target}.${process.pid}.tmp`;
  // A rename would also replace a read-only file.
  accessSync(target, constants.W_OK);
  try {
    writeDurably(target, content, { temporary, mode: statSync(target).mode });
  } finally {
    discardFiles(temporary);
  }
}

function removeTree(path: string): void {
  unlessMissing(() => {
    if (!lstatSync(path).isDirectory()) return unlinkSync(path);
    for (const { name } of listWithLitter(path)) removeTree(join(path, name));
    rmdirSync(path);
  });
}

function unlessMissing(remove: () => void): void {
  try {
    remove();
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error;
  }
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

/** Creates a temporary folder, and returns its real path, so that all programs call it by the same name. */
export function makeTemporaryFolder(prefix: string, parent: string = tmpdir()): string {
  return realPath(mkdtempSync(join(parent, prefix)));
}

/**
 * The path of an existing file as the disk spells it: in its case, without links such as `/tmp` of macOS, and without
 * short names such as `JOSMLL~1` of Windows.
 */
export function realPath(path: string): string {
  try {
    const real = realpathSync.native(path);
    // Keep the letter of a network drive, because the shell of Windows cannot work in `\\server\share`.
    if (!real.startsWith('\\\\')) return real;
  } catch {
    // Some virtual drives of Windows do not support this call.
  }
  return realpathSync(path);
}

function codeOf(error: unknown): string {
  return (error as NodeJS.ErrnoException).code ?? '';
}
