import { checkDetailsOnlyIn } from '#grader/catalogue/define-test';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { padded } from '#grader/parts/scenarios/padded-tests';

import { deletes, inserts, updates } from './changes';
import { concurrentDuplicates, crashes } from './concurrent-tables';
import { columnsInKeys, indexEntries } from './entries';
import { datesInKeys, numbersInKeys, textsInKeys } from './order-of-keys';
import { failedReads, randomChanges } from './random-changes';
import { storedRows } from './stored-rows';

const keyTests = [numbersInKeys, padded(textsInKeys), datesInKeys, padded(columnsInKeys)];
const paddedUpdates = padded(updates);

export const tests: readonly GradedTest[] = checkDetailsOnlyIn(
  {
    'layout of keys': keyTests,
    'shared results': [storedRows, concurrentDuplicates, crashes],
    'needless writes': [paddedUpdates],
  },
  [
    ...keyTests,
    storedRows,
    padded(indexEntries),
    padded(inserts),
    padded(deletes),
    paddedUpdates,
    padded(failedReads),
    randomChanges,
    concurrentDuplicates,
    crashes,
  ],
);
