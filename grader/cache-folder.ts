import { accessSync, constants, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';

import { PROJECT_ROOT } from '#grader/root';
import { discardFiles, makeTemporaryFolder, replaceFile } from '#server/system/files';
import { listNames } from '#server/system/list-files';
import { makeFolder } from '#server/system/make-folder';

let temporary: string | undefined;

/** The folders from which this process has already removed leftover temporary files. */
const tidied = new Set<string>();

/**
 * Returns a folder for files that can be regenerated: `.cache/NAME` in the project. If the project is not writable, the
 * folder is in the system's temporary folder, and is removed when this process ends: in a shared location, the files of
 * an earlier process could belong to any user.
 *
 * A killed process leaves its unfinished files behind (see `unfinishedName`). The next process removes them.
 */
export function cacheFolder(name: string): string {
  const folder = join(PROJECT_ROOT, '.cache', name);
  if (isWritable(folder)) {
    if (!tidied.has(folder)) removeLeftovers(folder);
    tidied.add(folder);
    return folder;
  }
  temporary ??= makeTemporary();
  const replacement = join(temporary, name);
  makeFolder(replacement);
  return replacement;
}

/** Reads the value that `writeCache` has stored. `undefined` if the file cannot be read, or is damaged. */
export function readCache(folder: string, name: string): unknown {
  try {
    const bytes = readFileSync(join(cacheFolder(folder), name));
    const { crc, value } = JSON.parse(bytes.toString()) as { crc: unknown; value: unknown };
    return crc === crc32(bytes.subarray(bytes.indexOf(','))) ? value : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Stores a value as JSON in a file of `cacheFolder(folder)`, if that is possible. Other processes never see an
 * incomplete file. The first field is the checksum of the text after it.
 */
export function writeCache(folder: string, name: string, value: unknown): void {
  const rest = `,"value":${JSON.stringify(value)}}\n`;
  let unfinished: string | undefined;
  try {
    const path = cacheFolder(folder);
    unfinished = join(path, unfinishedName('entry'));
    writeFileSync(unfinished, `{"crc":${crc32(rest)}${rest}`);
    replaceFile(unfinished, join(path, name));
  } catch {
    // Without the file, the next command repeats the work.
    if (unfinished !== undefined) discardFiles(unfinished);
  }
}

/**
 * Returns the name of a temporary file in a cache folder. Only this process uses the file, and later removes or renames
 * it.
 */
export function unfinishedName(name: string): string {
  return `process-${process.pid}-${name}`;
}

function removeLeftovers(folder: string): void {
  for (const name of listNames(folder)) {
    const owner = /^process-(\d+)-/.exec(name)?.[1];
    if (owner !== undefined && !isRunning(Number(owner))) discardFiles(join(folder, name));
  }
}

export function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}

function isWritable(folder: string): boolean {
  try {
    makeFolder(folder);
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

function makeTemporary(): string {
  const folder = makeTemporaryFolder('typekv-cache-');
  process.once('exit', () => discardFiles(folder));
  return folder;
}
