import { accessSync, constants, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { makeFolder } from '#kit/engines/make-folder';
import { PROJECT_ROOT } from '#grader/root';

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

/**
 * Returns the name of a temporary file in a cache folder. Only this process uses the file, and later removes or renames
 * it.
 */
export function unfinishedName(name: string): string {
  return `process-${process.pid}-${name}`;
}

function removeLeftovers(folder: string): void {
  for (const name of readdirSync(folder)) {
    const owner = /^process-(\d+)-/.exec(name)?.[1];
    if (owner !== undefined && !isRunning(Number(owner))) rmSync(join(folder, name), { recursive: true, force: true });
  }
}

function isRunning(pid: number): boolean {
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
  const folder = mkdtempSync(join(tmpdir(), 'typekv-cache-'));
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  return folder;
}
