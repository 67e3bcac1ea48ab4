import { productionConfig } from '#cluster/profiles';
import type { Peer } from '#cluster/store/peer';
import type { StorePolicies } from '#cluster/store/policies';
import { ALL, type Passes, without } from '#cluster/store/testing/driven-cluster';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';
import { EMPTY_BYTES } from '#kit/bytes';
import type { Engine, PutOperation } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import { makeEntry } from '#kit/raft/message';
import { putEntry, putRaftState } from '#kit/store/records';
import { type Entry, MessageType } from '#kit/wire/raft';

import { withUnsyncedRounds } from './unsynced-rounds';

const ENTRY = makeEntry(1, 3, EMPTY_BYTES);

function putCommit(commit: number): PutOperation {
  return putRaftState(7, { hardState: { term: 1, vote: 0, commit }, lastIndex: 2, lastTerm: 1 }) as PutOperation;
}

/** A store with one peer, whose rounds call `process`. The peer needs a sync if `entries` is not empty. */
async function storeWith(process: (engine: Engine) => Promise<void>) {
  const disk = new MemEngine();
  await disk.open();
  await disk.write([putCommit(1)], { sync: true });
  const entries: Entry[] = [];
  const state = { term: 1, vote: 0, persisted: { term: 1, vote: 0 }, log: { stable: 2, snapshotIndex: 2, entries } };
  const peer = { inspect: () => state } as unknown as Peer;
  const policies = withUnsyncedRounds(disk, { rounds: { process } } as unknown as StorePolicies);
  return { disk, entries, policies, round: () => policies.rounds.process(disk, [peer]) };
}

test('rounds with and without a sync, and the peers, get the same engine object', async () => {
  const engines = new Set<Engine | undefined>();
  const store = await storeWith(async (engine) => void engines.add(engine));
  await store.round();
  await store.round();
  store.entries.push(ENTRY);
  await store.round();
  expect(engines.add(store.policies.peers.engine).size).toBe(1);
});

test('an entry is synced even if it arrives between the start of the round and the call of ready', async () => {
  const store = await storeWith(async (engine) => {
    await Promise.resolve();
    await engine.write([putEntry(7, ENTRY)], { sync: true });
  });
  const write = jest.spyOn(store.disk, 'write');
  const round = store.round();
  store.entries.push(ENTRY);
  await round;
  expect(write.mock.calls.map(([, options]) => options)).toEqual([{ sync: true }]);
});

test('a reader sees a Raft state whose write is delayed', async () => {
  const { cf, key, value } = putCommit(2);
  const seen: (Uint8Array | undefined)[] = [];
  const store = await storeWith(async (engine) => {
    await engine.write([putCommit(2)], { sync: true });
    const reader = engine.snapshot();
    seen.push(await reader.get(cf, key), (await reader.iterator(cf).next())?.value);
    reader.close();
  });
  await store.round();
  expect(seen.map((bytes) => [...bytes!])).toEqual([[...value], [...value]]);
});

/** Holds back the snapshots that are sent from now on. @returns a function that lets them arrive */
function holdSnapshots(cluster: SteppedStores): () => Promise<void> {
  let release: () => void;
  cluster.snapshotsArrive = new Promise((resolve) => (release = resolve));
  return () => {
    release();
    return cluster.settle();
  };
}

test('the right half of a split catches up after a crash, even if a snapshot skips the split', async () => {
  const region = sampleRegion();
  const regions = [{ ...region, peers: region.peers.slice(0, 2) }];
  const config = { ...productionConfig(), regions, logEntriesLimit: 20, logEntriesThreshold: 20 };
  const cluster = await SteppedStores.started(3, config);
  const wait = async (ticks: number, ...stores: number[]): Promise<void> => {
    for (let i = 0; i < ticks; i++) await cluster.tick(...stores);
  };
  await cluster.elect(1);
  await cluster.put(7, 'x', '1');

  // The region splits while store 3 joins it. The right half commits nothing, so its snapshot has the initial index.
  const deliverWhole = holdSnapshots(cluster);
  await cluster.add(7, region.peers[2]!);
  await wait(4);
  const deliverRight = holdSnapshots(cluster);
  const noRightAppends: Passes = ({ regionId, message }) =>
    regionId !== 8 || message?.msgType !== MessageType.MsgAppend;
  cluster.passes = (message) => noRightAppends(message) || message.toPeer!.storeId === 3;
  await cluster.split(7, 'm', 8);
  await wait(4);

  // Store 3 applies the split first, so it acknowledges that snapshot without a write.
  cluster.passes = noRightAppends;
  await deliverWhole();
  await wait(4);
  await deliverRight();
  expect(cluster.leader(8)!.inspect().progress.get(83)!.match).toBe(5);

  // After the crash, a snapshot of the left half arrives before the first tick.
  cluster.passes = without(3);
  await wait(25, 1, 2);
  const deliverLeft = holdSnapshots(cluster);
  for (let i = 0; i < 100; i++) await cluster.put(7, 'a', '2');
  await wait(4, 1, 2);
  await cluster.losePower(3);
  cluster.passes = ALL;
  await deliverLeft();
  expect(await cluster.data(3)).toContain('default/a=2');

  await cluster.put(8, 'y', '3');
  await wait(60);
  expect(await cluster.data(3)).toEqual(['default/a=2', 'default/x=1', 'default/y=3']);
});
