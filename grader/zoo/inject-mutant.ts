import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join, sep } from 'node:path';

import { decodeText } from '#kit/decode-text';
import { PROJECT_ROOT } from '#grader/root';

import { designFiles, designWith, inPlaceOfReference } from './designs';
import { type Mutant, isGivenCode } from './mutants';
import { type Files, PatchRefused, applyPatch, pathsOf, writeFiles } from './patch';

/**
 * Copies the reference to `folder`, with the mutant's patch applied to the copy. Of the given code, only the files
 * that the patch changes are copied. If the patch changes a design, that design replaces the reference of its part.
 *
 * @param parts the folders of the parts to copy. Default: all
 * @returns why the patch does not apply; `undefined` if it does
 */
export function injectMutant(
  { file }: Pick<Mutant, 'file'>,
  folder: string,
  parts?: readonly string[],
): string | undefined {
  const patch = decodeText(readFileSync(file));
  if (!/^diff --git /m.test(patch))
    return (
      'The patch contains no diff. Commit the reference before you edit it: ' +
      'git diff shows only changes to committed files.'
    );
  try {
    writeFiles(folder, mutatedFiles(patch, parts));
    return undefined;
  } catch (error) {
    if (error instanceof PatchRefused) return `The patch does not apply: ${error.message}`;
    throw error;
  }
}

/** The files that `injectMutant` writes. @throws PatchRefused if the patch does not apply */
export function mutatedFiles(patch: string, parts?: readonly string[]): Files {
  const copied = [...referenceFiles()].filter(([path]) => parts?.includes(partOf(path)) ?? true);
  const design = pathsOf(patch).map(designWith).find(Boolean);
  const others = design === undefined ? givenFiles(patch) : designFiles(design);
  const mutated = applyPatch(patch, new Map([...copied, ...others]));
  return design === undefined ? mutated : inPlaceOfReference(design, mutated);
}

/** The paths of the given code that a mutant changes. */
export function givenPathsOf({ file }: Pick<Mutant, 'file'>): readonly string[] {
  return pathsOf(decodeText(readFileSync(file))).filter(isGivenCode);
}

/** The folders of the parts that a mutant changes, such as `lab2a`. */
export function mutatedPartsOf({ file }: Pick<Mutant, 'file'>): readonly string[] {
  const paths = pathsOf(decodeText(readFileSync(file)));
  return paths.flatMap((path) =>
    path.startsWith('reference/') ? partOf(path) : (designWith(path)?.split('/')[0] ?? []),
  );
}

/** @param path such as `reference/lab2a/log.ts` */
function partOf(path: string): string {
  return path.split('/')[1]!;
}

function givenFiles(patch: string): Files {
  const paths = pathsOf(patch).filter((path) => isGivenCode(path) && existsSync(join(PROJECT_ROOT, path)));
  return new Map(paths.map((path) => [path, decodeText(readFileSync(join(PROJECT_ROOT, path)))]));
}

let files: Files | undefined;

/**
 * Returns the files of the reference, read only once. A zoo run injects hundreds of mutants, and an edit during the run
 * must not mix two versions.
 */
export function referenceFiles(): Files {
  return (files ??= new Map(sourceFiles().map((path) => [path, decodeText(readFileSync(join(PROJECT_ROOT, path)))])));
}

function sourceFiles(): readonly string[] {
  const entries = readdirSync(join(PROJECT_ROOT, 'reference'), { recursive: true, encoding: 'utf8' });
  return entries.filter((path) => path.endsWith('.ts')).map((path) => `reference/${path.replaceAll(sep, '/')}`);
}
