import { accessSync, constants, existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

import { overwriteFile, removeIfEmpty, removeIfExists } from '#server/system/files';
import { makeFolder } from '#server/system/make-folder';

/** Lists the written files, so that the next build can remove outdated pages and nothing else. */
export const MANIFEST = 'typekv-site.json';

/** The page that `typekv docs` writes into the site each time that it opens a browser. */
export const REDIRECT = 'open.html';

/**
 * Checks that the site can be written, before the slow rendering starts. It leaves no new folder behind, because
 * rendering may still fail.
 *
 * @throws Error of the file system if the site cannot be written into `folder`
 */
export function checkWritable(folder: string): void {
  const path = resolve(folder);
  const existed = existsSync(path);
  makeFolder(path);
  accessSync(path, constants.W_OK);
  if (!existed) removeIfEmpty(path);
}

/**
 * Writes the site's files into `folder`. Removes outdated files of an earlier build, and does not touch any other file.
 */
export function writeSite(folder: string, files: ReadonlyMap<string, string>): void {
  for (const path of filesOfSite(folder)) if (!files.has(path)) removeIfExists(join(folder, path));
  writeFiles(folder, files, [...files.keys()]);
}

/** Like `writeSite`, but keeps the other files of the site. */
export function addToSite(folder: string, files: ReadonlyMap<string, string>): void {
  writeFiles(folder, files, [...new Set([...filesOfSite(folder), ...files.keys()])]);
}

/** The list comes first, so that it also names the files of a build that was killed. Equal files are not touched. */
function writeFiles(folder: string, files: ReadonlyMap<string, string>, listed: string[]): void {
  for (const [path, text] of [[MANIFEST, `${JSON.stringify(listed.sort(), null, 2)}\n`] as const, ...files]) {
    const [file, bytes] = [resolve(folder, path), Buffer.from(text)];
    if (statSync(file, { throwIfNoEntry: false })?.size === bytes.length && readFileSync(file).equals(bytes)) continue;
    makeFolder(dirname(file));
    overwriteFile(file, bytes);
  }
}

/** The files of the site in `folder`, by their paths in it. */
export function readSite(folder: string): ReadonlyMap<string, string> {
  return new Map(filesOfSite(folder).map((path) => [path, readFileSync(join(folder, path), 'utf8')]));
}

/** The paths of the files of the site in `folder`. Empty if it has no site, or if the list is damaged. */
export function filesOfSite(folder: string): string[] {
  const manifest = join(folder, MANIFEST);
  try {
    const paths: unknown = existsSync(manifest) ? JSON.parse(readFileSync(manifest, 'utf8')) : [];
    return Array.isArray(paths) && paths.every(isPath) ? paths : [];
  } catch (error) {
    if (error instanceof SyntaxError) return [];
    throw error;
  }
}

function isPath(value: unknown): value is string {
  return typeof value === 'string' && !value.includes('\0');
}
