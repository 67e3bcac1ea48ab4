/** Part 6c: copies a feed into another cluster. */
import type { Change, ResolvedChanges } from '#kit/changes/change';
import type { CopyTarget } from '#kit/changes/copy-target';

/**
 * Applies the next changes of a feed to the target. Each transaction of the source takes effect as
 * a whole, in the order of the feed, and once. At the end, the target's position is
 * `found.resolved`, unless it was already later. The position never goes back.
 *
 * The copier can crash at any moment. Then another one begins at the position in the target, and
 * may get transactions that the target already has.
 *
 * @throws the errors of the target
 *
 * @hint
 * Run one transaction of the target per transaction of the source. In it, read the position, and do
 * nothing if it is at the commit timestamp or later. Otherwise write the changes and the new
 * position. Finally, do the same for `found.resolved`, without changes.
 */
export async function copyChanges(target: CopyTarget, found: ResolvedChanges): Promise<void> {
  for (const { changes, commitTimestamp } of found.transactions) {
    await copyOnce(target, changes, commitTimestamp);
  }
  await copyOnce(target, [], found.resolved);
}

/** The position is in the same transaction as the changes: the target has both, or none of them. */
async function copyOnce(
  target: CopyTarget,
  changes: readonly Change[],
  position: bigint,
): Promise<void> {
  await target.run(async (transaction) => {
    if ((await transaction.position()) >= position) return;
    for (const { key, value } of changes) {
      if (value === undefined) transaction.delete(key);
      else transaction.put(key, value);
    }
    transaction.setPosition(position);
  });
}
