import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { shellCommand } from '#grader/shell-command';
import { UsageError } from '#grader/usage-error';
import { CLASS_RESULTS, type StoredResults } from '#teach/stored/class-shapes';
import { convertResults } from '#teach/stored/convert-class';
import { readStoredJson } from '#teach/stored/stored-files';

import type { ClassResults } from './results';

export const CLASS_FILE = 'class.json';
/** The name under which finished submissions are recorded, so that an interrupted run can resume. */
export const FINISHED = '.finished';
/** The name of the write-ahead record. See `regrade/commit.ts`. */
export const PENDING = '_pending';

export function recordPath(folder: string, name: string): string {
  return join(folder, FINISHED, `${name}.json`);
}

export function hasUnfinishedCommit(folder: string): boolean {
  return existsSync(recordPath(folder, PENDING));
}

/** A folder whose first commit is unfinished counts, too, so that readers refuse it instead of skipping it. */
export function hasClassResults(folder: string): boolean {
  return existsSync(join(folder, CLASS_FILE)) || hasUnfinishedCommit(folder);
}

/**
 * Reads the `class.json` of an earlier run. Every reader of a folder of grades begins here.
 *
 * @param option the command-line option that named the file, such as `--since`. It appears in error messages
 * @throws UsageError if the file is missing or is not a `class.json`, or if its folder has an unfinished commit
 */
export function readClassResults(option: string, file: string): ClassResults {
  const folder = dirname(file);
  if (hasUnfinishedCommit(folder))
    throw new UsageError(
      `${folder}: class has not finished storing its results, so old and new ones may be mixed. ` +
        `If it has stopped, run: npx typekv ${shellCommand(['class', '--out', folder])}`,
    );
  const results = readClassFile(file);
  if (results === undefined) throw new UsageError(`${option} ${file}: there is no such file.`);
  return convertResults(results);
}

/** Only for the commit itself, which reads the file while it is unfinished. */
export function readClassFile(file: string): StoredResults | undefined {
  return readStoredJson(file, CLASS_RESULTS, 'grade the class into a new folder');
}
