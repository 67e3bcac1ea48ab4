/** Reads the code that `--compare-with` names. It is only compared: it is never run, and gets no row. */
import { existsSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import type { Selection } from '#grader/run/plan/plan';
import { UsageError } from '#grader/usage-error';
import { quantity } from '#kit/quantity';
import { discardFiles, makeTemporaryFolder, realPath } from '#server/system/files';
import { listNames } from '#server/system/list-files';
import { makeFolder } from '#server/system/make-folder';
import { nameWithId } from '#teach/class/describe';
import { readClass } from '#teach/class/read-class';
import { CLASS_FILE, hasUnfinishedCommit, readClassResults } from '#teach/class/read-results';
import type { Submission } from '#teach/class/submission';
import { isRepositoryAddress, withoutCredentials } from '#teach/hand-in/git-addresses';

import type { CodeFiles } from './normalize';
import { readCode } from './read-code';

export interface EarlierTerms {
  /** The code of each student, by a label that no key equals: `Ada Lovelace in ../grades-2026`. */
  readonly code: ReadonlyMap<string, CodeFiles>;
  /** What was found in each path. */
  readonly remarks: readonly string[];
}

interface ReadOptions {
  readonly selection: Selection;
  /** The folder of this run's results. */
  readonly out?: string;
  readonly skipsRemote?: boolean;
}

/**
 * @param paths folders of results, folders that contain such folders, or hand-ins
 * @throws UsageError if a path has no code of the graded parts
 */
export async function readEarlierTerms(paths: readonly string[], options: ReadOptions): Promise<EarlierTerms> {
  const code = new Map<string, CodeFiles>();
  const remarks: string[] = [];
  const parts = options.selection.parts.map(({ name }) => name).filter((name) => !options.selection.assumed.has(name));
  for (const path of new Set(paths)) {
    const shown = withoutCredentials(path);
    const students = await studentsIn(path, parts, options);
    const found = students.filter(([, files]) => files.size > 0);
    const mayBeRemote = options.skipsRemote === true && students.length > 0;
    if (found.length === 0 && !mayBeRemote)
      throw new UsageError(`--compare-with ${shown}: it has no readable submission of ${parts.join(', ')}.`);
    for (const [name, files] of found) {
      let label = `${name} in ${shown}`;
      for (let n = 2; code.has(label); n++) label = `${name} (${n}) in ${shown}`;
      code.set(label, files);
    }
    const lacking = students.length - found.length;
    const rest = lacking === 0 ? '' : `, and ${lacking} without readable code of these parts`;
    remarks.push(`For comparison, ${shown} has ${quantity(found.length, 'submission')}${rest}.`);
  }
  return { code, remarks };
}

type NamedCode = readonly [name: string, code: CodeFiles];

async function studentsIn(path: string, parts: readonly string[], options: ReadOptions): Promise<readonly NamedCode[]> {
  if (!isRepositoryAddress(path) && !existsSync(path))
    throw new UsageError(`--compare-with ${path}: there is no such file or folder.`);
  const { course } = options.selection;
  const folders = resultFolders(path);
  if (folders.length === 0) {
    const { submissions } = await readClass([path], { selection: options.selection, skipsRemote: options.skipsRemote });
    return submissions.map((submission) => [nameWithId(submission), codeOf(submission, parts, course)]);
  }
  const own = options.out !== undefined && existsSync(options.out) ? realPath(options.out) : undefined;
  if (folders.some((folder) => realPath(folder) === own))
    throw new UsageError(`--compare-with ${path}: it has the results of this class. Name those of an earlier term.`);
  return folders.flatMap((folder) =>
    readClassResults('--compare-with', join(folder, CLASS_FILE))
      .submissions.filter(({ state }) => state !== 'missing')
      .map((row): NamedCode => [
        nameWithId(row),
        readCode(join(folder, 'submissions', row.key, 'labs'), parts, course),
      ]),
  );
}

function resultFolders(path: string): readonly string[] {
  if (!existsSync(path)) return [];
  if (!statSync(path).isDirectory()) return path.endsWith(CLASS_FILE) ? [dirname(path)] : [];
  const hasResults = (folder: string): boolean =>
    hasUnfinishedCommit(folder) || [CLASS_FILE, 'submissions'].every((name) => existsSync(join(folder, name)));
  return hasResults(path)
    ? [path]
    : listNames(path)
        .map((name) => join(path, name))
        .filter(hasResults);
}

/** `readCode` follows imports on disk, so it needs the files in a folder. */
function codeOf({ files }: Submission, parts: readonly string[], course: Course): CodeFiles {
  const folder = makeTemporaryFolder('typekv-compare-');
  try {
    for (const [name, bytes] of files) {
      makeFolder(dirname(join(folder, name)));
      writeFileSync(join(folder, name), bytes);
    }
    return readCode(folder, parts, course);
  } finally {
    discardFiles(folder);
  }
}
