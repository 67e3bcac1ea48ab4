import { existsSync, realpathSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import { type CoursePart, type LoadedParts, SUITES, withEarlierParts } from '#grader/catalogue/course-part';
import { hasReferenceOf, thisEdition } from '#grader/edition';
import { hasStubs } from '#grader/next/find-stub';
import { findFile } from '#harness/workers/loader/find-file';
import { UsageError } from '#grader/usage-error';
import { IS_INSTALLED, PROJECT_ROOT, userProject } from '#grader/root';
import type { PartFolders } from '#grader/worker/task';
import { spelledLike } from '#server/system/paths';

import { adviceFor, partsHome, renameFolder, similarFolder } from './parts-home';

/** The solution that is graded. */
export interface Solution {
  /** The solution's name as the user gave it: `labs`, `reference` or a path. */
  readonly name: string;
  /** The folder that has a folder for each part. */
  readonly folder: string;
}

/** The advice for an instructor, who usually has no project. */
const WHOSE_CODE =
  "To run your own solution, add --solution reference. To run a student's code, name the project with --solution.";

/**
 * Finds the solution that `--solution` names. `labs` is a folder of the user's project, or else of the checkout.
 *
 * @param name `labs`, `reference`, or the path of a folder with a folder for each part, or of a checkout that has
 *   `labs/`
 * @throws UsageError if there is no such folder
 */
export function findSolution(name: string, course: Course): Solution {
  if (name === 'labs' && !IS_INSTALLED && userProject() === undefined)
    return { name, folder: join(PROJECT_ROOT, name) };
  if (name === 'reference')
    return { name, folder: referenceFolder('--solution reference', 'For your own code, use --solution labs.') };
  const path = spelledLike(PROJECT_ROOT, name);
  if (!existsSync(path)) {
    if (name === 'labs' && course.commandOptions.length > 0)
      throw new UsageError(`There is no folder labs/ here. ${WHOSE_CODE}`);
    if (name === 'labs')
      throw new UsageError(
        'There is no folder labs/ here. Run the command in the folder of your project, or make one: ' +
          'npx typekv init my-kv',
      );
    const usage =
      `Use 'labs', ${thisEdition(course).reference.size > 0 ? "'reference', " : ''}or a folder that contains ` +
      `${course.usedFolders[0]}/ and so on.`;
    throw new UsageError(`--solution ${name}: there is no such folder. ${usage}`);
  }
  if (!statSync(path).isDirectory())
    throw new UsageError(`--solution ${name}: this is a file. Unpack an archive first, and name the folder.`);
  const home = partsHome(path, course);
  if (home === undefined) {
    const own = course.parts.find(({ source }) => source?.solution === resolve(path));
    if (own !== undefined)
      throw new UsageError(`--solution ${name}: this is the solution of ${own.name}. ${WHOSE_CODE}`);
    const [first] = course.usedFolders;
    const advice = adviceFor(name, path, course);
    throw new UsageError(
      `--solution ${name}: this folder contains no ${first}/ and no labs/${first}/. ${advice}`.trimEnd(),
    );
  }
  if (realpathSync(home) !== join(realpathSync(path), relative(path, home))) {
    throw new UsageError(`--solution ${name}: labs/ is a link to another folder. Name that folder instead.`);
  }
  return { name, folder: home };
}

/**
 * Returns the folder of the reference solution. The students' edition of a course may not include it.
 *
 * @param what names the feature that needs the reference, for the error message
 * @param instead tells the user what to do without the reference
 * @throws UsageError if there is no such folder
 */
export function referenceFolder(what: string, instead: string, root = PROJECT_ROOT): string {
  const folder = join(root, 'reference');
  if (!existsSync(folder))
    throw new UsageError(`${what}: this edition of the course has no reference solution. ${instead}`);
  return folder;
}

/**
 * Returns the folder of each part for a grade of `parts`. Assumed parts come from the reference; graded parts and the
 * parts before them come from the solution. A suite that is not a part of the course gets the folders that it loads.
 *
 * @throws UsageError if a folder is missing and the user probably meant a similar folder, or if such a suite lacks a
 *   part
 */
export function foldersFor(
  solution: Solution,
  parts: readonly CoursePart[],
  assumed: ReadonlySet<string>,
): PartFolders {
  const [first] = parts;
  if (first?.loads !== undefined) return foldersOfSuite(solution, first.name, first.loads, assumed);
  // An edition may include the reference solution of an optional lab, but not that of an earlier optional lab.
  const isLeftOut = (part: CoursePart): boolean =>
    solution.name === 'reference' &&
    part.optional === true &&
    !parts.some((graded) => graded === part || graded.needs?.includes(part)) &&
    !existsSync(join(solution.folder, part.folder));
  const needed = withEarlierParts(parts).filter((part) => !isLeftOut(part));
  const folderOf = (part: CoursePart): string =>
    assumed.has(part.name) ? assumedFolder(part) : folderIn(solution, part);
  return Object.fromEntries(needed.map((part) => [part.folder, folderOf(part)]));
}

function foldersOfSuite(
  solution: Solution,
  suite: string,
  { required, optional }: LoadedParts,
  assumed: ReadonlySet<string>,
): PartFolders {
  const finished = (folder: string): string | undefined => {
    const fromReference = SUITES.find((part) => part.folder === folder && assumed.has(part.name));
    if (fromReference !== undefined) return assumedFolder(fromReference);
    const found = findFile(solution.folder, join(solution.folder, folder));
    return found === undefined || hasStubs(found) ? undefined : found;
  };
  const needed = required.map(({ folder }) => folder);
  const missing = needed.find((folder) => finished(folder) === undefined);
  if (missing !== undefined) {
    const otherwise = hasReferenceOf([missing]) ? `, or use its reference with --assume ${missing}` : '';
    throw new UsageError(
      `The suite ${suite} needs ${missing}, which is missing in ${solution.name} or still has stubs. ` +
        `Write it first${otherwise}.`,
    );
  }
  const complete = optional.filter((group) => group.every((folder) => finished(folder) !== undefined));
  return Object.fromEntries([...needed, ...complete.flat()].map((folder) => [folder, finished(folder)!]));
}

function assumedFolder(part: CoursePart): string {
  return referenceOf(part, `--assume ${part.folder}`, 'The part must be in your solution.');
}

/** Returns the folder of one part's reference solution. An edition may include the reference of only some parts. */
function referenceOf({ folder, reference }: CoursePart, what: string, instead: string): string {
  if (existsSync(reference)) return reference;
  // An edition without any reference has a message of its own.
  referenceFolder(what, instead);
  throw new UsageError(`${what}: this edition of the course has no reference solution of ${folder}. ${instead}`);
}

/**
 * Returns the folder of a part in a solution. If the part was not handed in, its tests fail later and name the missing
 * file.
 */
function folderIn({ name, folder }: Solution, record: CoursePart): string {
  if (name === 'reference')
    return referenceOf(record, '--solution reference', 'For your own code, use --solution labs.');
  const { folder: part, source } = record;
  const path = join(folder, part);
  const found = findFile(folder, path);
  const similar = found === undefined ? similarFolder(folder, part) : undefined;
  if (similar !== undefined)
    throw new UsageError(`--solution ${name}: there is no ${part}/. ${renameFolder(similar, part)}`);
  if (source !== undefined && found === undefined)
    throw new UsageError(`There is no ${part}/ in ${name}. ${WHOSE_CODE}`);
  if (source !== undefined && realpathSync(found!) === realpathSync(source.folder))
    throw new UsageError(`${part}/ in ${name} is the lab itself, with its page and tests. ${WHOSE_CODE}`);
  return found ?? path;
}
