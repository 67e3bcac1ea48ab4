/**
 * Goal: regions that become too large are split in halves, and no others. Method: real stores with a scheduler that
 * allocates ids.
 */
import { bytesOf } from '#kit/bytes';
import { lockKey, versionKey } from '#kit/mvcc/keys';
import { writeCommand } from '#kit/store/command';

import { headerOf } from '#cluster/store/testing/driven-cluster';
import { regionSize } from './region-size';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { WatchedEngine } from '#cluster/store/testing/watched-engine';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';
import { SplitChecker } from './split-checker';

const TEN_BYTES = '123456789';

/** Puts keys with 10 bytes each, including the key. */
async function fill(cluster: SteppedStores, keys: string): Promise<void> {
  for (const key of keys) await cluster.put(Number(cluster.store(1).regionOf(bytesOf(key))), key, TEN_BYTES);
}

async function started(): Promise<SteppedStores> {
  const cluster = await SteppedStores.started(3, { regionMaxBytes: 80, splitCheckTicks: 5 });
  await cluster.elect(1);
  return cluster;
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

test('if it costs too much, a region is measured only when it can have exceeded the maximum', async () => {
  const cluster = await SteppedStores.started(3, { regionMaxBytes: 80, splitCheckTicks: 5, profile: 'production' });
  await cluster.elect(1);
  for (let i = 0; i < 20; i++) await cluster.tick();
  for (let i = 0; i < 4; i++) await fill(cluster, 'ab');
  for (let i = 0; i < 20; i++) await cluster.tick();
  expect(cluster.leader(7)).toMatchObject({ approximateSize: 0, bytesWritten: 80 });
  await fill(cluster, 'a');
  for (let i = 0; i < 20; i++) await cluster.tick();
  expect(cluster.leader(7)).toMatchObject({ approximateSize: 20, bytesWritten: 0 });
  await fill(cluster, 'cdefghi');
  await cluster.until(() => cluster.leader(7)!.region.endKey.length > 0);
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

test('the reported size of a region shrinks after overwrites and after deletes', async () => {
  const config = { profile: 'production', splitCheckTicks: 2, reportTicks: 2 } as const;
  const cluster = await SteppedStores.started(3, config);
  await cluster.elect(1);
  const reports = (bytes: number): Promise<void> => {
    cluster.heartbeats.length = 0;
    return cluster.until(() => cluster.heartbeats.at(-1)?.approximateSize === bytes, 20);
  };
  await reports(0);
  await fill(cluster, 'b');
  for (let i = 0; i < 2; i++) await cluster.put(7, 'a', 'x'.repeat(39_999));
  await reports(40_010);
  await cluster.execute(7, (region) =>
    writeCommand(headerOf(region), [{ type: 'delete', cf: 'default', key: bytesOf('a') }]),
  );
  await reports(10);
  expect(cluster.leader(7)!.approximateSize).toBe(10);
});

test('a real store measures one region at a time, and none that it has stopped leading meanwhile', async () => {
  const ends: (() => void)[] = [];
  const iterator = () => ({ next: () => Promise.resolve(undefined), close: () => undefined });
  const slow = () => ({ ...iterator(), next: () => new Promise<undefined>((end) => ends.push(() => end(undefined))) });
  const snapshot = jest.fn(() => ({ iterator: (cf: string) => (cf === 'lock' ? slow() : iterator()), close() {} }));
  const checker = new SplitChecker({ regionMaxBytes: 100, profile: 'production' }, { engine: { snapshot } } as never);
  const roles = ['leader', 'leader', 'leader'];
  const settle = () => new Promise((resolve) => setImmediate(resolve));
  for (const regionId of roles.keys()) {
    const sizes = { bytesWritten: Infinity, approximateSize: 0, applyState: {} };
    checker.check({ ...sizes, regionId, region: sampleRegion(), inspect: () => ({ role: roles[regionId] }) } as never);
  }
  await settle();
  expect(snapshot).toHaveBeenCalledTimes(1);
  roles[1] = 'follower';
  for (const end of ends) {
    end();
    await settle();
  }
  expect(snapshot).toHaveBeenCalledTimes(2);
});
