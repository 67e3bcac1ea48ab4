import type { GradedTest } from '#grader/catalogue/graded-test';

import { commits, conflicts, lostMessage, outages, pausedClient, readers, splits } from './commits';
import { blockedWriter, crashedClient, failingResolver, twoCrashes } from './recovery';
import { commitRate, everything } from './simulations';
import { splitAndFault } from './two-faults';

export const tests: readonly GradedTest[] = [
  commits,
  conflicts,
  crashedClient,
  blockedWriter,
  twoCrashes,
  readers,
  lostMessage,
  splits,
  outages,
  pausedClient,
  splitAndFault,
  failingResolver,
  commitRate,
  everything,
];
