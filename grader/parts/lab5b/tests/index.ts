import { checkDetailsOnlyIn } from '#grader/catalogue/define-test';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { withRaftPadding } from '#grader/parts/scenarios/raft/long-queue';

import { clockDrift } from './clock-drift';
import { followers } from './followers';
import { leaseLength } from './lease-length';
import { leases } from './leases';
import { newLeader } from './new-leader';
import { promises } from './promises';
import { replacedLeader } from './replaced-leader';
import { rounds } from './rounds';
import { sharing } from './sharing';
import { simulatedReads } from './simulated-reads';
import { linearizableReads, readsWithoutWrites } from './stores';
import { transferring } from './transferring';

const PADDED = withRaftPadding([
  rounds,
  sharing,
  newLeader,
  replacedLeader,
  followers,
  leaseLength,
  leases,
  promises,
  clockDrift,
  transferring,
  readsWithoutWrites,
  simulatedReads,
  linearizableReads,
]);

export const tests: readonly GradedTest[] = checkDetailsOnlyIn({ 'safe durations': [leaseLength] }, PADDED);
