import { type Workload, type WorkloadDefinition, defineWorkloads } from '#grader/costs/workload';
import { add, changeOf, learn, remove } from '#grader/parts/lab5c/tests/joint-changes';
import {
  WITH_CHANGES,
  WITH_COMMIT_MESSAGES,
  groupRetention,
  withLeader,
} from '#grader/parts/scenarios/meters/metered-group';
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import type { ConfChange, ConfChangeV2 } from '#kit/wire/raft';

const JOINT = { ...WITH_CHANGES, jointConsensus: true };
const WRITES = 10;

/** Nodes 4 and 5 replace nodes 2 and 3. */
function replacing(options: object, changes: readonly (ConfChange | ConfChangeV2)[]): WorkloadDefinition['run'] {
  return withLeader({ ...options, newPeers: 2 }, async (group) => {
    group.compactLeader();
    const before = group.status(1).lastIndex;
    const counts = await group.count(async () => {
      for (const change of changes) await group.change(change);
    });
    return { ...counts, 'entries proposed': group.status(1).lastIndex - before };
  });
}

/** Node 4 is added, but does not answer yet. Then node 3 fails. */
function joining(options: object, change: ConfChange | ConfChangeV2): WorkloadDefinition['run'] {
  return withLeader(options, async (group) => {
    await group.change(change);
    group.isolate(3);
    await group.replicate(WRITES);
    const { lastIndex, commit } = group.status(1);
    return { 'entries not committed': lastIndex - commit };
  });
}

export const workloads: readonly Workload[] = defineWorkloads('lab5c', {
  replace: {
    function: 'applyConfChangeV2',
    work: 'the replacement of 2 of 3 voters',
    docs: 'docs/lab5c.md#replacing-a-member',
    factors: WITH_COMMIT_MESSAGES,
    gain: {
      unit: 'entries proposed',
      what: 'entries to replace 2 of 3 voters',
      baseline: {
        name: 'with single changes',
        run: replacing(WITH_CHANGES, [addNode(4), removeNode(2), addNode(5), removeNode(3)]),
      },
    },
    run: replacing(JOINT, [changeOf([add(4), remove(2), add(5), remove(3)])]),
  },
  learner: {
    function: 'applyConfChangeV2',
    work: `${WRITES} writes while a learner is silent and a voter is down`,
    docs: 'docs/lab5c.md#learners',
    gain: {
      unit: 'entries not committed',
      what: 'writes blocked if a node fails as one joins',
      baseline: { name: 'without learners', run: joining(WITH_CHANGES, addNode(4)) },
    },
    run: joining(JOINT, changeOf([learn(4)])),
  },
  kept: groupRetention(
    { function: 'applyConfChangeV2', round: 'a joint change that replaces a voter' },
    { ...JOINT, members: 4 },
    (group, number) => group.change(changeOf([remove(4 + number), add(5 + number)])),
  ),
});
