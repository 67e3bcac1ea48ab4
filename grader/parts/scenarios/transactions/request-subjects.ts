/** The subjects of the checks of a request: its response, and the records that it leaves on the disk. */
import { differingRecords } from '#grader/parts/scenarios/mvcc/compare-records';
import { compareLists, compareValues } from '#harness/checkers/compare';
import { printBoth } from '#harness/checkers/difference';
import { recordFacts } from '#harness/trace/record-facts';
import type { Overlooked } from '#harness/verdict/detail';
import type { CheckSubject, ComparedValues } from '#harness/verdict/subject';
import type { MemTree } from '#kit/engines/mem-tree';
import { describeKey, describeRecord } from '#kit/store/describe-record';

import type { EntryCheck } from './write-rules';

/** @param expected a described response, whose parts are separated by semicolons */
export function aboutResponses(expected: string, found: string): CheckSubject {
  const [wanted, actual] = [expected.split('; '), found.split('; ')];
  const isList = wanted.length > 1 || actual.length > 1;
  return {
    rejects: 'answer',
    comparison: isList ? compareLists(wanted, actual) : compareValues(expected, found, 'response'),
  };
}

/** @param wrong further entries, which break a rule */
export function aboutRecords(
  expected: MemTree,
  found: MemTree,
  overlooked: Overlooked,
  wrong: readonly EntryCheck[] = [],
): CheckSubject {
  const { missing, unexpected } = differingRecords(expected, found, overlooked);
  const onlyFound = unexpected.filter(({ cf, key }) => expected.shared(cf, key) === undefined);
  const broken = wrong.flatMap((each) => compareValues(...each.print(), describeKey(each.cf, each.key)));
  const changed = [...missing, ...onlyFound].flatMap(({ cf, key }): ComparedValues[] => {
    const texts = printBoth(expected.shared(cf, key), found.shared(cf, key), (value) => printValue(cf, key, value));
    return compareValues(...texts, describeKey(cf, key));
  });
  const comparison = [...broken, ...changed];
  const [first] = [...wrong, ...missing, ...onlyFound];
  return { rejects: 'answer', comparison, key: first && recordFacts(first.cf, first.key, undefined).keys?.[0] };
}

/** Describes a record without its key. */
function printValue(cf: string, key: Uint8Array, value: Uint8Array | undefined): string {
  return value === undefined ? 'nothing' : describeRecord(cf, key, value).replace(`${describeKey(cf, key)}: `, '');
}
