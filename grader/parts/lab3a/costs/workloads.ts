import {
  type MeteredGroup,
  WITH_CHANGES,
  WITH_COMMIT_MESSAGES,
  groupRetention,
  withLeader,
} from '#grader/parts/scenarios/meters/metered-group';
import { type Workload, type WorkloadDefinition, defineWorkloads } from '#grader/costs/workload';
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { MessageType } from '#kit/wire/raft';

const unrelated = 'earlier entries';
const TRANSFER = 'docs/lab3a.md#transferring-the-leadership';

/** Heartbeats are rare here, so that a message per tick stands out. */
function waitingTransfer(target: string, prepare: (group: MeteredGroup) => unknown): WorkloadDefinition {
  return {
    function: 'tickTransfer',
    work: `30 ticks of a transfer to ${target}`,
    docs: TRANSFER,
    run: withLeader({ ...WITH_CHANGES, electionTicks: 40, heartbeatTicks: 10 }, async (group) => {
      await prepare(group);
      group.act(1, (node) => node.transferLeader(3));
      return group.count(() => group.run(30, [1]));
    }),
  };
}

export const workloads: readonly Workload[] = defineWorkloads('lab3a', {
  remove: {
    function: 'applyConfChange',
    work: 'the removal of a member',
    unrelated,
    docs: 'docs/lab3a.md#applying-a-change',
    run: withLeader({ ...WITH_CHANGES, members: 4 }, (group) => group.count(() => group.change(removeNode(4)))),
  },
  add: {
    function: 'applyConfChange',
    work: 'a new member that needs a snapshot',
    unrelated,
    docs: 'docs/lab3a.md#new-members',
    run: withLeader({ ...WITH_CHANGES, newPeers: 1 }, (group) => {
      group.compactLeader();
      return group.count(() => group.change(addNode(4)));
    }),
  },
  transfer: {
    function: 'transferLeader',
    work: 'a transfer to a member that has all entries',
    unrelated,
    docs: TRANSFER,
    factors: WITH_COMMIT_MESSAGES,
    run: withLeader(WITH_CHANGES, (group) => group.count(() => group.act(1, (node) => node.transferLeader(3)))),
  },
  'transfer-behind': {
    function: 'transferLeader',
    work: 'a transfer to a member that has missed 10 entries',
    unrelated,
    docs: TRANSFER,
    factors: WITH_COMMIT_MESSAGES,
    run: withLeader(WITH_CHANGES, async (group) => {
      await group.leaveBehind(10);
      return group.count(() => group.act(1, (node) => node.transferLeader(3)));
    }),
  },
  'silent-target': waitingTransfer('a member that lacks entries and does not answer', async (group) => {
    await group.leaveBehind(10);
    group.isolate(3);
  }),
  'lost-timeout-now': waitingTransfer('a member that never gets MsgTimeoutNow', (group) => {
    group.isDropped = ({ msgType }) => msgType === MessageType.MsgTimeoutNow;
  }),
  'kept-changes': groupRetention(
    { function: 'applyConfChange', round: 'a member that is added and removed' },
    WITH_CHANGES,
    async (group, number) => {
      await group.change(addNode(4 + number));
      await group.change(removeNode(4 + number));
    },
  ),
  'kept-transfers': groupRetention(
    { function: 'transferLeader', round: 'two transfers' },
    WITH_CHANGES,
    async (group) => {
      await group.count(() => group.act(1, (node) => node.transferLeader(2)));
      await group.count(() => group.act(2, (node) => node.transferLeader(1)));
    },
  ),
});
