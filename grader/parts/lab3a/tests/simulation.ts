import { gradedTest } from '#grader/catalogue/define-test';
import { RAFT_TACTICS, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import { RETURNING_MEMBERS } from '#grader/parts/scenarios/raft/returning-members';
import {
  MEMBERSHIP_COVERAGE,
  MEMBERSHIP_FAULTS,
  simulateMembership,
} from '#grader/parts/scenarios/raft/simulated-membership';
import { NETWORK } from '#grader/parts/scenarios/raft/simulation-run';
import {
  APPEND_SETTINGS,
  RUN_MS_MAX,
  SLOW_WRITES,
  TIMER_SETTINGS,
} from '#grader/parts/scenarios/raft/simulation-settings';
import { paper } from '#grader/parts/scenarios/references';
import { PendingChanges } from '#harness/checkers/raft/invariants/pending-changes';

export const simulatedMembership = gradedTest('lab3a', 'simulated-membership', {
  title:
    'Raft stays safe during membership changes, leader transfers, faults and crashes. Afterwards the members ' +
    'elect a leader',
  points: 3,
  ...withFurtherFaults(70, 30, RAFT_TACTICS),
  faults: MEMBERSHIP_FAULTS,
  settings: [...TIMER_SETTINGS, ...APPEND_SETTINGS, SLOW_WRITES, RETURNING_MEMBERS],
  coveragePoints: MEMBERSHIP_COVERAGE,
  references: paper('figure 3 and section 6'),
  docsAnchor: 'simulation',
  network: NETWORK,
  maxMilliseconds: RUN_MS_MAX,
  async run(context) {
    await simulateMembership(context, { invariants: [new PendingChanges()] });
  },
});
