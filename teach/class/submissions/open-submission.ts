import { copyFileSync, mkdtempSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';

import { cloneRepository, isBareRepository } from './clone-repository';
import { entriesIn, type FoundSubmission } from './submissions-in';
import { isSubmission } from './take-files';
import { Unreadable } from './unreadable';
import { SUBMISSION_LIMITS, isArchive, unpack } from './unpack';

/** Some students pack an archive into an archive. */
const ARCHIVES_IN_ARCHIVES_MAX = 2;

/**
 * Returns a folder with the files of one submission, after unpacking or cloning it if necessary.
 *
 * @param made an empty folder into which archives can be unpacked
 * @throws Unreadable if the submission cannot be opened
 */
export async function openSubmission(files: FoundSubmission['files'], made: string): Promise<string> {
  const [first, ...others] = files;
  if (others.length === 0 && statSync(first!.path).isDirectory()) return openFolder(first!.path, made);
  const folder = mkdtempSync(join(made, 'files-'));
  for (const { path, name } of files) copyFileSync(path, join(folder, basename(name)));
  return openFolder(folder, made);
}

/**
 * Finds the files of a submission in a folder. A git repository is cloned. If the folder has an archive but no parts,
 * the archive is the submission.
 */
export async function openFolder(folder: string, made: string, depth = 0): Promise<string> {
  if (isBareRepository(folder)) {
    const clone = join(made, 'clone');
    await cloneRepository(folder, clone);
    return clone;
  }
  if (isSubmission(folder)) return folder;
  const archives = entriesIn(folder).filter(({ name, isFolder }) => !isFolder && isArchive(name));
  const [archive, ...others] = archives.map(({ name }) => name);
  if (archive === undefined || depth === ARCHIVES_IN_ARCHIVES_MAX) return folder;
  if (others.length > 0)
    throw new Unreadable(`There are several archives: ${[archive, ...others].join(', ')}. Unpack the right one.`);
  const unpacked = mkdtempSync(join(made, 'archive-'));
  await unpack(join(folder, archive), unpacked, SUBMISSION_LIMITS);
  return openFolder(unpacked, made, depth + 1);
}
