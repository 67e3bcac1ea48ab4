/** Opens LevelDB, and corrects two faults of its lock. */
import { closeSync, openSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { ClassicLevel, type DatabaseOptions } from 'classic-level';

import type { Database } from '../level-database';

/** The file that LevelDB locks. It is never removed: two processes could then lock two files with this name. */
export const LOCKED_FILE = 'LOCK';

/**
 * The folders that are open or being opened. A second open must not reach LevelDB. By another path, it would succeed.
 * By the same path, LevelDB would open and close the locked file, and on POSIX that releases the process's lock.
 */
const heldFolders = new Set<string>();

/**
 * @param folder must exist
 * @throws Error of LevelDB or the file system. `isLocked` tells whether the database is open already
 */
export async function openDatabase(
  folder: string,
  options: DatabaseOptions<Uint8Array, Uint8Array> = {},
): Promise<Database> {
  const identity = folderIdentity(folder);
  if (heldFolders.has(identity))
    throw Object.assign(new Error(`this process has ${folder} open already`), { code: 'LEVEL_LOCKED' });
  const database: Database = new ClassicLevel(folder, options);
  heldFolders.add(identity);
  try {
    await database.open();
  } catch (error) {
    heldFolders.delete(identity);
    if (String((error as Error).cause).includes('IO error: LockFile ')) checkWindowsLockFile(folder);
    throw error;
  }
  database.once('closed', () => heldFolders.delete(identity));
  return database;
}

function folderIdentity(folder: string): string {
  // Some drives of Windows have no unique inode numbers. Windows itself refuses a second open by another path.
  if (process.platform === 'win32') return resolve(folder);
  const { dev, ino } = statSync(folder, { bigint: true });
  return `${dev}:${ino}`;
}

/**
 * On Windows, LevelDB reports every failure to open the file as a held lock, with a reason in the user's language.
 * Node's error has a code, which is EBUSY for a held lock.
 *
 * @throws Error of the file system, if the file cannot be opened for another reason
 */
function checkWindowsLockFile(folder: string): void {
  try {
    closeSync(openSync(join(folder, LOCKED_FILE), 'a+'));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EBUSY') throw error;
  }
}
