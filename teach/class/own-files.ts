/**
 * Tells the staff's files from ours, in a folder of results. A run ends by recording a hash of each file that it has
 * written. If the file differs later, somebody has edited or replaced it.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { asJson } from '#grader/output/write-results';
import { table, text } from '#grader/shapes';
import { removeIfEmpty, removeIfExists, replaceFile, syncFolder } from '#server/system/files';
import { readStoredJson, writeWhole } from '#teach/stored/stored-files';

import { recordPath } from './read-results';

const HASHES = '_hashes';

/** Earlier versions and interrupted runs have recorded no hash. Then we recognize these files by their form. */
const FORMS: readonly (readonly [path: RegExp, content: RegExp])[] = [
  [/(?:^|\/)(?:index|similar)\.html$/, /script-src 'nonce-/],
  [/^class\.csv$/, /^\ufeffname,key,/],
  [/^import-/, /^\ufeff|^Student,ID,SIS|,#\r\n/],
  [/^feedback-/, /^PK/],
];

/** Moves aside those of some files that are the staff's. Call it before these paths are written or removed. */
export function releasePaths(out: string, paths: readonly string[]): void {
  const hashes = readHashes(out);
  for (const path of paths) {
    const content = contentOf(join(out, path));
    const hasOurForm = FORMS.every(([name, form]) => !name.test(path) || form.test(String(content)));
    if (hashes.has(path) ? hashes.get(path) !== hashOf(content) : !hasOurForm) moveAside(join(out, path));
  }
  for (const path of paths) hashes.delete(path);
  writeHashes(out, hashes);
}

/** Records our files, or that we have written none at a path. A file that was not released keeps its hash. */
export function recordPaths(out: string, paths: readonly string[]): void {
  const hashes = readHashes(out);
  writeHashes(out, new Map(paths.map((path) => [path, hashes.get(path) ?? hashOf(contentOf(join(out, path)))])));
}

function contentOf(file: string): Buffer | string {
  if (!existsSync(file)) return '';
  return statSync(file).isFile() ? readFileSync(file) : 'a folder';
}

function hashOf(content: Buffer | string): string {
  return createHash('sha256').update(content).digest('hex');
}

/** @throws DamagedFile */
export function readHashes(out: string): Map<string, string> {
  const stored = readStoredJson<Record<string, string>>(recordPath(out, HASHES), table(text), 'delete it');
  return new Map(Object.entries(stored ?? {}));
}

function writeHashes(out: string, hashes: ReadonlyMap<string, string>): void {
  writeWhole(recordPath(out, HASHES), asJson(Object.fromEntries(hashes)));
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
