import { join, posix } from 'node:path';

import { SUITE_FOLDERS } from '#grader/catalogue/course-part';
import { PARTS_FOLDER } from '#grader/catalogue/public-files';
import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { treeFiles } from '#server/system/list-files';

import { designWith, designsFolder, designsOf } from './designs';
import { type Mutant, readMutantsFolder } from './mutants-file';

export type { Mutant };

/** The folder with the `.mutants` files of a part's mutants. */
export function mutantsFolder(part: string): string {
  return `${PARTS_FOLDER}/${part}/mutants`;
}

/** The folder with the `.mutants` files of a part's variations. */
export function variationsFolder(part: string): string {
  return `${PARTS_FOLDER}/${part}/variations`;
}

/** The folders with given code that the mutants of the production suite change. */
const GIVEN_FOLDERS: readonly string[] = ['cluster', 'sql'];

/** All folders that mutants change. */
export const MUTABLE_FOLDERS: readonly string[] = [
  'reference',
  ...SUITE_FOLDERS.filter((part) => designsOf(part).length > 0).map(designsFolder),
  ...GIVEN_FOLDERS,
];

/** @param path relative to the project's root, with `/` */
export function isGivenCode(path: string): boolean {
  return GIVEN_FOLDERS.some((folder) => path.startsWith(`${folder}/`));
}

/** The folder of the part to which a file of the reference or of a design belongs, such as `lab2a`. */
export function partWith(path: string): string | undefined {
  return /^reference\/([^/]+)\//.exec(path)?.[1] ?? designWith(path)?.split('/')[0];
}

/**
 * All mutants of the zoo, in the order of parts and names.
 *
 * @throws UsageError if a part has no mutant, or a file of mutants belongs to no part. Otherwise, a moved file or
 *   folder would take its mutants out of every check, and nobody would notice.
 */
export function findMutants(root = PROJECT_ROOT): readonly Mutant[] {
  const isRead = (path: string): boolean =>
    SUITE_FOLDERS.some(
      (part) => posix.dirname(path) === mutantsFolder(part) || path.startsWith(`${variationsFolder(part)}/`),
    );
  const stray = treeFiles(root, 'grader').find((path) => path.endsWith('.mutants') && !isRead(path));
  const parts = SUITE_FOLDERS.join(', ');
  if (stray !== undefined)
    throw new UsageError(
      `${stray} is not read. Move it into ${mutantsFolder('PART')}/, where PART is one of: ${parts}.`,
    );

  return SUITE_FOLDERS.flatMap((part) => {
    const mutants = readMutantsFolder(join(root, mutantsFolder(part)));
    if (mutants.length === 0)
      throw new UsageError(
        `${mutantsFolder(part)}/ has no mutant. Restore the folder, or add one: npx typekv zoo --import --bug NAME`,
      );
    return mutants;
  });
}
