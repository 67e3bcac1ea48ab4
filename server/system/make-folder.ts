import { mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';

/**
 * Creates a folder and its parents, unless they exist.
 *
 * @param mode the permissions of the folder itself. Its parents get the usual ones
 * @throws Error of the file system
 */
export function makeFolder(folder: string, mode?: number): void {
  // On Windows, `mkdirSync` fails for the root of a drive, although it exists.
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory()) return;
  if (mode !== undefined) makeFolder(dirname(folder));
  mkdirSync(folder, { recursive: true, mode });
}
