// Part lab6c: write the functions that throw NotImplemented, then run
// `npx typekv grade lab6c`. `npx typekv docs lab6c` opens the lesson.
/** Part 6c: copies a feed into another cluster. */

import type { ResolvedChanges } from '#kit/changes/change';
import type { CopyTarget } from '#kit/changes/copy-target';
import { NotImplemented } from '#kit/errors';

/**
 * Applies the next changes of a feed to the target. Each transaction of the
 * source takes effect as a whole, in the order of the feed, and once. At the
 * end, the target's position is `found.resolved`, unless it was already later.
 * The position never goes back.
 *
 * The copier can crash at any moment. Then another one begins at the position
 * in the target, and may get transactions that the target already has.
 *
 * @throws the errors of the target
 */
export async function copyChanges(
  target: CopyTarget,
  found: ResolvedChanges,
): Promise<void> {
  throw new NotImplemented('lab6c: copyChanges');
}
