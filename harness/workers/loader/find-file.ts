import { join, relative, sep } from 'node:path';

import { listNames } from '#server/system/list-files';

/**
 * Finds a file or folder by its path. As on Windows and macOS, names may differ in upper and lower case, and in the
 * encoding of accents. So a solution has the same result on every system.
 *
 * @param home a folder above `path`; its own name is not compared
 * @returns the path with the names that are on the disk; `undefined` if there is no such file
 */
export function findFile(home: string, path: string): string | undefined {
  let found = home;
  for (const wanted of relative(home, path).split(sep)) {
    const entries = namesIn(found).map((each) => ({ name: each }));
    const name = findName(entries, wanted)?.name;
    if (name === undefined) return undefined;
    found = join(found, name);
  }
  return found;
}

/** Finds the entry of a folder that a name means. The exact name is preferred. */
export function findName<Entry extends { readonly name: string }>(
  entries: readonly Entry[],
  wanted: string,
): Entry | undefined {
  return entries.find(({ name }) => name === wanted) ?? entries.find(({ name }) => folded(name) === folded(wanted));
}

/** Normalizes case and accents, so that names that are equal on Windows and macOS compare as equal. */
export function folded(name: string): string {
  return name.normalize('NFC').toLowerCase();
}

/** The sorted names in a folder; none if there is no such folder. */
export function namesIn(folder: string): readonly string[] {
  try {
    return listNames(folder);
  } catch {
    // There is no such folder, or it is a file.
    return [];
  }
}
