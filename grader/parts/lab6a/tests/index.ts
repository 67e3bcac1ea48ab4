import type { GradedTest } from '#grader/catalogue/graded-test';

import { deletes, inserts, updates } from './changes';
import { concurrentDuplicates, crashes } from './concurrent-tables';
import { columnsInKeys, indexEntries } from './entries';
import { datesInKeys, numbersInKeys, textsInKeys } from './order-of-keys';
import { failedReads, randomChanges } from './random-changes';
import { storedRows } from './stored-rows';

export const tests: readonly GradedTest[] = [
  numbersInKeys,
  textsInKeys,
  datesInKeys,
  columnsInKeys,
  storedRows,
  indexEntries,
  inserts,
  deletes,
  updates,
  failedReads,
  randomChanges,
  concurrentDuplicates,
  crashes,
];
