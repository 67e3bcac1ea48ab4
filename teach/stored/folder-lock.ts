/** Lets one command at a time write a folder of results. A file beside the lock names its holder. */
import { existsSync } from 'node:fs';
import { hostname, userInfo } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { print } from '#cli/print';
import { isRunning } from '#grader/cache-folder';
import { count, fields, text } from '#grader/shapes';
import { UsageError } from '#grader/usage-error';
import { visibleText } from '#kit/visible-text';
import { diskRemedy, isLocked, lacksLocks } from '#server/leveldb/level-error';
import { type ProcessLock, takeLock } from '#server/leveldb/process-lock';
import { discardFiles, realPath } from '#server/system/files';
import { listNames } from '#server/system/list-files';
import { makeFolder } from '#server/system/make-folder';
import { makePrivateFolder } from '#server/system/private-files';

import { DamagedFile, readStoredJson, unfinishedName, writeWhole } from './stored-files';

export const LOCK_FOLDER = '.typekv-lock';
const HOLDER_FILE = 'holder.json';

/** A command that has just taken the lock needs a moment to write its name. */
const TRIES = 5;
const PAUSE_MS = 100;

interface Holder {
  readonly command: string;
  readonly user: string;
  readonly machine: string;
  readonly process: number;
  /** In ISO 8601. */
  readonly since: string;
}

const HOLDER = fields<Holder>({ command: text, user: text, machine: text, process: count, since: text });

export interface FolderUse {
  readonly command: string;
  /** The first file or folder that the command writes. */
  readonly marker: string;
}

/** @throws UsageError if the folder has files, but not from this command. Ours could overwrite them */
export function refuseForeignFolder(out: string, { marker }: FolderUse): void {
  const names = existsSync(out) ? listNames(out) : [];
  if (!names.includes(marker) && names.some((name) => name !== LOCK_FOLDER && name !== unfinishedName(marker)))
    throw new UsageError(`--out ${out}: this folder has other files. Name a new folder.`);
}

/**
 * Creates the folder if necessary, only for its owner, and runs `work` while no other command writes it.
 * @throws UsageError if another command uses the folder, or if it has other files
 */
export async function withFolderLock<Result>(
  out: string,
  use: FolderUse,
  work: () => Result | Promise<Result>,
): Promise<Result> {
  const folder = join(out, LOCK_FOLDER);
  // A foreign folder must stay unchanged.
  if (!existsSync(folder)) refuseForeignFolder(out, use);
  makePrivateFolder(resolve(out));
  makeFolder(folder);
  const lock = await lockResults(out, folder);
  try {
    refuseOtherHolder(out, folder, lock);
    refuseForeignFolder(out, use);
    return await asHolder(folder, use, work);
  } finally {
    await lock?.release();
  }
}

async function asHolder<Result>(folder: string, use: FolderUse, work: () => Result | Promise<Result>): Promise<Result> {
  const file = join(folder, HOLDER_FILE);
  const since = new Date().toISOString();
  const holder: Holder = { command: use.command, user: userName(), machine: hostname(), process: process.pid, since };
  writeWhole(file, JSON.stringify(holder));
  const leave = (): void => {
    // Without locks, a command that started at the same moment may have replaced our name.
    const current = readHolder(folder);
    if (current?.machine === holder.machine && current.process === holder.process) discardFiles(file);
  };
  // After Ctrl-C, the process exits while `work` is still pending.
  process.on('exit', leave);
  try {
    return await work();
  } finally {
    process.off('exit', leave);
    leave();
  }
}

/** @returns `undefined` if the drive has no locks */
async function lockResults(out: string, folder: string): Promise<ProcessLock | undefined> {
  for (let tries = 1; ; tries++) {
    try {
      return await takeLock(realPath(folder));
    } catch (thrown) {
      const error = ((thrown as Error).cause ?? thrown) as Error;
      const remedy = isLocked(error) || lacksLocks(error) ? undefined : diskRemedy(error.message);
      if (remedy !== undefined) throw new UsageError(`Cannot lock ${folder}: ${remedy}, then try again.`);
      if (tries === TRIES) {
        if (isLocked(error))
          throw new UsageError(`${inUse(out, readHolder(folder))} Wait until it has ended, or stop it.`);
        print(`${out} cannot be locked (${error.message}). Make sure that no other command writes it now.`);
        return undefined;
      }
    }
    await sleep(PAUSE_MS);
  }
}

/**
 * Some shared drives, and all folders that are synced with a cloud, do not show a lock to other machines. On a drive
 * without locks, only the holder's name shows a command of this machine, too.
 */
function refuseOtherHolder(out: string, folder: string, lock: ProcessLock | undefined): void {
  const holder = readHolder(folder);
  if (holder === undefined) return;
  const mayRunHere = lock === undefined && holder.process !== process.pid && isRunning(holder.process);
  if (holder.machine === hostname() && !mayRunHere) return;
  const advice = `If it no longer runs there, delete ${join(folder, HOLDER_FILE)}, and run your command again.`;
  throw new UsageError(`${inUse(out, holder)} Wait until it has ended. ${advice}`);
}

function inUse(out: string, holder: Holder | undefined): string {
  if (holder === undefined) return `--out ${out}: another command is writing this folder.`;
  const { command, user, machine, process: id, since } = holder;
  return visibleText(
    `--out ${out}: this folder is in use by npx typekv ${command} (user ${user}, machine ${machine}, process ${id}, ` +
      `since ${since}).`,
  );
}

function readHolder(folder: string): Holder | undefined {
  try {
    return readStoredJson<Holder>(join(folder, HOLDER_FILE), HOLDER, 'delete it');
  } catch (error) {
    // The holder may have ended just now.
    if (error instanceof DamagedFile || (error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

export function userName(): string {
  try {
    return userInfo().username;
  } catch {
    // In a container, a user may have only a number.
    return String(process.getuid?.());
  }
}
