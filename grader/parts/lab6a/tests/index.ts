import type { GradedTest } from '#grader/catalogue/graded-test';
import { listPadding } from '#grader/parts/scenarios/list-padding';

import { deletes, inserts, updates } from './changes';
import { concurrentDuplicates, crashes } from './concurrent-tables';
import { columnsInKeys, indexEntries } from './entries';
import { datesInKeys, numbersInKeys, textsInKeys } from './order-of-keys';
import { failedReads, randomChanges } from './random-changes';
import { storedRows } from './stored-rows';

export const tests: readonly GradedTest[] = [
  numbersInKeys,
  listPadding(textsInKeys),
  datesInKeys,
  listPadding(columnsInKeys),
  storedRows,
  listPadding(indexEntries),
  listPadding(inserts),
  listPadding(deletes),
  listPadding(updates),
  listPadding(failedReads),
  randomChanges,
  concurrentDuplicates,
  crashes,
];
