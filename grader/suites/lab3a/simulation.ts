import { gradedTest } from '#grader/catalogue/define-test';
import { RAFT_TACTICS, withFurtherFaults } from '#grader/scenarios/store/faults';
import {
  MEMBERSHIP_COVERAGE,
  MEMBERSHIP_FAULTS,
  simulateMembership,
} from '#grader/scenarios/raft/simulated-membership';
import { NETWORK } from '#grader/scenarios/raft/simulation-run';
import { paper } from '#grader/suites/references';

export const simulatedMembership = gradedTest('lab3a', 'simulated-membership', {
  title:
    'Any sequence of changes and transfers, under faults and crashes, keeps all properties of Raft; ' +
    'then the members elect a leader',
  points: 3,
  ...withFurtherFaults(70, 30, RAFT_TACTICS),
  faults: MEMBERSHIP_FAULTS,
  coveragePoints: MEMBERSHIP_COVERAGE,
  references: paper('figure 3 and section 6'),
  docsAnchor: 'simulation',
  network: NETWORK,
  run: (context) => simulateMembership(context),
});
