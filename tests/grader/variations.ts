/**
 * Correct solutions that differ from the reference. Each variation in a part's `variations/` makes a choice that the
 * page of its part gives. Each folder in a part's `designs/` is a whole solution of that part, with another design.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { testById } from '#grader/catalogue/suites';
import { designFiles, designWith, designsOf, inPlaceOfReference } from '#grader/mutants/designs';
import { type Edit, applyEdits, editedPaths } from '#grader/mutants/edits';
import type { Files } from '#grader/mutants/files';
import { referenceFiles } from '#grader/mutants/inject-mutant';
import { variationsFolder } from '#grader/mutants/mutants';
import { readMutantsFolder } from '#grader/mutants/mutants-file';
import { PROJECT_ROOT } from '#grader/root';
import { foldersFor } from '#grader/run/plan/solution';
import type { PartFolders } from '#grader/worker/task';
import { COURSE_PARTS, PART_FOLDERS } from '#kit/parts';
import { writeFiles } from '#server/system/files';

export interface Variation {
  /** The variation's folder and name, such as `lab2b/other-orders`. */
  readonly id: string;
  readonly folder: string;
  /** `undefined` for a design, which replaces all files of its part. */
  readonly edits?: readonly Edit[];
}

/** All variations, in the order of the course. */
export const VARIATIONS: readonly Variation[] = PART_FOLDERS.flatMap((folder): Variation[] => [
  ...designsOf(folder).map((id) => ({ id, folder })),
  ...readMutantsFolder(join(PROJECT_ROOT, variationsFolder(folder))).map(({ id, edits }) => ({ id, folder, edits })),
]);

/** It is not among the variations, because it is correct only for lab2a: later parts rely on a plain election. */
export const PRE_VOTE_IN_LAB2A: Variation = {
  id: 'lab2a/pre-vote',
  folder: 'lab2a',
  edits: readMutantsFolder(join(PROJECT_ROOT, variationsFolder('lab2a'), 'only-for-lab2a'))[0]!.edits,
};

export function variationsNamed(...ids: readonly string[]): Variation[] {
  return ids.map((id) => VARIATIONS.find((variation) => variation.id === id)!);
}

/** Together, these assert the invariants of the inputs of labs 2 to 4. */
export const TRUE_ASSERTIONS: readonly Variation[] = VARIATIONS.filter(({ id }) => id.endsWith('/true-assertions'));

/** The default job grades these labs with `TRUE_ASSERTIONS` and this many seeds. The grader job runs the rest. */
export const QUICK_ASSERTIONS = { labs: ['lab2', 'lab3', 'lab4'], seeds: 3 };

export const DESIGNS: readonly Variation[] = VARIATIONS.filter(({ edits }) => edits === undefined);

/**
 * Combines the variations into solutions, each with one variation per part. Every variation occurs in some solution.
 * Two variations of one part are never combined, because they may change the same lines.
 */
export function combinations(): readonly (readonly Variation[])[] {
  const byFolder = PART_FOLDERS.map((folder) => VARIATIONS.filter((each) => each.folder === folder)).filter(
    ({ length }) => length > 0,
  );
  const count = Math.max(...byFolder.map(({ length }) => length));
  return Array.from({ length: count }, (_, i) => byFolder.map((ofFolder) => ofFolder[i % ofFolder.length]!));
}

/** A few solutions that together have each variation of these parts. The variations of one edit different files. */
export function variedSolutions(parts = COURSE_PARTS): readonly (readonly Variation[])[] {
  const solutions: Variation[][] = [];
  for (const variation of VARIATIONS) {
    if (!parts.some(({ folder }) => folder === variation.folder)) continue;
    const paths = editedPaths(variation.edits!);
    const editsSameFile = ({ edits }: Variation): boolean => edits!.some(({ path }) => paths.includes(path));
    const fitting = solutions.find((solution) => !solution.some(editsSameFile));
    if (fitting === undefined) solutions.push([variation]);
    else fitting.push(variation);
  }
  return solutions;
}

/**
 * The files of the reference solution, with the edits of these variations applied. If a variation edits a design, that
 * design replaces the reference of its part.
 * @throws EditRefused if an edit does not apply
 */
export function variedFiles(variations: readonly Variation[]): Files {
  return variations.reduce((files, { id, edits }) => {
    const design = edits === undefined ? id : editedPaths(edits).map(designWith).find(Boolean);
    if (design === undefined) return applyEdits(edits!, files);
    return inPlaceOfReference(design, applyEdits(edits ?? [], new Map([...files, ...designFiles(design)])));
  }, referenceFiles());
}

/** Calls `use` with the folders of a temporary solution that has these variations. */
export async function withVariations<Result>(
  variations: readonly Variation[],
  use: (folders: PartFolders) => Result | Promise<Result>,
): Promise<Result> {
  const home = mkdtempSync(join(tmpdir(), 'typekv-variation-'));
  try {
    writeFiles(home, variedFiles(variations));
    return await use(foldersFor({ name: 'variation', folder: join(home, 'reference') }, EDITION.parts, new Set()));
  } finally {
    rmSync(home, { recursive: true });
  }
}

export function isScripted(id: string): boolean {
  const graded = testById(id, EDITION);
  return graded.kind !== 'real' && graded.method === 'scripted';
}
