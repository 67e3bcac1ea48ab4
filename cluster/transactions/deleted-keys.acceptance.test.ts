/**
 * Goal: scans and change feeds cross a long run of deleted keys, in requests of bounded size. Method: a cluster
 * in memory, into whose engine the versions are written directly.
 */
import { FAST_READS } from '#cluster/profiles';
import { RegionFeeds } from '#cluster/changes/region-feeds';
import { MemoryCluster } from '#cluster/client/transactions/testing/memory-cluster';
import { decoder, formatEntries } from '#cluster/client/transactions/testing/sample-transactions';
import type { StoreMethods } from '#cluster/services/store-methods';
import { RegionAccess } from '#cluster/store/service/kv-service';
import { WriteSubscription } from '#cluster/store/applied-writes';
import { EMPTY_BYTES, bytesOf } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { versionKey } from '#kit/mvcc/keys';
import { WriteKind, encodeWrite } from '#kit/mvcc/write';
import { ChangesRequest, ScanRequest } from '#kit/wire/kvrpc';

import { ReadBarrier } from './read-barrier';

const keyAt = (i: number): Uint8Array => bytesOf(`k${String(i).padStart(5, '0')}`);

/** Keys 0 to `count - 1`. Those that are not live were deleted at timestamp 2. */
async function clusterWith(
  count: number,
  isLive: (i: number) => boolean,
  liveValue = bytesOf('v'),
): Promise<MemoryCluster> {
  const cluster = await MemoryCluster.started([], true, FAST_READS);
  const batch: WriteOperation[] = [];
  for (let i = 0; i < count; i++) {
    const value = encodeWrite({ kind: isLive(i) ? WriteKind.Put : WriteKind.Delete, startTimestamp: 1n });
    batch.push({ type: 'put', cf: 'write', key: versionKey(keyAt(i), 2n), value });
    if (isLive(i)) batch.push({ type: 'put', cf: 'default', key: versionKey(keyAt(i), 1n), value: liveValue });
  }
  await cluster.store.engine.write(batch, { sync: true });
  return cluster;
}

async function answerOf<Method extends 'kvScan' | 'kvChanges'>(
  cluster: MemoryCluster,
  method: Method,
  request: StoreMethods[Method]['request'],
): Promise<StoreMethods[Method]['response']> {
  const result = await cluster.clock.run(cluster.call(1, method, request, 1_000));
  if (result.kind !== 'answered') throw new Error(`the call ended as ${result.kind}`);
  return result.response;
}

test('a scan crosses deleted keys in several requests, and finds the keys on both sides of each stop', async () => {
  const live = [0, 4_093, 4_094, 4_095, 4_096, 8_499];
  const cluster = await clusterWith(8_500, (i) => live.includes(i));
  const scan = async (): Promise<string> => {
    const transaction = await cluster.client().begin();
    transaction.put(keyAt(5_000), bytesOf('own'));
    return formatEntries(await transaction.scan({ limit: 100 }));
  };
  expect(await cluster.clock.run(scan())).toBe('k00000=v k04093=v k04094=v k04095=v k04096=v k05000=own k08499=v');
  const starts = cluster.calls.map(({ request }) => decoder.decode((request as ScanRequest).startKey));
  expect(starts).toEqual(['', 'k04094\0', 'k08189\0']);
});

test('a client that does not ask for a resumable scan never gets a short page', async () => {
  const cluster = await clusterWith(4_500, (i) => i === 4_499);
  const request = ScanRequest.create({ limit: 1, version: 9n });
  const whole = await answerOf(cluster, 'kvScan', request);
  expect([formatEntries(whole.pairs), whole.resumeKey]).toEqual(['k04499=v', undefined]);
  const part = await answerOf(cluster, 'kvScan', { ...request, isResumable: true });
  expect([part.pairs, decoder.decode(part.resumeKey)]).toEqual([[], 'k04094\0']);
});

test('a change feed delivers many deletes in several pages', async () => {
  const cluster = await clusterWith(17_000, () => false);
  const page = await answerOf(cluster, 'kvChanges', ChangesRequest.create({ feedId: 1, fromVersion: 1n }));
  expect([page.changes.length, page.hasMore]).toEqual([16_384, true]);
});

test('the first scan of a change feed is not begun again while its reader keeps asking', async () => {
  const { store } = await clusterWith(1, () => false);
  const follower = new WriteSubscription();
  jest.spyOn(store, 'peer').mockReturnValue({ region: store.regions[0]!, subscribeToWrites: () => follower });
  const feeds = new RegionFeeds({ store, barrier: new ReadBarrier(), timestamp: async () => 9n });
  const from = { timestamp: 1n, key: EMPTY_BYTES };
  const header = new RegionAccess(store).headerOf(undefined, EMPTY_BYTES);
  const request = { header, range: {}, from, skipsCopies: false };
  const session = feeds.session('feed', request);
  await session.next(from);
  for (let retry = 0; retry < 30; retry++) {
    for (let tick = 0; tick < 100; tick++) follower.tick();
    expect(feeds.session('feed', request)).toBe(session);
  }
});

test('a scan of large values stops after about 4 MiB', async () => {
  const cluster = await clusterWith(20, () => true, new Uint8Array(1024 * 1024));
  const request = ScanRequest.create({ limit: 256, version: 5n, isResumable: true });
  const { pairs, resumeKey } = await answerOf(cluster, 'kvScan', request);
  expect([pairs.length, resumeKey]).toEqual([5, new Uint8Array([...keyAt(4), 0])]);
});
