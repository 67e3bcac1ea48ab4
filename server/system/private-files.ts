/**
 * Keeps users' data from the other users of the machine. A umask can only remove permissions, so the modes here hold
 * whatever it is. Windows ignores them: there, a file inherits the access rights of its folder.
 */
import { chmodSync, fchmodSync, fstatSync, statSync } from 'node:fs';

import { makeFolder } from './make-folder';

export const PRIVATE_FILE_MODE = 0o600;
const PRIVATE_FOLDER_MODE = 0o700;

/** The permissions of the group and of all others. */
export const OTHERS_MASK = 0o077;

/**
 * Creates a folder that only its owner can enter. An existing folder keeps its permissions, because the user may have
 * named one with other purposes, such as the project or `/tmp`.
 *
 * @throws Error of the file system
 */
export function makePrivateFolder(folder: string): void {
  makeFolder(folder, PRIVATE_FOLDER_MODE);
}

/**
 * Removes the permissions of other users from a file or a folder, if it exists.
 * @param file a path or a descriptor
 * @returns false if that is refused, as for a file of another user, or on a drive without permissions
 */
export function restrictToOwner(file: string | number): boolean {
  try {
    const { mode } = typeof file === 'number' ? fstatSync(file) : statSync(file);
    if (process.platform === 'win32' || (mode & OTHERS_MASK) === 0) return true;
    if (typeof file === 'number') fchmodSync(file, mode & ~OTHERS_MASK);
    else chmodSync(file, mode & ~OTHERS_MASK);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ENOENT';
  }
}
