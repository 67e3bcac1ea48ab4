import type { Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { printBoth } from '#harness/checkers/difference';
import type { Index } from '#kit/sql/table';
import type { Row } from '#kit/sql/value';
import type * as IndexEntries from '#labs/lab6a/index-entries';

import { printKey, printRow } from '../tests/print-values';
import { forbidsSecondRow } from '../tests/table-model';
import { expectedEntry, isSameEntry } from './known-entries';

const HAS_LAYOUT: Clause = {
  broken: 'returned a wrong entry',
  hint:
    'Which pieces does the key of this entry have? May another row have the same values? ' +
    'What does the value lead to?',
};

const KNOWS_UNIQUE: Clause = {
  broken: 'returned a wrong answer',
  hint: 'Could a second row have the same values in all columns of this index? What is NULL equal to?',
};

export const INDEX_ENTRIES: Contracts<typeof IndexEntries> = {
  entryOf(call, table, index, stored) {
    call.given(() => `${describeGiven(index, stored.row)} The handle is ${printKey(stored.handle)}.`);
    call.onReturn((yours) => {
      const expected = expectedEntry(call, table, index, stored);
      call.check(!expected.isKnown || isSameEntry(yours, expected), HAS_LAYOUT, () => ({
        key: printBoth(expected.key, yours?.key, printKey),
        value: printBoth(expected.value, yours?.value, printKey),
      }));
    });
  },
  isUniqueEntry(call, index, row) {
    call.given(() => describeGiven(index, row));
    call.onReturn((yours) => call.expect(KNOWS_UNIQUE, { result: [forbidsSecondRow(index, row), yours] }));
  },
};

function describeGiven({ name, isUnique, columns }: Index, row: Row): string {
  const values = printRow(columns.map((id) => row[id]));
  return `It got the ${isUnique ? 'unique ' : ''}index ${name}, in whose columns the row has ${values}.`;
}
