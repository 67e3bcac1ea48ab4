/** Compares the records of two disks, byte for byte. */
import { printBoth } from '#harness/checkers/difference';
import { isSame } from '#harness/checkers/store/compare-data';
import type { Overlooked } from '#harness/verdict/detail';
import type { KeyValue } from '#kit/engine';
import type { MemTree } from '#kit/engines/mem-tree';
import { describeMvccRecord } from '#kit/mvcc/describe-mvcc';
import { decodeUserKey, decodeVersionKey } from '#kit/mvcc/keys';
import { decodeLock } from '#kit/mvcc/lock';
import { describeRecord } from '#kit/store/describe-record';

import { StoredKey } from './stored-key';

interface StoredRecord extends KeyValue {
  readonly cf: string;
}

/** The records of `tree` that `other` does not have, or has with another value: locks, then writes, then values. */
export function recordsNotIn(tree: MemTree, other: MemTree): StoredRecord[] {
  return ['lock', 'write', 'default'].flatMap((cf) => {
    const cursor = tree.cursor(cf);
    const records: StoredRecord[] = [];
    for (let entry = cursor.next(); entry !== undefined; entry = cursor.next())
      if (!isSame(entry.value, other.shared(cf, entry.key))) records.push({ cf, ...entry });
    return records;
  });
}

/**
 * The records in which two disks differ. A test may overlook garbage: a value to which no lock and no record points, on
 * either disk.
 */
export function differingRecords(
  expected: MemTree,
  found: MemTree,
  overlooked: Overlooked,
): Record<'missing' | 'unexpected', StoredRecord[]> {
  const counts = ({ cf, key }: StoredRecord): boolean =>
    !(overlooked.includes('garbage') && cf === 'default' && isGarbage(key, [expected, found]));
  const missing = recordsNotIn(expected, found);
  // This is the usual case, and it saves half of the work on a large disk.
  if (missing.length === 0 && expected.size === found.size) return { missing, unexpected: [] };
  return { missing: missing.filter(counts), unexpected: recordsNotIn(found, expected).filter(counts) };
}

/** Whether none of the disks has a lock or a record that points to this key of the column family `default`. */
export function isGarbage(storedKey: Uint8Array, disks: readonly MemTree[]): boolean {
  try {
    const [key, { timestamp }] = [decodeUserKey(storedKey), decodeVersionKey(storedKey)];
    return !disks.some((disk) => new StoredKey(disk, key).hasPutOf(timestamp));
  } catch {
    // A malformed key or record is a mistake of its own.
    return false;
  }
}

/** Lists the differences between the expected and the found records, one per line. Empty if there are none. */
export function compareDisks(expected: MemTree, found: MemTree, overlooked: Overlooked = []): readonly string[] {
  const { missing, unexpected } = differingRecords(expected, found, overlooked);
  const [wanted, actual] = [missing.map(printRecord), unexpected.map(printRecord)];
  // Long keys and values are shortened, so a missing record can look like an unexpected one.
  for (const [i, record] of missing.entries()) {
    const twin = actual.indexOf(wanted[i]!);
    if (twin >= 0) [wanted[i], actual[twin]] = printRecords(record, unexpected[twin]!);
  }
  return [
    ...wanted.map((record) => `expected, and missing: ${record}`),
    ...actual.map((record) => `found, and not expected: ${record}`),
  ];
}

function printRecord({ cf, key, value }: StoredRecord): string {
  return describeRecord(cf, key, value);
}

/** Prints two records so that the texts show where they differ. */
export function printRecords(expected: StoredRecord, found: StoredRecord): [expected: string, found: string] {
  const [left, right] = [decoded(expected), decoded(found)];
  return printBoth(left, right, (fields) => printRecord(fields === left ? expected : found));
}

/** The fields of a record, under the names that a student knows. */
function decoded({ cf, key, value }: StoredRecord): object {
  if (describeMvccRecord(cf, key, value) === undefined) return { key, value };
  return { key: decodeUserKey(key), ...(cf === 'lock' ? decodeLock(value) : { value }) };
}
