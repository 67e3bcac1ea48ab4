import { PROJECT_ROOT } from '#grader/root';
import { treeFiles } from '#server/system/list-files';
import { writeFiles } from '#server/system/files';

import { designFiles, designWith, inPlaceOfReference } from './designs';
import { EditRefused, applyEdits, editedPaths } from './edits';
import { type Files, readFiles } from './files';
import { type Mutant, isGivenCode, partWith } from './mutants';

/**
 * Copies the reference to `folder`, with the mutant's edits applied to the copy. Of the given code, only the files
 * that the mutant changes are copied. If it changes a design, that design replaces the reference of its part.
 *
 * @param parts the folders of the parts to copy. Default: all
 * @returns why the mutant does not apply; `undefined` if it does
 */
export function injectMutant(
  mutant: Pick<Mutant, 'edits'>,
  folder: string,
  parts?: readonly string[],
): string | undefined {
  try {
    writeFiles(folder, mutatedFiles(mutant, parts));
    return undefined;
  } catch (error) {
    if (error instanceof EditRefused) return error.message;
    throw error;
  }
}

/** The files that `injectMutant` writes. @throws EditRefused if the mutant does not apply */
export function mutatedFiles({ edits }: Pick<Mutant, 'edits'>, parts?: readonly string[]): Files {
  const copied = [...referenceFiles()].filter(([path]) => parts?.includes(partWith(path)!) ?? true);
  const design = editedPaths(edits).map(designWith).find(Boolean);
  const others = design === undefined ? readFiles(PROJECT_ROOT, givenPathsOf({ edits })) : designFiles(design);
  const mutated = applyEdits(edits, new Map([...copied, ...others]));
  return design === undefined ? mutated : inPlaceOfReference(design, mutated);
}

/** The paths of the given code that a mutant changes. */
export function givenPathsOf({ edits }: Pick<Mutant, 'edits'>): readonly string[] {
  return editedPaths(edits).filter(isGivenCode);
}

/** The folders of the parts that a mutant changes, such as `lab2a`. */
export function mutatedPartsOf({ edits }: Pick<Mutant, 'edits'>): readonly string[] {
  return editedPaths(edits).flatMap((path) => partWith(path) ?? []);
}

let files: Files | undefined;

/**
 * Returns the files of the reference, read only once. A zoo run injects hundreds of mutants, and an edit during the run
 * must not mix two versions.
 */
export function referenceFiles(): Files {
  return (files ??= readFiles(PROJECT_ROOT, sourceFiles()));
}

function sourceFiles(): readonly string[] {
  return treeFiles(PROJECT_ROOT, 'reference').filter((path) => path.endsWith('.ts'));
}
