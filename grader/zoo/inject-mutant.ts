import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join, sep } from 'node:path';

import { decodeText } from '#kit/decode-text';
import { PROJECT_ROOT } from '#grader/root';

import { type Mutant, isGivenCode } from './mutants';
import { type Files, PatchRefused, applyPatch, pathsOf, writeFiles } from './patch';

/**
 * Copies the reference to `folder`, with the mutant's patch applied to the copy. Of the given code, only the files
 * that the patch changes are copied.
 *
 * @returns why the patch does not apply; `undefined` if it does
 */
export function injectMutant({ file }: Pick<Mutant, 'file'>, folder: string): string | undefined {
  const patch = decodeText(readFileSync(file));
  if (!/^diff --git /m.test(patch))
    return (
      'The patch contains no diff. Commit the reference before you edit it: ' +
      'git diff shows only changes to committed files.'
    );
  try {
    writeFiles(folder, applyPatch(patch, new Map([...referenceFiles(), ...givenFiles(patch)])));
    return undefined;
  } catch (error) {
    if (error instanceof PatchRefused) return `The patch does not apply: ${error.message}`;
    throw error;
  }
}

/** The paths of the given code that a mutant changes. */
export function givenPathsOf({ file }: Pick<Mutant, 'file'>): readonly string[] {
  return pathsOf(decodeText(readFileSync(file))).filter(isGivenCode);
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
