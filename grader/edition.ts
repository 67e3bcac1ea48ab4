import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { PART_FOLDERS, partsNamed } from '#kit/parts';

/** Describes what this distribution of TypeKV contains, so that pages and messages recommend only what works in it. */
export interface Edition {
  /**
   * Whether this is a git checkout. Unlike the npm package, a checkout has the commands and pages for instructors and
   * contributors.
   */
  readonly isCheckout: boolean;
  /** The folders of the parts whose reference solution is included: `lab1`, `lab2a`. */
  readonly reference: ReadonlySet<string>;
}

/** Returns the edition of the running TypeKV. */
export function thisEdition(): Edition {
  const reference = PART_FOLDERS.filter((folder) => existsSync(join(PROJECT_ROOT, 'reference', folder)));
  return { isCheckout: !IS_INSTALLED, reference: new Set(reference) };
}

/** The labs whose code a cluster needs for all its features. */
export const CLUSTER_LABS = ['lab1', 'lab2', 'lab3', 'lab4'];

/** @param names labs, parts or folders: `lab2`, `lab2aa`, `lab2a`. An unknown name has no reference. */
export function hasReferenceOf(names: readonly string[], edition = thisEdition()): boolean {
  return names.every((name) => partsNamed(name)?.every(({ folder }) => edition.reference.has(folder)) === true);
}
