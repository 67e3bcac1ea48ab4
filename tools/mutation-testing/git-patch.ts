/** Reads the output of `git diff`, for `zoo --import` and `zoo --patches`. */
import { type StructuredPatch, applyPatch as applyDiff, parsePatch } from 'diff';

import type { Files } from '#grader/mutants/files';

/** A patch that is malformed, or does not fit its files. */
export class PatchRefused extends Error {}

/** The lines above the first diff. */
export function textAboveDiff(patch: string): string {
  return patch.split(/^(?:diff|---) /m)[0]!;
}

/** The paths that a patch changes. */
export function changedPaths(patch: string): readonly string[] {
  return [...patch.matchAll(/^\+\+\+ (?:b\/)?(\S+)/gm)].map(([, path]) => path!);
}

/**
 * Applies a patch without fuzz: if the lines around a change differ, a person must look at it.
 *
 * @param files at least those that the patch changes. A missing file counts as empty
 * @returns all files, changed or not
 * @throws PatchRefused
 */
export function applyPatch(patch: string, files: Files): Files {
  const after = new Map(files);
  for (const diff of parseDiffs(patch)) {
    const [from, path] = [diff.oldFileName, diff.newFileName].map((name = '') => name.replace(/^[ab]\//, ''));
    if (from !== path && from !== '/dev/null')
      throw new PatchRefused(`it removes or renames ${from}. A mutant can only change and add files.`);
    const text = applyDiff(files.get(path!) ?? '', diff, { fuzzFactor: 0, autoConvertLineEndings: false });
    if (text === false)
      throw new PatchRefused(`the lines that it changes, or the lines around them, are not in ${path}.`);
    after.set(path!, text);
  }
  return after;
}

function parseDiffs(patch: string): readonly StructuredPatch[] {
  try {
    return parsePatch(patch.slice(textAboveDiff(patch).length));
  } catch (error) {
    throw new PatchRefused((error as Error).message);
  }
}
