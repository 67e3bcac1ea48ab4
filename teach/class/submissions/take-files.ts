import { createHash } from 'node:crypto';
import { type Dirent, lstatSync, readFileSync, readdirSync, realpathSync } from 'node:fs';
import { join, relative } from 'node:path';

import { adviceFor, hasFilesOf, partsHome, similarFolder } from '#grader/run/plan/parts-home';
import { findFile, folded } from '#harness/workers/loader/find-file';
import { isForeign } from '#harness/workers/loader/similar-names';
import { quantity } from '#kit/quantity';
import { PART_FOLDERS } from '#kit/parts';

import { entriesIn } from './submissions-in';
import { Unreadable } from './unreadable';
import { isArchive } from './unpack';

/** The source files that a student has written for the graded parts of the course. */
export interface StudentFiles {
  /** The contents of the files, keyed and sorted by paths such as `lab1/raw-api.ts`. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** Remarks for the instructor about the files, for example that one was left out. */
  readonly notes: readonly string[];
}

/** The maximum size of a file. The loader has the same limit. */
const FILE_BYTES_MAX = 1_000_000;
/** The limits of a submission. For comparison, the reference has 33 files with 130 KB. */
const FILES_MAX = 500;
const BYTES_MAX = 2_000_000;

/** Where the files of the parts are in a submission. */
interface PartsPlace {
  /**
   * The folder that contains the parts' folders (`lab1/` and so on). If `looseFilesOf` is set, it directly contains the
   * files of that part instead.
   */
  readonly folder: string;
  /** The part whose files lie directly in `folder`, if the student handed them in without the part's own folder. */
  readonly looseFilesOf?: string;
}

/** Whether a folder is one submission, and not a folder of submissions. */
export function isSubmission(folder: string): boolean {
  return placeOfParts(folder) !== undefined;
}

/**
 * Reads the files that the grader can load from a submission: the TypeScript files in the folders of the parts.
 * Symbolic links are skipped, because they could lead to files of the instructor.
 *
 * @param name the name of `folder` in messages for the instructor
 * @param parts the folders of the parts that are needed
 * @throws Unreadable if the submission has no such files
 */
export function takeFiles(folder: string, name: string, parts: readonly string[]): StudentFiles {
  const place = placeOfParts(folder);
  if (place === undefined)
    throw new Unreadable(
      `There is no ${PART_FOLDERS[0]}/ and no labs/${PART_FOLDERS[0]}/. ${adviceFor(name, folder)}`.trim(),
    );
  if (realpathSync(place.folder) !== join(realpathSync(folder), relative(folder, place.folder)))
    throw new Unreadable('The folder with the parts is a link to another folder.');
  const taken = new Taken();
  for (const part of parts) takePart(place, part, taken);
  if (taken.files.size === 0) throw new Unreadable([...taken.notes, 'There are no TypeScript files.'].join(' '));
  return taken;
}

/**
 * Reads the source files of one part from a local solution, rather than from a student's submission.
 * @param part the name of the part's folder, such as `lab1`. The returned paths begin with it
 */
export function filesOfPart(folder: string, part: string): ReadonlyMap<string, Uint8Array> {
  const taken = new Taken();
  takeFolder(folder, part, taken);
  return taken.files;
}

/** SHA-256 of names and contents. */
export function hashOfFiles(files: ReadonlyMap<string, Uint8Array>): string {
  const hash = createHash('sha256');
  for (const [path, bytes] of files) hash.update(`${path.length} ${path}${bytes.length} `).update(bytes);
  return hash.digest('hex');
}

/**
 * Finds the parts in a submission. It is more lenient than `--solution`, because an instructor cannot rename a folder
 * for each student. Each guess is recorded as a note.
 */
function placeOfParts(folder: string): PartsPlace | undefined {
  const home = partsHome(folder);
  if (home !== undefined && ['', 'labs'].includes(folded(relative(folder, home)))) return { folder: home };
  if (PART_FOLDERS.some((part) => similarFolder(folder, part) !== undefined)) return { folder };
  const loose = PART_FOLDERS.filter((part) => hasFilesOf(folder, part));
  if (loose.length === 1) return { folder, looseFilesOf: loose[0] };
  // Archives often wrap their content in one folder. But if an archive lies beside the folder, the folder is one
  // submission among many.
  const [only, ...others] = entriesIn(folder).filter(({ name, isFolder }) => isFolder || isArchive(name));
  return only?.isFolder === true && others.length === 0 ? placeOfParts(join(folder, only.name)) : undefined;
}

class Taken implements StudentFiles {
  readonly files = new Map<string, Uint8Array>();
  readonly notes: string[] = [];
  private bytes = 0;

  add(path: string, bytes: Uint8Array): void {
    this.bytes += bytes.length;
    if (this.files.size >= FILES_MAX) throw new Unreadable(`The parts have more than ${FILES_MAX} files.`);
    if (this.bytes > BYTES_MAX) throw new Unreadable(`The files of the parts have more than ${BYTES_MAX / 1e6} MB.`);
    this.files.set(path, bytes);
  }
}

function takePart({ folder, looseFilesOf }: PartsPlace, part: string, taken: Taken): void {
  if (looseFilesOf === part) {
    taken.notes.push(`The files of ${part} are not in a folder ${part}/.`);
    return takeFolder(folder, part, taken);
  }
  const found = looseFilesOf === undefined ? folderOf(folder, part) : undefined;
  if (found === undefined) return void taken.notes.push(`There is no ${part}/.`);
  if (found.isSimilar) taken.notes.push(`The folder '${found.name}' was taken for ${part}/.`);
  takeFolder(join(folder, found.name), part, taken);
}

function folderOf(home: string, part: string): { name: string; isSimilar: boolean } | undefined {
  const exact = findFile(home, join(home, part));
  if (exact !== undefined) return { name: relative(home, exact), isSimilar: false };
  const similar = similarFolder(home, part);
  return similar === undefined ? undefined : { name: similar, isSimilar: true };
}

/** @param path the path that the folder has in the solution */
function takeFolder(folder: string, path: string, taken: Taken): void {
  if (!lstatSync(folder).isDirectory()) return void taken.notes.push(`${path} is not a folder, and was left out.`);
  const left: Dirent[] = [];
  for (const entry of entriesOf(folder)) {
    const [file, name] = [join(folder, entry.name), `${path}/${entry.name}`];
    if (entry.isDirectory()) takeFolder(file, name, taken);
    else if (!folded(entry.name).endsWith('.ts')) continue;
    else if (entry.isFile() && lstatSync(file).size <= FILE_BYTES_MAX) taken.add(name, readFileSync(file));
    else left.push(entry);
  }
  if (left.length > 0)
    taken.notes.push(
      `${quantity(left.length, 'file')} in ${path}/ ${left.length === 1 ? 'is' : 'are'} no regular source file, ` +
        'and left out.',
    );
}

function entriesOf(folder: string): readonly Dirent[] {
  const entries = readdirSync(folder, { withFileTypes: true }).filter(({ name }) => !isForeign(name));
  return entries.sort((left, right) => (left.name < right.name ? -1 : 1));
}
