import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { type Course, EDITION } from '#grader/catalogue/course';
import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { COURSE_PARTS, partsNamed } from '#kit/parts';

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
export function thisEdition(course: Course): Edition {
  const included = course.parts.filter(({ reference }) => existsSync(reference));
  return { kind: thisKind(), reference: new Set(included.map(({ folder }) => folder)) };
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
export const CLUSTER_LABS = [...new Set(COURSE_PARTS.map(({ lab }) => lab))];

/** @param names labs, parts or folders: `lab2`, `lab2aa`, `lab2a`. Any other name is taken for a folder. */
export function hasReferenceOf(names: readonly string[], edition = thisEdition(EDITION)): boolean {
  const folders = names.flatMap((name) => partsNamed(name)?.map(({ folder }) => folder) ?? name);
  return folders.every((folder) => edition.reference.has(folder));
}
