/** The subjects of the checks of a request: its response, and the records that it leaves on the disk. */
import { compareLists, compareValues } from '#harness/checkers/compare';
import { isSame } from '#harness/checkers/store/compare-data';
import type { CheckSubject, ComparedValues } from '#harness/verdict/subject';
import { DATA_COLUMN_FAMILIES } from '#kit/column-family';
import type { MemTree } from '#kit/engines/mem-tree';
import { describeKey, describeRecord } from '#kit/store/describe-record';

/** @param expected a described response, whose parts are separated by semicolons */
export function aboutResponses(expected: string, found: string): CheckSubject {
  const [wanted, actual] = [expected.split('; '), found.split('; ')];
  const isList = wanted.length > 1 || actual.length > 1;
  return {
    rejects: 'answer',
    comparison: isList ? compareLists(wanted, actual) : compareValues(expected, found, 'response'),
  };
}

export function aboutRecords(expected: MemTree, found: MemTree): CheckSubject {
  const compare = (stored: StoredKey): ComparedValues[] =>
    compareValues(printValueIn(expected, stored), printValueIn(found, stored), describeKey(stored.cf, stored.key));
  return { rejects: 'answer', comparison: differingKeys(expected, found).flatMap(compare) };
}

interface StoredKey {
  readonly cf: string;
  readonly key: Uint8Array;
}

function differingKeys(one: MemTree, other: MemTree): StoredKey[] {
  const onlyInOther = keysIn(other).filter(({ cf, key }) => one.shared(cf, key) === undefined);
  return [...keysIn(one).filter(({ cf, key }) => !isSame(one.shared(cf, key), other.shared(cf, key))), ...onlyInOther];
}

function keysIn(tree: MemTree): StoredKey[] {
  return DATA_COLUMN_FAMILIES.flatMap((cf) => {
    const cursor = tree.cursor(cf);
    const keys: StoredKey[] = [];
    for (let entry = cursor.next(); entry !== undefined; entry = cursor.next()) keys.push({ cf, key: entry.key });
    return keys;
  });
}

/** Describes a record without its key. */
function printValueIn(tree: MemTree, { cf, key }: StoredKey): string {
  const value = tree.shared(cf, key);
  return value === undefined ? 'nothing' : describeRecord(cf, key, value).replace(`${describeKey(cf, key)}: `, '');
}
