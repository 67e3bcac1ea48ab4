/**
 * Goal: a feed that is far behind holds a bounded amount, in the reader and in the store, and still delivers each
 * transaction once, whole and in order. Method: a cluster in memory, with limits of a few kilobytes.
 */
import { deepEqual } from 'node:assert/strict';

import { ChangeMerger } from '#labs/lab6c/change-merger';
import { RegionFeed } from '#labs/lab6c/region-feed';
import { MemoryCluster } from '#cluster/client/transactions/testing/memory-cluster';
import { put, write } from '#cluster/client/transactions/testing/sample-transactions';
import { textOf } from '#kit/bytes';
import type { RegionChanges } from '#kit/changes/region-feed-host';

import type { ChangeServiceOptions } from './change-calls';
import { ChangeReader } from './change-reader';
import { totalBytes } from './change-size';
import { RegionFeeds } from './region-feeds';

const KEYS = 'abcdefghijklmnopqrstuvwxyz';
const MERGED_BYTES = 4_000;
const FEED_BYTES = 40_000;

afterEach(() => jest.restoreAllMocks());

/** A cluster with a reader, and the transactions that were written and delivered, as texts. */
class History {
  readonly written: string[] = [];
  readonly delivered: string[] = [];
  private readonly reader: ChangeReader;

  private constructor(readonly cluster: MemoryCluster) {
    const { requests, runtime } = cluster.options();
    const never = { safePoint: async () => 0n, expiredLocks: { end: async () => undefined }, lockTtlMs: Infinity };
    const feed = { feedId: 1, range: {}, from: 0n, skipsCopies: false, mergedBytes: MERGED_BYTES };
    this.reader = new ChangeReader({ requests, runtime, ...never, ...feed });
  }

  /** @param bounds each character begins a region */
  static async started(bounds: string): Promise<History> {
    const storage: ChangeServiceOptions = { feedBytes: FEED_BYTES };
    return new History(await MemoryCluster.started([...bounds], true, storage));
  }

  async write(keys: string, bytes = 300): Promise<void> {
    const value = String(this.written.length).padEnd(bytes);
    await write({ cluster: this.cluster, client: this.cluster.client() }, keys, value);
    this.written.push([...new Set(keys)].sort().join('') + value.trim());
  }

  async poll(): Promise<void> {
    for (const { changes } of (await this.cluster.clock.run(this.reader.next())).transactions)
      this.delivered.push(changes.map(({ key }) => textOf(key)).join('') + textOf(changes[0]!.value!).trim());
  }

  async catchUp(): Promise<void> {
    for (let polls = 0; polls < 500 && this.delivered.length < this.written.length; polls++) await this.poll();
    await this.poll();
    deepEqual(this.delivered, this.written);
  }
}

/** Records the most bytes that the merger has held, and that one call of a region's feed has returned. */
function watchPeaks(): { merger: number; regionFeed: number } {
  const peaks = { merger: 0, regionFeed: 0 };
  const { add, take } = ChangeMerger.prototype;
  const { next } = RegionFeed.prototype;
  let held = 0;
  jest.spyOn(ChangeMerger.prototype, 'add').mockImplementation(function (this: ChangeMerger, range, found) {
    peaks.merger = Math.max(peaks.merger, (held += totalBytes(found.changes)));
    add.call(this, range, found);
  });
  jest.spyOn(ChangeMerger.prototype, 'take').mockImplementation(function (this: ChangeMerger) {
    const taken = take.call(this);
    held -= totalBytes(taken.transactions.flatMap(({ changes }) => changes));
    return taken;
  });
  jest.spyOn(RegionFeed.prototype, 'next').mockImplementation(async function (this: RegionFeed) {
    const found: RegionChanges = await next.call(this);
    peaks.regionFeed = Math.max(peaks.regionFeed, totalBytes(found.changes));
    return found;
  });
  return peaks;
}

test.each(['', 'im', KEYS.slice(1)])('a feed catches up in bounded steps, with regions at "%s"', async (bounds) => {
  const history = await History.started(bounds);
  for (let i = 0; i < 150; i++) await history.write(KEYS[(7 * i) % 26]! + KEYS[Math.floor(i / 6)]!);
  const peaks = watchPeaks();
  await history.catchUp();
  expect(peaks.merger).toBeLessThanOrEqual(3 * MERGED_BYTES);
  expect(peaks.regionFeed).toBeLessThanOrEqual(FEED_BYTES / 4);
});

test('a transaction that exceeds all limits is delivered whole', async () => {
  const history = await History.started('m');
  for (const keys of ['a', KEYS, 'z', KEYS, 'b']) await history.write(keys, 5_000);
  await history.catchUp();
});

test('while a lock stalls a feed, neither the reader nor the store collects the later changes', async () => {
  const history = await History.started('m');
  const { cluster } = history;
  await history.poll();
  const stuck = await cluster.clock.run(cluster.client({ lockTtlMs: 1e9 }).begin());
  put(stuck, 'a');
  const fields = { startVersion: stuck.startTimestamp, keys: [Uint8Array.of(97)] };
  cluster.fault = ({ method, request }) => {
    const isOfStuck = 'startVersion' in request && request.startVersion === fields.startVersion;
    return isOfStuck && method !== 'kvPrewrite' ? 'request lost' : undefined;
  };
  await cluster.clock.run(stuck.commit().catch(() => undefined));
  const peaks = watchPeaks();
  const sessions = jest.spyOn(RegionFeeds.prototype, 'session');
  for (let i = 0; i < 100; i++) {
    await history.write('bx');
    await history.poll();
  }
  expect(history.delivered).toEqual([]);
  expect(peaks.merger).toBeLessThanOrEqual(MERGED_BYTES);
  expect(Math.max(...sessions.mock.results.map(({ value }) => value.bytes))).toBeLessThan(FEED_BYTES + 1_000);
  cluster.fault = () => undefined;
  await cluster.clock.run(cluster.call(1, 'kvBatchRollback', fields, 1_000));
  await history.catchUp();
});

test.each([1, 2, 3, 4])('writes, splits and lost answers during the catch-up lose nothing: seed %i', async (seed) => {
  let state = seed;
  const draw = (count: number) => (state = (state * 48_271) % 2_147_483_647) % count;
  const history = await History.started('');
  const bounds = [...KEYS.slice(1)];
  history.cluster.fault = ({ method }) => (method === 'kvChanges' && draw(10) === 0 ? 'answer lost' : undefined);
  for (let step = 0; step < 120; step++) {
    const keys = Array.from({ length: 1 + draw(6) }, () => KEYS[draw(26)]).join('');
    await history.write(keys, [10, 300, 3_000][draw(3)]);
    if (draw(6) === 0 && bounds.length > 0) history.cluster.store.split(bounds.splice(draw(bounds.length), 1)[0]!);
    if (step > 40 && draw(3) === 0) await history.poll();
  }
  await history.catchUp();
});
