import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { ownLabSource } from '#grader/catalogue/own-labs';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { PART_FOLDERS, partsNamed } from '#kit/parts';

/**
 * Each kind has the commands and pages of the one before it, and adds its own: the file that `pack` writes for
 * students, the npm package for instructors, and a git checkout for contributors.
 */
export type EditionKind = 'students' | 'instructors' | 'checkout';

/** Describes what this distribution of TypeKV contains, so that pages and messages recommend only what works in it. */
export interface Edition {
  readonly kind: EditionKind;
  /** The folders of the parts whose reference solution is included: `lab1`, `lab2a`. */
  readonly reference: ReadonlySet<string>;
}

/** Returns the edition of the running TypeKV. */
export function thisEdition(): Edition {
  const reference = PART_FOLDERS.filter((folder) => existsSync(referencePath(folder)));
  return { kind: thisKind(), reference: new Set(reference) };
}

/** The folder with the reference solution of a part, if this edition has it. An own lab's is in the lab's folder. */
export function referencePath(folder: string): string {
  return ownLabSource(folder)?.solution ?? join(PROJECT_ROOT, 'reference', folder);
}

export function thisKind(): EditionKind {
  if (!IS_INSTALLED) return 'checkout';
  return existsSync(join(PROJECT_ROOT, 'teach')) ? 'instructors' : 'students';
}

/** Whether an edition of this kind has what was made for the kind `needed`. */
export function includesKind(kind: EditionKind, needed: EditionKind): boolean {
  const kinds: readonly EditionKind[] = ['students', 'instructors', 'checkout'];
  return kinds.indexOf(kind) >= kinds.indexOf(needed);
}

/** The labs whose code a cluster needs for all its features. */
export const CLUSTER_LABS = ['lab1', 'lab2', 'lab3', 'lab4'];

/** @param names labs, parts or folders: `lab2`, `lab2aa`, `lab2a`. An unknown name has no reference. */
export function hasReferenceOf(names: readonly string[], edition = thisEdition()): boolean {
  return names.every((name) => partsNamed(name)?.every(({ folder }) => edition.reference.has(folder)) === true);
}
