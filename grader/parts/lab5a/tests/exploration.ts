import { gradedTest } from '#grader/catalogue/define-test';
import { type ExploredGroup, NO_INPUTS, explore } from '#grader/parts/scenarios/raft/explored-group';
import { paper } from '#grader/parts/scenarios/references';

import { PRE_VOTE_CONFIG } from './pre-vote-group';

const ALL_ASK = () => PRE_VOTE_CONFIG;
const NODE_3_ANSWERS = (node: number) => ({ ...PRE_VOTE_CONFIG, preVote: node === 3 ? 'answers' : 'asks' }) as const;

/**
 * The groups to explore. The number of states that the reference reaches in each is recorded in
 * tests/grader/optional-labs.grader.test.ts.
 */
const GROUPS: readonly ExploredGroup[] = [
  { replicates: true, led: false, config: ALL_ASK, bounds: { ...NO_INPUTS, inputs: 8, campaigns: 2, restarts: 1 } },
  {
    replicates: true,
    led: false,
    config: NODE_3_ANSWERS,
    bounds: { ...NO_INPUTS, inputs: 8, campaigns: 2, duplicates: 1 },
  },
  { replicates: true, led: true, config: ALL_ASK, bounds: { ...NO_INPUTS, inputs: 14, campaigns: 3, proposals: 1 } },
];

export const explored = gradedTest('lab5a', 'explored-pre-votes', {
  method: 'exploration',
  title: 'Three nodes with PreVote keep the properties of Raft, in a bounded search of short runs',
  points: 8,
  seeds: 1,
  coveragePoints: ['a node was leader', 'an entry was committed'],
  references: paper('figure 3'),
  docsAnchor: 'exploration',
  async run(context) {
    for (const group of GROUPS) await explore(context, group);
  },
});
