import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { removeIfEmpty, removeIfExists, replaceFile, syncFolder } from '#server/system/files';

/** Earlier versions and interrupted runs have recorded no hash. Then we recognize these files by their form. */
const FORMS: readonly (readonly [path: RegExp, content: RegExp])[] = [
  [/(?:^|\/)(?:index|similar)\.html$/, /script-src 'nonce-/],
  [/^class\.csv$/, /^\ufeffname,key,/],
  [/^(?:import|feedback)-/, /^(?:\ufeff|Student,ID,SIS|PK)|,#\r\n/],
];

/** Whether the staff has not edited or replaced a file. `hash` is its `fileHash` after the run that wrote it. */
export function isOwnFile(out: string, path: string, hash: string | undefined): boolean {
  if (hash !== undefined) return hash === fileHash(join(out, path));
  return FORMS.every(([name, form]) => !name.test(path) || form.test(String(contentOf(join(out, path)))));
}

export function fileHash(file: string): string {
  return createHash('sha256').update(contentOf(file)).digest('hex');
}

function contentOf(file: string): Buffer | string {
  if (!existsSync(file)) return '';
  return statSync(file).isFile() ? readFileSync(file) : 'a folder';
}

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
