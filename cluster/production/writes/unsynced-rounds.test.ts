import type { Peer } from '#cluster/store/peer';
import type { StorePolicies } from '#cluster/store/policies';
import { EMPTY_BYTES } from '#kit/bytes';
import type { Engine, PutOperation } from '#kit/engine';
import { MemEngine } from '#kit/engines/mem-engine';
import { makeEntry } from '#kit/raft/message';
import { putEntry, putRaftState } from '#kit/store/records';
import type { Entry } from '#kit/wire/raft';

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
