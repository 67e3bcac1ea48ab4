import { indentedSome } from '#grader/parts/scenarios/transactions/shorten';
import { equalValues } from '#harness/checkers/difference';
import { compareValues } from '#harness/checkers/compare';
import { check } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { bytesOf, keyId } from '#kit/bytes';
import type { Change } from '#kit/changes/change';
import { printTimestamp } from '#kit/timestamp';
import { describeChange } from '#grader/parts/scenarios/changes/committed-changes';

/** A change whose start timestamp may be unknown. Then it equals a change with any start timestamp. */
export type ExpectedChange = Omit<Change, 'startTimestamp'> & Partial<Change>;

/** @param value `undefined`: the key is deleted */
export function changeAt(key: string, value: string | undefined, commitTimestamp: bigint): ExpectedChange {
  return { key: bytesOf(key), value: value === undefined ? undefined : bytesOf(value), commitTimestamp };
}

/** Formats a change with its commit timestamp: `"a"="1" at 8`. */
export function describeChangeAt(change: ExpectedChange): string {
  return `${describeChange(change)} at ${printTimestamp(change.commitTimestamp)}`;
}

export function isSameChange(expected: ExpectedChange, found: Change): boolean {
  const { key, value, commitTimestamp, startTimestamp = found.startTimestamp } = expected;
  const isSameTime = commitTimestamp === found.commitTimestamp && startTimestamp === found.startTimestamp;
  return isSameTime && equalValues(key, found.key) && equalValues(value, found.value);
}

/**
 * Compares two sets of changes, ignoring their order.
 * @param expected each key and commit timestamp at most once
 * @param why a sentence for the failure message that explains the expected result
 */
export function checkChanges<Expected extends ExpectedChange>(
  expected: readonly Expected[],
  found: readonly Change[],
  property: Property,
  why: string,
  print: (change: Expected | Change) => string = describeChangeAt,
): void {
  const byVersion = new Map(expected.map((change) => [versionOf(change), change]));
  const missing = new Set(expected);
  const unexpected: Change[] = [];
  for (const change of found) {
    const wanted = byVersion.get(versionOf(change));
    if (wanted !== undefined && isSameChange(wanted, change)) missing.delete(wanted);
    else unexpected.push(change);
  }
  const printFirst = ([change]: Iterable<Expected | Change>): string => (change ? print(change) : 'no such change');
  check(
    missing.size + unexpected.length === 0,
    property,
    () => describeDifferences(why, [...missing].map(print), unexpected.map(print)),
    // A missing change and an unexpected one need not belong together.
    () =>
      missing.size + unexpected.length === 1
        ? { comparison: compareValues(printFirst(missing), printFirst(unexpected)) }
        : {},
  );
}

/** The same for all changes of one key at one commit timestamp, and for no others. */
export function versionOf({ key, commitTimestamp }: ExpectedChange): string {
  return `${commitTimestamp} ${keyId(key)}`;
}

function describeDifferences(why: string, missing: readonly string[], unexpected: readonly string[]): string {
  const lines = [
    ...missing.map((change) => `expected, and missing: ${change}`),
    ...unexpected.map((change) => `found, and not expected: ${change}`),
  ];
  return `${why}\n${indentedSome(lines)}`;
}

const ITEMS_MAX = 3;

/** The first items of a list, and the number of the others. Empty if there are no items. */
export function listBriefly(items: readonly string[], separator = ', '): string {
  const more = items.length > ITEMS_MAX + 1 ? [`and ${items.length - ITEMS_MAX} more`] : items.slice(ITEMS_MAX);
  return [...items.slice(0, ITEMS_MAX), ...more].join(separator);
}
