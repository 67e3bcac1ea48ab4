import { EMPTY_BYTES, compareBytes } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import { nextUserKey } from '#kit/mvcc/keys';

/**
 * A cursor in a change feed: the first change that the reader has not received yet. Changes are ordered by commit
 * timestamp, then by key.
 */
export interface ChangePosition {
  readonly timestamp: bigint;
  readonly key: Uint8Array;
}

/** The position of a reader that has received all changes up to and including `timestamp`. */
export function afterTimestamp(timestamp: bigint): ChangePosition {
  return { timestamp: timestamp + 1n, key: EMPTY_BYTES };
}

export function afterChange({
  commitTimestamp: timestamp,
  key,
}: Pick<Change, 'key' | 'commitTimestamp'>): ChangePosition {
  return { timestamp, key: nextUserKey(key) };
}

/** Whether the change comes before the position, so that a reader at this position has already received it. */
export function isBefore(change: Change, { timestamp, key }: ChangePosition): boolean {
  if (change.commitTimestamp !== timestamp) return change.commitTimestamp < timestamp;
  return compareBytes(change.key, key) < 0;
}

export function compareChanges(left: Change, right: Change): number {
  if (left.commitTimestamp !== right.commitTimestamp) return left.commitTimestamp < right.commitTimestamp ? -1 : 1;
  return compareBytes(left.key, right.key);
}
