import { CHANGE_BYTES } from '#cluster/store/applied-writes';
import type { Change } from '#kit/changes/change';

export function changeBytes({ key, value }: Pick<Change, 'key' | 'value'>): number {
  return CHANGE_BYTES + key.length + (value?.length ?? 0);
}

export function totalBytes(changes: Iterable<Change>): number {
  let bytes = 0;
  for (const change of changes) bytes += changeBytes(change);
  return bytes;
}

export function compareCommits(left: Pick<Change, 'commitTimestamp'>, right: Pick<Change, 'commitTimestamp'>): number {
  return left.commitTimestamp < right.commitTimestamp ? -1 : Number(left.commitTimestamp > right.commitTimestamp);
}

/**
 * The latest timestamp up to which the changes fit into `maxBytes`. The first transaction always counts as fitting,
 * because a feed delivers whole transactions, and must advance.
 * @param changes in the order of their commit timestamps
 * @returns `undefined` if all changes fit
 */
export function lastFitting(
  changes: readonly Pick<Change, 'key' | 'value' | 'commitTimestamp'>[],
  maxBytes: number,
): bigint | undefined {
  let bytes = 0;
  const excess = changes.find((change) => (bytes += changeBytes(change)) > maxBytes);
  if (excess === undefined) return undefined;
  const first = changes[0]!.commitTimestamp;
  const omitted = excess.commitTimestamp > first ? excess : changes.find((change) => change.commitTimestamp > first);
  return omitted && omitted.commitTimestamp - 1n;
}
