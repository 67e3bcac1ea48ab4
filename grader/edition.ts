import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { IS_INSTALLED, PROJECT_ROOT } from '#grader/root';
import { PART_FOLDERS, partsNamed } from '#kit/parts';

/** What a TypeKV contains. Its pages and messages recommend only what works with that. */
export interface Edition {
  /**
   * A checkout also has the commands and pages for instructors, and for people who work on TypeKV. A package does not.
   */
  readonly isCheckout: boolean;
  /** The folders of the parts whose reference it has: `lab1`, `lab2a`. */
  readonly reference: ReadonlySet<string>;
}

/** The edition of the TypeKV that runs. */
export function thisEdition(): Edition {
  const reference = PART_FOLDERS.filter((folder) => existsSync(join(PROJECT_ROOT, 'reference', folder)));
  return { isCheckout: !IS_INSTALLED, reference: new Set(reference) };
}

/** The labs that a cluster with all its features runs. */
export const CLUSTER_LABS = ['lab1', 'lab2', 'lab3', 'lab4'];

/** @param names labs, parts or folders: `lab2`, `lab2aa`, `lab2a`. An unknown name has no reference. */
export function hasReferenceOf(names: readonly string[], edition = thisEdition()): boolean {
  return names.every((name) => partsNamed(name)?.every(({ folder }) => edition.reference.has(folder)) === true);
}
