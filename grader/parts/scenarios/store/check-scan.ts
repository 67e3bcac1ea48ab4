import { printBoth } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import type { Property } from '#harness/verdict/property';
import { equalBytes, printBytes } from '#kit/bytes';
import type { KeyValue } from '#kit/engine';
import { printEnds } from '#kit/print-ends';
import { quantity } from '#kit/quantity';

import { compareItems } from './compare-items';

/** The longest scan result that a message shows in full. For longer ones it shows only the first difference. */
const SHOWN_MAX = 6;

/**
 * Checks the entries that a scan returned, or would return. Every difference is unsafe, so all writes of `expected`
 * must have been acknowledged or applied.
 *
 * @param what names the scan: `scan from "a", limit 3`
 */
export function checkScan(
  actual: readonly KeyValue[],
  expected: readonly KeyValue[],
  property: Property,
  what: string,
): void {
  const first = firstDifference(actual, expected);
  check(
    first === undefined,
    property,
    () => {
      const isShort = actual.length <= SHOWN_MAX && expected.length <= SHOWN_MAX;
      if (isShort) return `${what}: expected ${printBoth(expected, actual, printEntries).join(', found ')}.`;
      const [wanted, found] = printBoth(expected[first!], actual[first!], (entry) =>
        entry ? printEntry(entry) : 'no entry',
      );
      return (
        `${what}: expected ${quantity(expected.length, 'entry', 'entries')}, found ${actual.length}. ` +
        `They differ from entry ${first! + 1} on: expected ${wanted}, found ${found}.`
      );
    },
    () => ({
      key: printEnds((expected[first!] ?? actual[first!]!).key),
      rejects: 'answer',
      comparison: compareItems(expected, actual, printEntry),
      unsafe: true,
    }),
  );
}

/** @returns the first position at which two results differ; `undefined` if they are equal */
export function firstDifference(actual: readonly KeyValue[], expected: readonly KeyValue[]): number | undefined {
  return Array.from({ length: Math.max(actual.length, expected.length) }, (_, i) => i).find(
    (i) => !isSame(actual[i], expected[i]),
  );
}

function isSame(left: KeyValue | undefined, right: KeyValue | undefined): boolean {
  return (
    left !== undefined && right !== undefined && equalBytes(left.key, right.key) && equalBytes(left.value, right.value)
  );
}

function printEntries(entries: readonly KeyValue[]): string {
  return entries.length === 0 ? 'no entry' : entries.map(printEntry).join(', ');
}

function printEntry({ key, value }: KeyValue): string {
  return `${printEnds(key)}=${printBytes(value)}`;
}
