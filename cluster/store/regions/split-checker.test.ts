/**
 * Goal: regions that become too large are split in halves, and no others. Method: real stores with a scheduler that
 * allocates ids.
 */
import { bytesOf } from '#kit/bytes';
import { lockKey, versionKey } from '#kit/mvcc/keys';

import { regionSize } from './region-size';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { WatchedEngine } from '#cluster/store/testing/watched-engine';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';

const TEN_BYTES = '123456789';

/** Puts keys with 10 bytes each, including the key. */
async function fill(cluster: SteppedStores, keys: string): Promise<void> {
  for (const key of keys) await cluster.put(Number(cluster.store(1).regionOf(bytesOf(key))), key, TEN_BYTES);
}

function started(): Promise<SteppedStores> {
  return SteppedStores.withLeader(3, { regionMaxBytes: 80, splitCheckTicks: 5 });
}

test("a region's size counts keys and values of all column families; the middle is in the largest one", async () => {
  const entries = [
    ['default', 'a', '1'],
    ...['c', 'd', 'e', 'f', 'x'].map((key) => ['write', key, '1234']),
    ['raft', 'd', 'not data'],
  ] as const;
  const engine = await WatchedEngine.opened(
    entries.map(([cf, key, value]) => ({ type: 'put', cf: cf!, key: bytesOf(key!), value: bytesOf(value!) })),
  );
  const reader = engine.snapshot();
  const region = sampleRegion({ endKey: bytesOf('x') });
  expect(await regionSize(reader, region)).toEqual({ bytes: 22, middle: bytesOf('e') });
  expect(await regionSize(reader, { ...region, endKey: bytesOf('b') })).toEqual({ bytes: 2, middle: undefined });
  expect(await regionSize(reader, { ...region, startKey: bytesOf('z'), endKey: bytesOf('') })).toEqual({
    bytes: 0,
    middle: undefined,
  });
  reader.close();
});

test('the middle of a region is never between two versions of a key', async () => {
  const entries = [9n, 8n, 7n, 6n].map((timestamp) => versionKey(bytesOf('b'), timestamp));
  const puts = [versionKey(bytesOf('a'), 9n), ...entries, versionKey(bytesOf('c'), 9n)].map((key) => ({
    type: 'put' as const,
    cf: 'write',
    key,
    value: bytesOf('1'),
  }));
  const reader = (await WatchedEngine.opened(puts)).snapshot();
  const middleFrom = async (startKey: Uint8Array) =>
    (await regionSize(reader, sampleRegion({ startKey, endKey: bytesOf('') }))).middle;
  expect(await middleFrom(bytesOf(''))).toEqual(lockKey(bytesOf('b')));
  expect(await middleFrom(lockKey(bytesOf('b')))).toEqual(lockKey(bytesOf('c')));
  expect(await middleFrom(lockKey(bytesOf('c')))).toBeUndefined();
  reader.close();
});

test('a region that becomes too large is split in the middle; so are its halves when they grow too large', async () => {
  const cluster = await started();
  await fill(cluster, 'abcdefgh');
  for (let i = 0; i < 20; i++) await cluster.tick();
  expect(cluster.leader(7)!.region.endKey).toEqual(bytesOf(''));
  expect(cluster.leader(7)!.approximateSize).toBe(80);
  await fill(cluster, 'i');
  await cluster.until(() => cluster.leader(7)!.region.endKey.length > 0);
  expect(cluster.leader(7)!.region.endKey).toEqual(bytesOf('f'));
  const right = cluster.store(1).regionOf(bytesOf('i'));
  expect(cluster.leader(right)!.region.peers.map(({ storeId }) => storeId)).toEqual([1, 2, 3]);
  await fill(cluster, 'jklmn');
  await cluster.until(() => cluster.leader(right)!.region.endKey.length > 0);
  expect(cluster.leader(7)!.region.endKey).toEqual(bytesOf('f'));
});

test('data that is overwritten or deleted does not make a region larger', async () => {
  const cluster = await started();
  for (let i = 0; i < 20; i++) await fill(cluster, 'ab');
  for (let i = 0; i < 20; i++) await cluster.tick();
  expect(cluster.leader(7)!.region.endKey).toEqual(bytesOf(''));
  expect(cluster.leader(7)!.approximateSize).toBe(20);
});

test('a region is split later if the scheduler is away first', async () => {
  const cluster = await started();
  cluster.isSchedulerAway = true;
  await fill(cluster, 'abcdefghi');
  for (let i = 0; i < 20; i++) await cluster.tick();
  expect(cluster.leader(7)!.region.endKey).toEqual(bytesOf(''));
  cluster.isSchedulerAway = false;
  await cluster.until(() => cluster.leader(7)!.region.endKey.length > 0, 20);
});
