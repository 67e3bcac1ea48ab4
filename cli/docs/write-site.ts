import { accessSync, constants, existsSync, readFileSync, rmSync, rmdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';

import { decodeText } from '#kit/decode-text';
import { makeFolder } from '#kit/engines/make-folder';

/** Lists the written files, so that the next build can remove outdated pages and nothing else. */
const MANIFEST = 'typekv-site.json';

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
  if (!existed) rmdirSync(path);
}

/**
 * Writes the site's files into `folder`. Removes outdated files of an earlier build, and does not touch any other file.
 */
export function writeSite(folder: string, files: ReadonlyMap<string, string>): void {
  for (const path of filesOfSite(folder)) if (!files.has(path)) rmSync(join(folder, path), { force: true });
  const manifest = `${JSON.stringify([...files.keys()].sort(), null, 2)}\n`;
  for (const [path, text] of [...files, [MANIFEST, manifest] as const]) {
    makeFolder(dirname(resolve(folder, path)));
    writeFileSync(join(folder, path), text);
  }
}

/** The paths of the files of the site in `folder`. Empty if it has no site. */
export function filesOfSite(folder: string): string[] {
  const manifest = join(folder, MANIFEST);
  return existsSync(manifest) ? (JSON.parse(decodeText(readFileSync(manifest))) as string[]) : [];
}
