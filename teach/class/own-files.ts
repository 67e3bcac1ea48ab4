import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { removeIfEmpty, removeIfExists, replaceFile, syncFolder } from '#server/system/files';

/** Removes files of a folder, and then the folders that this leaves empty. */
export function removeFiles(home: string, names: readonly string[]): void {
  for (const name of names) {
    removeIfExists(join(home, name));
    for (let folder = dirname(name); isGone(join(home, folder)) && folder !== '.';) folder = dirname(folder);
  }
}

/** An interrupted run may have removed a folder, but not yet its parent. */
function isGone(folder: string): boolean {
  return !existsSync(folder) || removeIfEmpty(folder);
}

/** Makes the paths of new files durable: syncs the folders that lead to them, from the parent of `home` on. */
export function syncFoldersOf(home: string, names: readonly string[]): void {
  const foldersAbove = (name: string): string[] =>
    name === '.' ? ['..'] : [dirname(name), ...foldersAbove(dirname(name))];
  for (const folder of new Set(names.flatMap(foldersAbove))) syncFolder(join(home, folder));
}

/** Frees a name that a file of the staff has: `results.json` becomes `results.json.yours`. */
export function moveAside(file: string): void {
  if (!existsSync(file)) return;
  let aside = `${file}.yours`;
  for (let n = 2; existsSync(aside); n++) aside = `${file}.yours-${n}`;
  replaceFile(file, aside);
}
