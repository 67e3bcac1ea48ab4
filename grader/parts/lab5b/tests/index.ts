import type { GradedTest } from '#grader/catalogue/graded-test';
import { withRaftPadding } from '#grader/parts/scenarios/raft/long-queue';

import { clockDrift } from './clock-drift';
import { followers } from './followers';
import { leases } from './leases';
import { newLeader } from './new-leader';
import { promises } from './promises';
import { replacedLeader } from './replaced-leader';
import { rounds } from './rounds';
import { sharing } from './sharing';
import { simulatedReads } from './simulated-reads';
import { linearizableReads, readsWithoutWrites } from './stores';
import { transferring } from './transferring';

export const tests: readonly GradedTest[] = withRaftPadding([
  rounds,
  sharing,
  newLeader,
  replacedLeader,
  followers,
  leases,
  promises,
  clockDrift,
  transferring,
  readsWithoutWrites,
  simulatedReads,
  linearizableReads,
]);
