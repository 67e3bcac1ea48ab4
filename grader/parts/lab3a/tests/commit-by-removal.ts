import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { paper } from '#grader/parts/scenarios/references';
import { check } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { bytesOf } from '#kit/bytes';
import { ConfChange } from '#kit/wire/raft';
import { removeNode } from '#grader/parts/scenarios/raft/changes';

import { removesFromHugeLog } from './huge-logs';
import { MemberNode } from './member-node';
import { OFFSETS } from './settings';

const PROPERTY = 'commit through a removal';

/** The size of a group, and the member that is removed from it. */
type Removal = { readonly size: number; readonly removed: number };
const LAST_FOLLOWERS: readonly Removal[] = [4, 5].map((size) => ({ size, removed: size }));
const LEADER: Removal = { size: 4, removed: 1 };

export const commitByRemoval = gradedTest('lab3a', 'commit-through-removal', {
  title:
    'After a removal, the leader immediately commits the entries that are stored on a majority of the remaining ' +
    'members',
  points: 2,
  settings: [...OFFSETS, CLUSTER_INPUTS],
  references: paper('sections 5.3 and 6'),
  docsAnchor: 'applying-a-change',
  recordsName: true,
  cases: () => [
    testCase('Removing a member that lacks an entry can commit that entry', removesLagging, { each: [4, 6] }),
    testCase("A removed follower's copy of an entry does not count", removesHolder, { each: LAST_FOLLOWERS }),
    testCase("A removed leader's copy does not count", removesHolder, { each: [LEADER], onlyWith: CLUSTER_INPUTS }),
    testCase('The same rules hold for a huge number of entries', removesFromHugeLog, {
      each: [1, 2, 4],
      onlyWith: PADDING,
    }),
  ],
});

/**
 * Removing a lagging member lowers the quorum. This commits the next entry, although only half of the old members have
 * it.
 */
async function removesLagging(context: ScenarioContext, size: number): Promise<void> {
  const founders = idsUpTo(size);
  const removed = size;
  const node = await MemberNode.lead(context, founders);
  const change = removeNode(removed);
  const removal = node.node.proposeConfChange(change, ConfChange.encode(change).finish()).index;
  const { index } = node.node.propose(bytesOf('x'));
  const half = founders.slice(1, founders.length / 2);
  // If the proposal has already removed the member, as in the thesis, half of the founders are a majority.
  const commitsWithoutMajority = node.status.members.length === size;
  for (const id of half) node.acknowledge(id, index);
  node.settled();
  const all = `Half of ${founders.length} members have entry ${index}`;
  check(
    node.status.commit < removal,
    PROPERTY,
    () => `${all}. Expected that it is not committed, found commit index ${node.status.commit}.`,
    () => ({ unsafe: commitsWithoutMajority }),
  );
  for (const id of founders.slice(founders.length / 2, -1)) node.acknowledge(id, removal);
  node.settled();
  const { commit, applied } = node.status;
  check(
    commit === index && applied === index,
    PROPERTY,
    () =>
      `${all}. Entry ${removal} before it has removed node ${removed}. ` +
      `Expected commit and applied index ${index}, found ${commit} and ${applied}.`,
  );
}

/** The leader and the last member have an entry. Removing one of them must not commit it: one copy is no majority. */
async function removesHolder(context: ScenarioContext, { size, removed }: Removal): Promise<void> {
  const node = await MemberNode.lead(context, idsUpTo(size));
  const change = removeNode(removed);
  const removal = node.node.proposeConfChange(change, ConfChange.encode(change).finish()).index;
  const { index } = node.node.propose(bytesOf('x'));
  node.acknowledge(size, index);
  node.acknowledge(2, removal);
  node.settled();
  const { commit, members } = node.status;
  const commitsWithoutMajority = commit > removal;
  check(
    commit === removal,
    PROPERTY,
    () =>
      `Only node ${removed === 1 ? size : 1} of the members ${members.join(', ')} has entry ${index}; ` +
      `node ${removed}, which has it too, was removed. Expected commit index ${removal}, found ${commit}.`,
    () => ({ unsafe: commitsWithoutMajority }),
  );
}

function idsUpTo(size: number): number[] {
  return Array.from({ length: size }, (_, i) => i + 1);
}
