import { EMPTY_BYTES, compareBytes } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import { nextUserKey } from '#kit/mvcc/keys';

/** The first place that a reader lacks, in the order of changes: by commit timestamp, then by key. */
export interface ChangePosition {
  readonly timestamp: bigint;
  readonly key: Uint8Array;
}

/** The reader has all changes with timestamps up to this one. */
export function afterTimestamp(timestamp: bigint): ChangePosition {
  return { timestamp: timestamp + 1n, key: EMPTY_BYTES };
}

export function afterChange({
  commitTimestamp: timestamp,
  key,
}: Pick<Change, 'key' | 'commitTimestamp'>): ChangePosition {
  return { timestamp, key: nextUserKey(key) };
}

/** Whether a reader at this position has the change. */
export function isBefore(change: Change, { timestamp, key }: ChangePosition): boolean {
  if (change.commitTimestamp !== timestamp) return change.commitTimestamp < timestamp;
  return compareBytes(change.key, key) < 0;
}

export function compareChanges(left: Change, right: Change): number {
  if (left.commitTimestamp !== right.commitTimestamp) return left.commitTimestamp < right.commitTimestamp ? -1 : 1;
  return compareBytes(left.key, right.key);
}
