/**
 * Decides whether a wrong result of a feed is harmful. A late change does no harm until the resolved timestamp has
 * passed it. Start timestamps and the order of a transaction's keys do not change a copy.
 */
import { equalValues } from '#harness/checkers/difference';
import { compareBytes } from '#kit/bytes';
import type { ChangedTransaction, ResolvedChanges } from '#kit/changes/change';
import type { RegionChanges } from '#kit/changes/region-feed-host';

import { type ExpectedChange, versionOf } from './compare-changes';

/**
 * Whether a region has returned a change that did not happen, or has broken its promise.
 * @param from the start of the feed. The given code drops the changes up to this timestamp
 */
export function hasWrongChanges(expected: readonly ExpectedChange[], found: RegionChanges, from: bigint): boolean {
  const byVersion = new Map(expected.map((change) => [versionOf(change), change]));
  const isTrue = (change: ExpectedChange): boolean => {
    const wanted = byVersion.get(versionOf(change));
    return wanted !== undefined && equalValues(wanted.value, change.value);
  };
  const returned = new Set(found.changes.map(versionOf));
  return (
    found.changes.some((change) => change.commitTimestamp > from && !isTrue(change)) ||
    expected.some((change) => change.commitTimestamp <= found.resolved && !returned.has(versionOf(change)))
  );
}

/** Whether a reader has received anything but a prefix of the expected transactions, or lacks a promised one. */
export function hasWrongTransactions(expected: readonly ChangedTransaction[], found: ResolvedChanges): boolean {
  const received = found.transactions.filter(({ changes }) => changes.length > 0);
  const promised = expected.filter(({ commitTimestamp }) => commitTimestamp <= found.resolved);
  const first = expected.slice(0, Math.max(received.length, promised.length));
  return !equalValues(first.map(effectOf), received.map(effectOf));
}

function effectOf({ commitTimestamp, changes }: ChangedTransaction): object {
  const writes = changes.map(({ key, value }) => ({ key, value }));
  return { commitTimestamp, writes: writes.sort((left, right) => compareBytes(left.key, right.key)) };
}
