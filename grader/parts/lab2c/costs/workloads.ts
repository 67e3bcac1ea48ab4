import {
  type MeteredGroup,
  WITH_COMMIT_MESSAGES,
  groupRetention,
  withLeader,
} from '#grader/parts/scenarios/meters/metered-group';
import { MeteredStore, giveLog, otherData } from '#grader/parts/scenarios/meters/metered-store';
import { VALUE, type Workload, type WorkloadDefinition, defineWorkloads, numberedKeys } from '#grader/costs/workload';
import { putOperation } from '#grader/parts/scenarios/store/commands';
import { FakePeer } from '#grader/parts/scenarios/store/fake-peer';
import { bytesOf, concatBytes } from '#kit/bytes';
import { encodeSnapshotEntries, encodeSnapshotRegion } from '#kit/store/snapshot-data';
import { MessageType, type Snapshot } from '#kit/wire/raft';
import { retention } from '#grader/costs/retention/retention';

const KEYS = numberedKeys('k', 20);

function sending(
  prepare: (group: MeteredGroup) => Promise<void>,
  work: (group: MeteredGroup) => Promise<void>,
): WorkloadDefinition['run'] {
  return withLeader({ usesReadies: true, sendsSnapshots: true }, async (group) => {
    await prepare(group);
    return group.count(() => work(group));
  });
}

async function compactWithoutFollower(group: MeteredGroup): Promise<void> {
  await group.leaveBehind(10);
  group.compactLeader();
}

/** The peer's Raft node restores a snapshot of term 2 with these keys, and hands it out. */
function receiveSnapshot(peer: FakePeer, index: number, keys: readonly string[]): Snapshot {
  const entries = keys.map((key) => ({ cf: 'default', key: bytesOf(key), value: bytesOf(VALUE.toUpperCase()) }));
  const data = concatBytes(encodeSnapshotRegion(peer.region), encodeSnapshotEntries(entries));
  peer.raft.restore(peer.on(2), 2, { index, term: 2 }, data);
  return peer.raft.ready().snapshot!;
}

const SENDING = 'docs/lab2c.md#sending';

export const workloads: readonly Workload[] = defineWorkloads('lab2c', {
  compact: {
    function: 'applyCompactLog',
    work: 'discarding 5 entries, and the same command again',
    unrelated: 'other entries',
    docs: 'docs/lab2c.md#compaction',
    async run(context, size) {
      const peer = new FakePeer(1);
      const store = await MeteredStore.start(context, giveLog(peer, size, 5 + size));
      const { applyCompactLog } = store.code.load('#labs/lab2c/compact-log');
      const request = { compactIndex: size + 5, compactTerm: 1 };
      return store.countBatch((batch) => [1, 2].map(() => applyCompactLog(peer.view, request, batch)));
    },
  },
  install: {
    function: 'installSnapshot',
    work: 'a snapshot of 20 keys',
    unrelated: 'discarded entries, missed entries and the keys and logs of other regions',
    docs: 'docs/lab2c.md#installing',
    // A reader per column family does no harm.
    factors: { 'readers opened': 8 },
    async run(context, size) {
      const region = { ...new FakePeer(1).region, startKey: bytesOf('k'), endKey: bytesOf('l') };
      const peer = new FakePeer(1, region);
      const old = KEYS.map((key) => putOperation(key, VALUE));
      const store = await MeteredStore.start(context, [...giveLog(peer, size, 5), ...old, ...otherData(size)]);
      const snapshot = receiveSnapshot(peer, 2 * size + 10, KEYS);
      const { installSnapshot } = store.code.load('#labs/lab2c/install-snapshot');
      return store.countBatch((batch) => installSnapshot(store.engine, peer.view, snapshot, batch));
    },
  },
  'no-snapshot': {
    function: 'sendSnapshots',
    work: 'a follower that needs only entries which the leader still has',
    docs: SENDING,
    factors: WITH_COMMIT_MESSAGES,
    run: sending(
      async (group) => {
        await group.leaveBehind(60);
        group.compactLeader(60);
      },
      (group) => group.heartbeats(3),
    ),
  },
  'one-snapshot': {
    function: 'sendSnapshots',
    work: 'a follower that needs discarded entries',
    docs: SENDING,
    factors: WITH_COMMIT_MESSAGES,
    run: sending(compactWithoutFollower, (group) => group.heartbeats(3).then(() => group.replicate(3))),
  },
  'slow-snapshot': {
    function: 'sendSnapshots',
    work: '10 entries while a snapshot is in flight',
    docs: SENDING,
    factors: WITH_COMMIT_MESSAGES,
    run: sending(compactWithoutFollower, async (group) => {
      group.isDropped = ({ msgType }) => msgType === MessageType.MsgSnapshot;
      await group.replicate(10);
    }),
  },
  'silent-follower': {
    function: 'sendSnapshots',
    work: '10 heartbeats to a follower that needs a snapshot and does not answer',
    docs: SENDING,
    factors: WITH_COMMIT_MESSAGES,
    run: sending(compactWithoutFollower, async (group) => {
      group.isolate(3);
      await group.replicate(1);
      await group.heartbeats(10);
    }),
  },
  'kept-by-leader': groupRetention(
    { function: 'sendSnapshots', round: 'a snapshot that is sent and restored' },
    { usesReadies: true, sendsSnapshots: true },
    async (group) => {
      await group.leaveBehind(1);
      group.compactLeader();
      await group.heartbeats(2);
    },
  ),
  'kept-by-store': retention(
    { function: 'installSnapshot', round: 'an installed snapshot and a compaction' },
    async (context) => {
      const { code, engine } = await MeteredStore.start(context, []);
      const peer = new FakePeer(1);
      return {
        code: [code],
        state: () => [peer.view, peer.view.raft, engine],
        async round(number) {
          const index = 2 * number + 1;
          // The fake node would otherwise copy its whole log for each snapshot.
          peer.raft.startAfter(index - 1);
          const snapshot = receiveSnapshot(peer, index, KEYS.slice(0, 1));
          await code.load('#labs/lab2c/install-snapshot').installSnapshot(engine, peer.view, snapshot, []);
          peer.raftState = { ...peer.raftState, lastIndex: index + 1 };
          peer.applyState = { ...peer.applyState, appliedIndex: index + 1 };
          code
            .load('#labs/lab2c/compact-log')
            .applyCompactLog(peer.view, { compactIndex: index + 1, compactTerm: 2 }, []);
        },
      };
    },
  ),
});
