import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { readUserText } from '#grader/user-text';

/** The contents of files, keyed by their path relative to the project's root, such as `reference/lab1/raw-api.ts`. */
export type Files = ReadonlyMap<string, string>;

/** Reads these files below `folder`. Those that do not exist are omitted. */
export function readFiles(folder: string, paths: readonly string[]): Files {
  const present = paths.filter((path) => existsSync(join(folder, path)));
  return new Map(present.map((path) => [path, readUserText(join(folder, path), path)]));
}
