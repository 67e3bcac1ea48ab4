import type { GradedTest } from '#grader/catalogue/graded-test';
import { padded } from '#grader/parts/scenarios/padded-tests';

import { deletes, inserts, updates } from './changes';
import { concurrentDuplicates, crashes } from './concurrent-tables';
import { columnsInKeys, indexEntries } from './entries';
import { datesInKeys, numbersInKeys, textsInKeys } from './order-of-keys';
import { failedReads, randomChanges } from './random-changes';
import { storedRows } from './stored-rows';

export const tests: readonly GradedTest[] = [
  numbersInKeys,
  padded(textsInKeys),
  datesInKeys,
  padded(columnsInKeys),
  storedRows,
  padded(indexEntries),
  padded(inserts),
  padded(deletes),
  padded(updates),
  padded(failedReads),
  randomChanges,
  concurrentDuplicates,
  crashes,
];
