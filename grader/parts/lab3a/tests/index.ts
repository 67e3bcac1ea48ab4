import type { GradedTest } from '#grader/catalogue/graded-test';
import { withRaftPadding } from '#grader/parts/scenarios/raft/long-queue';

import { adding } from './adding';
import { campaignAfterApplying } from './campaign-after-applying';
import { commitByRemoval } from './commit-by-removal';
import { guardElections } from './guard-elections';
import { newMember } from './new-member';
import { oneAtATime } from './one-at-a-time';
import { proposing } from './proposing';
import { removedLeader } from './removed-leader';
import { removedMembers } from './removed-members';
import { removing } from './removing';
import { simulatedMembership } from './simulation';
import { timeoutNow } from './timeout-now';
import { transferPauses } from './transfer-pauses';
import { transferTargets } from './transfer-targets';
import { transferring } from './transferring';

export const earlyChecks: readonly GradedTest[] = [guardElections];

export const tests: readonly GradedTest[] = withRaftPadding([
  // Membership changes.
  proposing,
  oneAtATime,
  adding,
  removing,
  commitByRemoval,
  removedLeader,
  removedMembers,
  newMember,
  // Leadership transfer. The target's handling of MsgTimeoutNow comes first, because every transfer needs it.
  timeoutNow,
  transferring,
  // This test comes before `transferTargets`, which relies on the transfer timeout that it checks.
  transferPauses,
  transferTargets,
  // This test follows the transfers, because it also starts elections with MsgTimeoutNow.
  campaignAfterApplying,
  // Membership changes and transfers together, under faults.
  simulatedMembership,
]);
