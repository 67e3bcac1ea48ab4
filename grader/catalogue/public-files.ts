/**
 * Decides which files of `grader/parts/` may leave the checkout. The others, such as mutants, give the solution away.
 *
 * The only list is `files` in `package.json`, because npm reads no other. It names what is allowed, so a new file or
 * folder of a part stays private until someone adds its name there. npm also leaves out our own tests of these files,
 * such as `tests/cheats.test.ts`. The sandbox and the site do not, so such a test must not contain a solution.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { listEntries } from '#server/system/list-files';

import { files } from '../../package.json';

export const PARTS_FOLDER = 'grader/parts';

/** Each pattern has the names of a path below `PARTS_FOLDER`. `*` stands for the folder of any part. */
const PUBLIC_PATTERNS = files
  .filter((entry) => entry.startsWith(`${PARTS_FOLDER}/`))
  .map((entry) => namesBelowParts(entry.replace(/\/\*\*$/, '')));

function namesBelowParts(path: string): readonly string[] {
  return path.slice(PARTS_FOLDER.length + 1).split('/');
}

/** @param path a normalized path from the root of the project, with `/` */
export function isPrivateFileOfPart(path: string): boolean {
  // The file systems of macOS and Windows ignore case.
  if (!path.toLowerCase().startsWith(`${PARTS_FOLDER}/`)) return false;
  const names = namesBelowParts(path);
  return !PUBLIC_PATTERNS.some((pattern) => pattern.every((name, i) => name === '*' || name === names[i]));
}

/** The existing files and folders that the list names, as paths from the root of the project. */
export function publicPathsOfParts(): readonly string[] {
  const home = join(PROJECT_ROOT, PARTS_FOLDER);
  const folders = existsSync(home) ? listEntries(home).filter((entry) => entry.isDirectory()) : [];
  const paths = PUBLIC_PATTERNS.flatMap(([first, ...below]) =>
    folders.filter(({ name }) => first === '*' || first === name).map(({ name }) => [name, ...below].join('/')),
  );
  return paths.filter((path) => existsSync(join(home, path))).map((path) => `${PARTS_FOLDER}/${path}`);
}
