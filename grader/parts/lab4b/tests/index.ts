import { checkDetailsOnlyIn } from '#grader/catalogue/define-test';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { allPadded } from '#grader/parts/scenarios/padded-tests';

import { commitAllOrNothing, commitRefused, commitRepeated, commitWrites } from './commits';
import { concurrentCommits } from './concurrent-commits';
import { concurrentPrewrites } from './concurrent-prewrites';
import { concurrentRequests } from './concurrent-requests';
import { prewriteAllOrNothing, prewriteConflicts, prewriteLocked, prewriteLocks, prewriteRepeated } from './prewrites';
import { randomRequests } from './random-requests';
import { getLocked, getVersions } from './reads';
import { transfers } from './transfers';

const STRICT = {
  'fields of errors': [prewriteConflicts, randomRequests],
  garbage: [prewriteLocks, randomRequests],
  // The first two tests have no request in common.
  'needless writes': [prewriteRepeated, commitRepeated, randomRequests],
  'open handles': [],
};

const TESTS = checkDetailsOnlyIn(STRICT, [
  getVersions,
  getLocked,
  prewriteLocks,
  prewriteConflicts,
  prewriteLocked,
  prewriteAllOrNothing,
  commitWrites,
  commitRefused,
  commitAllOrNothing,
  prewriteRepeated,
  commitRepeated,
  randomRequests,
  // Several clients at the same time.
  concurrentPrewrites,
  concurrentCommits,
  concurrentRequests,
  transfers,
]);

// The races of `concurrentRequests` have their own padding.
export const tests: readonly GradedTest[] = allPadded(TESTS, [concurrentRequests, transfers]);
