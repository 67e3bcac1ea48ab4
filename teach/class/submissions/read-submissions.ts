import { existsSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';

import { UsageError } from '#grader/usage-error';

import { cloneRepository, isBareRepository, isRepositoryAddress } from './clone-repository';
import { openFolder, openSubmission } from './open-submission';
import { type FoundSubmission, entriesIn, isFromPlatform, submissionsIn, withoutEnding } from './submissions-in';
import { type StudentFiles, isSubmission, takeFiles } from './take-files';
import { Unreadable } from './unreadable';
import { CLASS_LIMITS, unpack } from './unpack';

/** What a student or a group has handed in. */
export interface Submission extends StudentFiles {
  /** The student or group, as the learning platform or the folder names it. */
  readonly name: string;
  /** Where the submission was found, as a path that starts at the folder or archive given on the command line. */
  readonly source: string;
  /** Why there are no files, in a sentence. */
  readonly unreadable?: string;
}

/** @throws UsageError for an argument that does not exist */
export function checkArguments(paths: readonly string[]): void {
  for (const path of paths)
    if (!isRepositoryAddress(path) && !existsSync(path))
      throw new UsageError(`${path}: there is no such file or folder.`);
}

/**
 * Reads submissions as students and learning platforms make them: folders, archives and git repositories. A folder or
 * an archive may also contain many submissions.
 *
 * @param path a path, or the address of a repository
 * @param parts the folders of the parts whose files are needed
 */
export async function* readSubmissions(path: string, parts: readonly string[]): AsyncGenerator<Submission> {
  const isAddress = isRepositoryAddress(path);
  const source = basename(isAddress ? path : resolve(path));
  const about = { name: withoutEnding(source), source };
  const made = mkdtempSync(join(tmpdir(), 'typekv-class-'));
  try {
    if (isAddress) {
      yield await take(about, parts, (folder) =>
        cloneRepository(path, join(folder, 'clone')).then(() => join(folder, 'clone')),
      );
    } else if (statSync(path).isDirectory()) {
      yield* readFolder(resolve(path), about, parts);
    } else {
      const problem = await problemOf(unpack(path, made, CLASS_LIMITS));
      if (problem === undefined) yield* readFolder(made, about, parts);
      else yield { ...about, files: new Map(), notes: [], unreadable: problem };
    }
  } finally {
    rmSync(made, { recursive: true, force: true });
  }
}

type About = Pick<Submission, 'name' | 'source'>;

/** Reads a folder that either is one submission or contains many. */
async function* readFolder(folder: string, about: About, parts: readonly string[]): AsyncGenerator<Submission> {
  const found = findMany(folder);
  // If the folder contains no submissions, read the folder itself as one, so that the error message is about it.
  if (found.length === 0) yield await take(about, parts, (made) => openFolder(folder, made));
  for (const { name, files, notes } of found) {
    const source = `${about.source}/${basename(files[0]!.path)}`;
    const submission = await take({ name, source }, parts, (made) => openSubmission(files, made));
    yield { ...submission, notes: [...notes, ...submission.notes] };
  }
}

/** Finds the submissions in a folder. The list is empty if the folder itself is a single submission. */
function findMany(folder: string): readonly FoundSubmission[] {
  const levels = [folder];
  // Also look one folder deeper, because archives often wrap their content in a folder.
  for (const level of levels) {
    const [only, ...others] = entriesIn(level);
    if (isFromPlatform(level)) return submissionsIn(level);
    if (only?.isFolder === true && others.length === 0) levels.push(join(level, only.name));
  }
  return isBareRepository(folder) || isSubmission(folder) ? [] : submissionsIn(levels.at(-1)!);
}

/** @param open gives the folder of the submission; its argument is an empty folder that it may use */
async function take(
  about: About,
  parts: readonly string[],
  open: (made: string) => Promise<string>,
): Promise<Submission> {
  const made = mkdtempSync(join(tmpdir(), 'typekv-class-'));
  let taken: StudentFiles = { files: new Map(), notes: [] };
  const unreadable = await problemOf(open(made).then((folder) => void (taken = takeFiles(folder, about.name, parts))));
  rmSync(made, { recursive: true, force: true });
  return { ...about, ...taken, ...(unreadable === undefined ? {} : { unreadable }) };
}

/**
 * Turns an error into the reason why a submission is unreadable, so that one submission never stops the others. File
 * system errors count, too.
 */
async function problemOf(step: Promise<void>): Promise<string | undefined> {
  try {
    await step;
    return undefined;
  } catch (error) {
    if (error instanceof Unreadable) return error.message;
    if (error instanceof Error && 'code' in error) return `It cannot be read: ${error.message}.`;
    throw error;
  }
}
