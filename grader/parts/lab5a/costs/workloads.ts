import { type Workload, type WorkloadDefinition, defineWorkloads } from '#grader/costs/workload';
import { MeteredGroup, groupRetention, withLeader } from '#grader/parts/scenarios/meters/metered-group';
import { MessageType } from '#kit/wire/raft';

const PRE_VOTE = { checkQuorum: true, preVote: 'asks' } as const;
const RETURNS = 5;

/** A follower is cut off until its election timer has expired, and returns. Any node may lead afterwards. */
function returning(preVote: 'asks' | 'none'): WorkloadDefinition['run'] {
  return withLeader({ ...PRE_VOTE, preVote }, async (group) => {
    let elections = 0;
    for (let i = 0; i < RETURNS; i++) {
      const leader = group.ids.find((id) => group.status(id).role === 'leader') ?? 1;
      const { term } = group.status(leader);
      group.isolate(leader === 3 ? 2 : 3);
      await group.run(2 * group.electionTicks);
      group.heal();
      await group.run(4 * group.electionTicks);
      if (group.status(leader).term > term) elections++;
    }
    return { elections };
  });
}

export const workloads: readonly Workload[] = defineWorkloads('lab5a', {
  election: {
    function: 'startPreVote',
    work: 'a pre-vote among 7 nodes, and its vote requests',
    docs: 'docs/lab5a.md#asking',
    factors: { messages: 1.4 },
    async run(context) {
      const group = await MeteredGroup.of(context, { ...PRE_VOTE, members: 7, committed: 0 });
      // The rest of the election is the work of lab2a.
      group.isDropped = ({ msgType }) => msgType === MessageType.MsgRequestVote;
      return group.count(() => group.campaign(1));
    },
  },
  returning: {
    function: 'startPreVote',
    work: `a node that is cut off and returns, ${RETURNS} times`,
    docs: 'docs/lab5a.md#a-node-that-returns',
    gain: {
      unit: 'elections',
      what: `elections when a node returns ${RETURNS} times`,
      baseline: { name: 'without PreVote', run: returning('none') },
    },
    run: returning('asks'),
  },
  kept: groupRetention({ function: 'startPreVote', round: 'two pre-votes' }, PRE_VOTE, async (group) => {
    // No election succeeds, so the nodes have no leader, and answer each pre-vote.
    group.isDropped = ({ to, msgType }) => to === 1 || msgType === MessageType.MsgRequestVote;
    for (const id of [2, 3]) await group.count(() => group.campaign(id));
  }),
});
