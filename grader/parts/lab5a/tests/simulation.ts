import { gradedTest } from '#grader/catalogue/define-test';
import { RAFT_TACTICS, withFurtherFaults } from '#grader/parts/scenarios/store/faults';
import {
  MEMBERSHIP_COVERAGE,
  MEMBERSHIP_FAULTS,
  simulateMembership,
} from '#grader/parts/scenarios/raft/simulated-membership';
import { NETWORK } from '#grader/parts/scenarios/raft/simulation-run';
import { paper } from '#grader/parts/scenarios/references';
import { purpose } from '#harness/simulation/choices/choices';

import { PRE_VOTE_CONFIG } from './pre-vote-group';

const ONLY_ANSWERS = purpose('pre-vote: campaigns without asking');

export const simulatedPreVote = gradedTest('lab5a', 'simulated-pre-vote', {
  title:
    'Groups with PreVote keep all properties of Raft under changes, transfers, faults and crashes; ' +
    'then the members elect a leader',
  points: 12,
  ...withFurtherFaults(80, 30, RAFT_TACTICS),
  faults: MEMBERSHIP_FAULTS,
  coveragePoints: MEMBERSHIP_COVERAGE,
  references: paper('figure 3 and section 6'),
  docsAnchor: 'simulation',
  network: NETWORK,
  async run(context) {
    const { choices } = context.simulation;
    // In half of the runs all nodes use pre-vote. In the others, each node uses it with probability 1/2.
    const isMixed = choices.choose(ONLY_ANSWERS, 0, 0, 2) === 1;
    const asks = (node: number): boolean => !isMixed || choices.choose(ONLY_ANSWERS, node, 1, 2) === 0;
    await simulateMembership(context, {
      configOf: (node) => ({ ...PRE_VOTE_CONFIG, preVote: asks(node) ? 'asks' : 'answers' }),
    });
  },
});
