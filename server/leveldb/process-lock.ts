/**
 * A lock that ends with its process, so that nobody has to decide whether it is stale.
 *
 * Node has no file locks, but an open LevelDB holds a lock of the operating system on Linux, macOS and Windows.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { makeFolder } from '#server/system/make-folder';

import { LOCKED_FILE, openDatabase } from './files/open-database';
import { isLocked, lacksLocks } from './level-error';
import { discardFiles } from '../system/files';
import { listNames } from '../system/list-files';

/** The names of all files of LevelDB, except for the locked one. */
export const DATABASE_FILE = /^(CURRENT|LOG|LOG\.old|MANIFEST-\d+|\d+\.(log|ldb|dbtmp))$/;

export interface ProcessLock {
  release(): Promise<void>;
}

/**
 * @param folder is created if necessary, and may have other files
 * @throws Error of LevelDB or the file system. `isLocked` tells whether the lock is held already
 */
export async function takeLock(folder: string): Promise<ProcessLock> {
  makeFolder(folder);
  // LevelDB would create the file so that only its owner can lock it, even in a shared folder. An existing file must
  // not be opened here: closing it would release a lock that this process holds.
  if (!existsSync(join(folder, LOCKED_FILE))) writeFileSync(join(folder, LOCKED_FILE), '', { flag: 'a' });
  const database = await openDatabase(folder).catch((error: unknown) => {
    if (isLocked(error) || lacksLocks(error)) throw error;
    // A power failure can damage the empty database.
    discardDatabase(folder);
    return openDatabase(folder);
  });
  return {
    async release() {
      await database.close();
      if (existsSync(folder)) discardDatabase(folder);
    },
  };
}

/** This cannot take the lock from anybody: at worst, they have to open the database again. */
function discardDatabase(folder: string): void {
  for (const name of listNames(folder)) if (DATABASE_FILE.test(name)) discardFiles(join(folder, name));
}
