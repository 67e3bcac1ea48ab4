import { checkDetailsOnlyIn } from '#grader/catalogue/define-test';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { allPadded } from '#grader/parts/scenarios/padded-tests';

import { bytesOnDisk, onlyTheBatch } from './batches';
import { locks } from './locks';
import { openIterators } from './open-iterators';
import { randomHistories } from './random-histories';
import { newestRecord, ownRecord } from './records-of-a-key';
import { deletesAreVersions, readByTimestamp, rollbacksAndLocks } from './versions';

const TESTS = checkDetailsOnlyIn({ 'open handles': [openIterators] }, [
  bytesOnDisk,
  locks,
  readByTimestamp,
  deletesAreVersions,
  rollbacksAndLocks,
  newestRecord,
  ownRecord,
  onlyTheBatch,
  openIterators,
  randomHistories,
]);

export const tests: readonly GradedTest[] = allPadded(TESTS);
