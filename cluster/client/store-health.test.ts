import { sampleRegion } from '#cluster/store/testing/sample-region';
import { bytesOf } from '#kit/bytes';

import { leaderFirstRegionsOf } from './region-cache';
import { KEY, type ScriptedAnswer, ScriptedCluster } from './testing/scripted-cluster';

const OK = { keys: [] };
const NO_LEADER = { regionError: { message: '', notLeader: { regionId: 7, leader: undefined } } };
const LEADER_1 = { regionError: { message: '', notLeader: { regionId: 7, leader: { id: 11, storeId: 1 } } } };

const HALVES = [sampleRegion({ endKey: bytesOf('m') }), sampleRegion({ id: 8, startKey: bytesOf('m') })];
const RIGHT_KEY = { ...KEY, key: bytesOf('z') };

function tracking(answers: readonly ScriptedAnswer[], options = {}): ScriptedCluster {
  const regionOf = (key: Uint8Array) => HALVES[key === RIGHT_KEY.key ? 1 : 0]!;
  return new ScriptedCluster(answers, { tracksStores: true, ...options }, regionOf);
}

const callsOf = ({ calls }: ScriptedCluster): string[] => calls.map(({ method, storeId }) => `${method} ${storeId}`);

test('a write is probed only if its store has not executed a request in the last second', async () => {
  const cluster = tracking([OK]);
  await cluster.client.put(KEY);
  await cluster.client.put(RIGHT_KEY);
  cluster.now += 1_001;
  await cluster.client.put(KEY);
  expect(callsOf(cluster)).toEqual(['rawScan 1', 'rawPut 1', 'rawPut 1', 'rawScan 1', 'rawPut 1']);
});

test('a silent store costs one short probe for all regions, and gets no write', async () => {
  const cluster = tracking(['unknown', OK], { tryTimeoutMs: 5_000 });
  for (const key of [KEY, RIGHT_KEY]) expect((await cluster.client.put(key)).kind).toBe('answered');
  expect(callsOf(cluster)).toEqual(['rawScan 1', 'rawScan 2', 'rawPut 2', 'rawPut 2']);
  expect(cluster.calls[0]!.timeoutMs).toBe(1_000);
});

test('the only attempt of a write gets the longest timeout', async () => {
  const cluster = tracking([OK], { tryTimeoutMsMax: 5_000 });
  await cluster.client.put(KEY);
  expect(cluster.calls.map(({ timeoutMs }) => timeoutMs)).toEqual([1_000, 5_000]);
});

test('a write whose probes are all lost is refused, because it was never sent', async () => {
  expect(await tracking(['unknown']).client.put(KEY)).toEqual({ kind: 'refused' });
});

test('a silent store is asked again when another store names it as the leader', async () => {
  const cluster = tracking(['unknown', NO_LEADER, NO_LEADER, LEADER_1, OK]);
  await cluster.client.get(KEY);
  expect(cluster.asked).toEqual([1, 2, 3, 2, 1]);
});

test('silent stores are asked again if the only other store never learns of a leader', async () => {
  const cluster = tracking(['refused', 'refused', NO_LEADER]);
  await cluster.client.get(KEY);
  expect(new Set(cluster.asked.slice(2))).toEqual(new Set([1, 2, 3]));
});

test('after a split, the new half is sought first on the store that has reported the split', async () => {
  const regionEpoch = { confVer: 9, version: 9 };
  const currentRegions = HALVES.map((half) => ({ ...half, regionEpoch }));
  const split = { regionError: { message: '', epochNotMatch: { currentRegions } } };
  const cluster = new ScriptedCluster([NO_LEADER, split, OK], { tracksStores: true });
  await cluster.client.get(RIGHT_KEY);
  expect(cluster.asked).toEqual([1, 2, 2]);
});

test('the leader that the scheduler knows is the first peer of a region', async () => {
  const region = sampleRegion();
  const regions = leaderFirstRegionsOf({ getRegion: async () => ({ region, leader: region.peers[2] }) });
  expect((await regions(KEY.key)).peers.map(({ storeId }) => storeId)).toEqual([3, 1, 2]);
});
