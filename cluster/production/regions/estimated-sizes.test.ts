import { RAW_KEYS_END } from '#cluster/keys/key-ranges';
import { headerOf } from '#cluster/store/testing/driven-cluster';
import { sampleRegion } from '#cluster/store/testing/sample-region';
import { SteppedStores } from '#harness/scenario/testing/stepped-stores';
import { bytesOf, concatBytes } from '#kit/bytes';
import { writeCommand } from '#kit/store/command';

import { EstimatedSizes } from './estimated-sizes';

const TEN_BYTES = '123456789';

/** Puts keys with 10 bytes each, including the key. */
async function fill(cluster: SteppedStores, keys: string): Promise<void> {
  for (const key of keys) await cluster.put(Number(cluster.store(1).regionOf(bytesOf(key))), key, TEN_BYTES);
}

test('a region is measured only when it can have exceeded the maximum', async () => {
  const cluster = await SteppedStores.withLeader(3, { regionMaxBytes: 80, splitCheckTicks: 5, profile: 'production' });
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

test('the reported size of a region shrinks after overwrites and after deletes', async () => {
  const config = { profile: 'production', splitCheckTicks: 2, reportTicks: 2 } as const;
  const cluster = await SteppedStores.withLeader(3, config);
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

test('a load by transactions needs no measurement, and its locks are not in the reported size', async () => {
  const cluster = await SteppedStores.withLeader(3, { profile: 'production', splitCheckTicks: 2, reportTicks: 2 });
  for (let i = 0; i < 20; i++) await cluster.tick();
  const key = concatBytes(RAW_KEYS_END, bytesOf('k'));
  const value = new Uint8Array(100_000 - key.length);
  const batch = ['lock', 'default'].map((cf) => ({ type: 'put', cf, key, value }) as const);
  await cluster.execute(7, (region) => writeCommand(headerOf(region), batch));
  for (let i = 0; i < 20; i++) await cluster.tick();
  expect(cluster.leader(7)).toMatchObject({ approximateSize: 0, bytesWritten: 100_000 });
});

test('a real store measures one region at a time, and none that it has stopped leading meanwhile', async () => {
  const ends: (() => void)[] = [];
  const iterator = () => ({ next: () => Promise.resolve(undefined), close: () => undefined });
  const slow = () => ({ ...iterator(), next: () => new Promise<undefined>((end) => ends.push(() => end(undefined))) });
  const snapshot = jest.fn(() => ({ iterator: (cf: string) => (cf === 'lock' ? slow() : iterator()), close() {} }));
  const sizes = new EstimatedSizes({ snapshot } as never, 100, { isDue: () => true });
  const roles = ['leader', 'leader', 'leader'];
  const settle = () => new Promise((resolve) => setImmediate(resolve));
  for (const i of roles.keys())
    void sizes.measure({ applyState: {}, region: sampleRegion(), inspect: () => ({ role: roles[i] }) } as never);
  await settle();
  expect(snapshot).toHaveBeenCalledTimes(1);
  roles[1] = 'follower';
  for (const end of ends) {
    end();
    await settle();
  }
  expect(snapshot).toHaveBeenCalledTimes(2);
});
