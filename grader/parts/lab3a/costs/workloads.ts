import { type MeteredGroup, WITH_COMMIT_MESSAGES, withLeader } from '#grader/parts/scenarios/meters/metered-group';
import { type Workload, type WorkloadDefinition, defineWorkloads } from '#grader/costs/workload';
import { addNode, removeNode } from '#grader/parts/scenarios/raft/changes';
import { ConfChange, MessageType } from '#kit/wire/raft';

const FEATURES = { usesReadies: true, sendsSnapshots: true, changesMembers: true };

async function change(group: MeteredGroup, wanted: ConfChange): Promise<void> {
  group.act(1, (node) => node.proposeConfChange(wanted, ConfChange.encode(wanted).finish()));
  await group.settle();
  await group.heartbeats(2);
}

const unrelated = 'earlier entries';
const TRANSFER = 'docs/lab3a.md#transferring-the-leadership';

/** Heartbeats are rare here, so that a message per tick stands out. */
function waitingTransfer(target: string, prepare: (group: MeteredGroup) => unknown): WorkloadDefinition {
  return {
    function: 'tickTransfer',
    work: `30 ticks of a transfer to ${target}`,
    docs: TRANSFER,
    run: withLeader({ ...FEATURES, electionTicks: 40, heartbeatTicks: 10 }, async (group) => {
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
    run: withLeader({ ...FEATURES, members: 4 }, (group) => group.count(() => change(group, removeNode(4)))),
  },
  add: {
    function: 'applyConfChange',
    work: 'a new member that needs a snapshot',
    unrelated,
    docs: 'docs/lab3a.md#new-members',
    run: withLeader({ ...FEATURES, newPeers: 1 }, (group) => {
      group.compactLeader();
      return group.count(() => change(group, addNode(4)));
    }),
  },
  transfer: {
    function: 'transferLeader',
    work: 'a transfer to a member that has all entries',
    unrelated,
    docs: TRANSFER,
    factors: WITH_COMMIT_MESSAGES,
    run: withLeader(FEATURES, (group) => group.count(() => group.act(1, (node) => node.transferLeader(3)))),
  },
  'transfer-behind': {
    function: 'transferLeader',
    work: 'a transfer to a member that has missed 10 entries',
    unrelated,
    docs: TRANSFER,
    factors: WITH_COMMIT_MESSAGES,
    run: withLeader(FEATURES, async (group) => {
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
});
