import { gradedTest } from '#grader/catalogue/define-test';
import { type ExploredGroup, NO_INPUTS, explore } from '#grader/parts/scenarios/raft/explored-group';
import { paper } from '#grader/parts/scenarios/references';
import type { ConfChangeSingle } from '#kit/wire/raft';

import { add, changeOf, learn, remove } from './joint-changes';
import { JOINT_CONFIG } from './joint-group';

/** A group of three nodes in which `voters` are the initial voters. Any leader can propose the change. */
function groupOf(
  voters: readonly number[],
  ...changes: readonly ConfChangeSingle[]
): Pick<ExploredGroup, 'replicates' | 'led' | 'config' | 'changes'> {
  return {
    replicates: true,
    led: true,
    config: () => ({ ...JOINT_CONFIG, members: voters }),
    changes: [changeOf(changes)],
  };
}

/**
 * The groups to explore. In the first, a node that still has the old configuration can be elected while the new
 * configuration is committed; twelve inputs are enough to reach that state. In the second, node 1 is removed, even if
 * it is the leader. The number of states that the reference reaches is recorded in
 * tests/grader/optional-labs.grader.test.ts.
 */
const GROUPS: readonly ExploredGroup[] = [
  {
    ...groupOf([1, 2, 3], learn(2), remove(3)),
    bounds: { ...NO_INPUTS, inputs: 12, campaigns: 2, changes: 1, proposals: 1 },
  },
  {
    ...groupOf([1, 2], add(3), remove(1)),
    bounds: { ...NO_INPUTS, inputs: 15, campaigns: 2, changes: 1, heartbeats: 1 },
  },
];

export const explored = gradedTest('lab5c', 'explored-changes', {
  method: 'exploration',
  title: 'Three nodes keep the properties of Raft, in a bounded search of short runs with one joint change',
  points: 8,
  seeds: 1,
  coveragePoints: ['a node was leader', 'an entry was committed'],
  references: paper('figure 3 and section 6'),
  docsAnchor: 'exploration',
  async run(context) {
    for (const group of GROUPS) await explore(context, group);
  },
});
