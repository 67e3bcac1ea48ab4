import { checkDetailsOnlyIn } from '#grader/catalogue/define-test';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { allPadded } from '#grader/parts/scenarios/padded-tests';

import { committedStays } from './committed-stays';
import { endedTransaction } from './ended-transaction';
import { expiredLock } from './expired-lock';
import { exploredTransactions } from './explored-transactions';
import { latePrewrite } from './late-prewrite';
import { missingLock } from './missing-lock';
import { openIterators } from './open-iterators';
import { concurrentRecovery, randomRequests } from './random-requests';
import { randomScans } from './random-scans';
import { resolveLocks } from './resolve-locks';
import { resolveMeanwhile } from './resolve-meanwhile';
import { rollback } from './rollback';
import { scanLocks } from './scan-locks';
import { scanRange } from './scan-range';
import { scanVersions } from './scan-versions';
import { concurrentTransactions, crashedClients, everything } from './whole-transactions';

const STRICT = {
  'fields of errors': [committedStays, randomRequests],
  garbage: [rollback, randomRequests],
  'needless writes': [rollback, randomRequests],
  'open handles': [openIterators],
};

const TESTS = checkDetailsOnlyIn(STRICT, [
  // Scans.
  scanRange,
  scanVersions,
  scanLocks,
  randomScans,
  // Rollback.
  rollback,
  committedStays,
  // Checking the status of a transaction.
  expiredLock,
  endedTransaction,
  missingLock,
  latePrewrite,
  // Resolving locks.
  resolveLocks,
  resolveMeanwhile,
  openIterators,
  // All requests together.
  randomRequests,
  concurrentRecovery,
  // Whole transactions, in all orders of their steps.
  exploredTransactions,
  // Whole transactions on replicated stores.
  concurrentTransactions,
  crashedClients,
  everything,
]);

// The races of `concurrentRecovery` have their own padding.
export const tests: readonly GradedTest[] = allPadded(TESTS, [
  concurrentRecovery,
  exploredTransactions,
  concurrentTransactions,
  crashedClients,
  everything,
]);
