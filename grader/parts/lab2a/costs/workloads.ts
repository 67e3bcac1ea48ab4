import {
  MeteredGroup,
  WITH_COMMIT_MESSAGES,
  groupRetention,
  withLeader,
} from '#grader/parts/scenarios/meters/metered-group';
import { type Workload, defineWorkloads, times } from '#grader/costs/workload';
import { MessageType } from '#kit/wire/raft';

const unrelated = 'earlier entries';
const PIPELINING = 'docs/lab2ab.md#pipelining';
const BACKTRACKING = 'docs/lab2ab.md#backtracking';
const READY = 'docs/lab2ac.md#ready';

/** The protocol fixes the messages of an idle group. Sending one kind twice adds only a half. */
const IDLE = { messages: 1.4 };

/** A leader may limit the entries of an append, and may send entries with a probe that is then refused. */
const CATCHING_UP = { messages: 4, 'bytes sent': 3 };

const ONE_ENTRY = 'an entry that is committed and compacted';

async function replicateOne(group: MeteredGroup): Promise<void> {
  await group.replicate(1);
  await group.heartbeats(1);
}

const elections = defineWorkloads('lab2aa', {
  election: {
    function: 'campaign',
    work: 'an election among 7 nodes',
    docs: 'docs/lab2aa.md#votes',
    async run(context) {
      const group = await MeteredGroup.of(context, { members: 7, committed: 0, replicates: false });
      return group.count(() => group.campaign(1));
    },
  },
  heartbeats: {
    function: 'tickHeartbeat',
    work: '10 heartbeats of an idle group',
    docs: 'docs/lab2aa.md#heartbeats',
    factors: IDLE,
    run: withLeader({ members: 5, replicates: false }, (group) => group.count(() => group.run(20))),
  },
  kept: groupRetention({ function: 'campaign', round: 'two elections' }, { replicates: false }, async (group) => {
    await group.elect(2);
    await group.elect(1);
  }),
});

const replication = defineWorkloads('lab2ab', {
  'new-leader': {
    function: 'appendNoop',
    work: 'an election and the first entry of the term',
    unrelated,
    docs: 'docs/lab2ab.md#proposals',
    factors: WITH_COMMIT_MESSAGES,
    async run(context, committed) {
      const group = await MeteredGroup.of(context, { committed });
      return group.count(() => group.campaign(1));
    },
  },
  idle: {
    function: 'resumeAppends',
    work: '10 heartbeats to followers that have all entries',
    unrelated,
    docs: PIPELINING,
    factors: IDLE,
    run: withLeader({}, (group) => group.count(() => group.heartbeats(10))),
  },
  proposals: {
    function: 'propose',
    work: '10 entries, one after another, in a group of 5',
    unrelated,
    docs: PIPELINING,
    factors: WITH_COMMIT_MESSAGES,
    run: withLeader({ members: 5 }, (group) => group.count(() => group.replicate(10))),
  },
  burst: {
    function: 'broadcastAppend',
    work: '30 entries that are proposed at once',
    docs: PIPELINING,
    factors: WITH_COMMIT_MESSAGES,
    run: withLeader({}, (group) => group.countRoundTrips(() => group.proposeMany(30))),
  },
  'silent-follower': {
    function: 'broadcastAppend',
    work: '20 entries while a follower does not answer its probe',
    docs: PIPELINING,
    factors: WITH_COMMIT_MESSAGES,
    async run(context, committed) {
      const group = await MeteredGroup.of(context, { committed });
      group.isolate(3);
      await group.elect(1);
      return group.count(() => group.replicate(20).then(() => group.heartbeats(10)));
    },
  },
  'lost-append': {
    function: 'handleAppendResponse',
    work: 'a lost append that 20 others follow',
    unrelated,
    docs: BACKTRACKING,
    factors: WITH_COMMIT_MESSAGES,
    run: withLeader({}, async (group) => {
      await group.leaveBehind(1);
      return group.count(() => group.proposeMany(20));
    }),
  },
  'catching-up': {
    function: 'handleAppendResponse',
    work: 'a follower that has missed 60 entries',
    unrelated,
    docs: BACKTRACKING,
    factors: { messages: 3 },
    run: withLeader({}, async (group) => {
      await group.leaveBehind(60);
      return group.count(() => group.heartbeats(2));
    }),
  },
  'short-log': {
    function: 'handleAppendResponse',
    work: 'a new leader whose followers lack 60 entries',
    unrelated,
    docs: BACKTRACKING,
    factors: CATCHING_UP,
    async run(context, committed) {
      const group = await MeteredGroup.of(context, { committed, tail: (id) => times(id === 1 ? 60 : 0, () => 1) });
      return group.countRoundTrips(() => group.campaign(1));
    },
  },
  conflicts: {
    function: 'findConflictByTerm',
    work: 'a new leader whose followers have 60 conflicting entries',
    unrelated,
    docs: BACKTRACKING,
    factors: CATCHING_UP,
    async run(context, committed) {
      const group = await MeteredGroup.of(context, { committed, tail: (id) => times(60, () => (id === 1 ? 3 : 2)) });
      return group.countRoundTrips(() => group.campaign(1));
    },
  },
  kept: groupRetention({ function: 'propose', round: ONE_ENTRY }, {}, replicateOne),
});

const readies = defineWorkloads('lab2ac', {
  idle: {
    function: 'ready',
    work: '10 heartbeats of an idle group',
    unrelated,
    docs: READY,
    run: withLeader({ usesReadies: true }, (group) => group.countReadies(() => group.heartbeats(10))),
  },
  proposals: {
    function: 'ready',
    work: '10 entries, one after another',
    unrelated,
    docs: READY,
    run: withLeader({ usesReadies: true }, (group) => group.countReadies(() => group.replicate(10))),
  },
  'large-ready': {
    function: 'ready',
    work: '30 entries that are proposed between two readies',
    docs: READY,
    run: withLeader({ usesReadies: true }, (group) => {
      // Without responses, the costs do not depend on how the entries are divided among appends.
      group.isDropped = ({ msgType }) => msgType === MessageType.MsgAppend;
      return group.countReadies(() => group.together(1, () => group.proposeMany(30)));
    }),
  },
  kept: groupRetention({ function: 'ready', round: ONE_ENTRY }, { usesReadies: true }, replicateOne),
});

export const workloads: readonly Workload[] = [...elections, ...replication, ...readies];
