import { join, posix } from 'node:path';

import { SUITES } from '#grader/catalogue/course-part';
import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { treeFiles } from '#server/system/list-files';

import { DESIGNS_FOLDER, designWith } from './designs';
import { type Mutant, readMutantsFolder } from './mutants-file';

export type { Mutant };

/** Each of these has a folder of `.mutants` files per part. */
export const ZOO_FOLDER = 'grader/mutants';
export const VARIATIONS_FOLDER = 'tests/grader/variations';

/** The folders with given code that the mutants of the production suite change. */
const GIVEN_FOLDERS: readonly string[] = ['cluster', 'sql'];

/** All folders that mutants change. */
export const MUTABLE_FOLDERS: readonly string[] = ['reference', DESIGNS_FOLDER, ...GIVEN_FOLDERS];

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
export function findMutants(zoo = join(PROJECT_ROOT, ZOO_FOLDER)): readonly Mutant[] {
  const parts = [...new Set(SUITES.map(({ folder }) => folder))];
  const stray = treeFiles(zoo).find((path) => path.endsWith('.mutants') && !parts.includes(posix.dirname(path)));
  if (stray !== undefined)
    throw new UsageError(`${ZOO_FOLDER}/${stray} is not read. Move it into the folder of a part: ${parts.join(', ')}.`);

  return parts.flatMap((part) => {
    const mutants = readMutantsFolder(join(zoo, part));
    if (mutants.length === 0)
      throw new UsageError(
        `${ZOO_FOLDER}/${part}/ has no mutant. Restore the folder, or add one: npx typekv zoo --import --bug NAME`,
      );
    return mutants;
  });
}
