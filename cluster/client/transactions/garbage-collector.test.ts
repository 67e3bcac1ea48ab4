/**
 * Goal: garbage collection loses no committed write, even if crashed clients have left locks, or if it is interrupted.
 */
import { bytesOf } from '#kit/bytes';
import { Unavailable } from '#kit/unavailable';
import type { CommitRequest } from '#kit/wire/kvrpc';

import { GarbageCollector } from './garbage-collector';
import { MemoryCluster } from './testing/memory-cluster';

const LIFETIME_MS = 400;

async function started() {
  const cluster = await MemoryCluster.started(['e', 'm']);
  const options = cluster.options({ lifetimeMs: LIFETIME_MS, lockTtlMs: 50 });
  let safePoint = 0n;
  const scheduler = { updateGcSafePoint: async (next: bigint) => (safePoint = next > safePoint ? next : safePoint) };
  return { cluster, client: cluster.client(options), collector: new GarbageCollector(options, scheduler) };
}

type Started = Awaited<ReturnType<typeof started>>;

async function put({ cluster, client }: Started, keys: string, value: string): Promise<void> {
  const transaction = await client.begin();
  for (const key of keys) transaction.put(bytesOf(key), bytesOf(value));
  await transaction.commit();
  await cluster.clock.sleep(20);
}

async function read({ client }: Started): Promise<string> {
  const found = await (await client.begin()).scan({ limit: 99 });
  return found.map(({ key, value }) => `${new TextDecoder().decode(key)}=${new TextDecoder().decode(value)}`).join(' ');
}

/**
 * Writes three versions of each key. Then a client crashes after it has committed its primary key a, and leaves its
 * other keys locked.
 */
async function leaveGarbage(all: Started): Promise<void> {
  const { cluster } = all;
  for (const value of ['1', '2']) await put(all, 'abfnz', value);
  cluster.fault = ({ method, request }) =>
    method === 'kvCommit' && new TextDecoder().decode((request as CommitRequest).keys[0]) !== 'a'
      ? 'request lost'
      : undefined;
  await put(all, 'afn', '3');
  cluster.fault = () => undefined;
  // Overwrite the primary key, so that its commit record becomes garbage while f and n are still locked.
  await put(all, 'a', '4');
}

const CONTENT = 'a=4 b=2 f=3 n=3 z=2';

test('transactions of crashed clients are ended before the record of their primary key is deleted', async () => {
  const all = await started();
  const run = async (): Promise<string> => {
    await leaveGarbage(all);
    await all.collector.collect();
    return read(all);
  };
  expect(await all.cluster.clock.run(run())).toBe(CONTENT);
  expect(await all.cluster.store.records('lock')).toEqual([]);
  expect(await all.cluster.store.records('write')).toHaveLength(5);
});

test('a collection waits for all transactions before the safe point, even if the scheduler clock jumps', async () => {
  const all = await started();
  const run = async (): Promise<void> => {
    await put(all, 'a', '1');
    const reader = await all.client.begin();
    await put(all, 'a', '2');
    // Simulate a jump of the scheduler's clock: all later timestamps are one hour ahead.
    const { cluster } = all;
    const timestamp = cluster.timestamp.bind(cluster);
    jest.spyOn(cluster, 'timestamp').mockImplementation(async () => (await timestamp()) + (3_600_000n << 18n));
    const collected = all.collector.collect();
    await cluster.clock.sleep(LIFETIME_MS / 2);
    expect(await reader.get(bytesOf('a'))).toEqual(bytesOf('1'));
    await collected;
    await expect(reader.get(bytesOf('a'))).rejects.toThrow(Unavailable);
  };
  await all.cluster.clock.run(run());
});

test('if a collection is interrupted at any request, no write is lost, and the next one deletes the rest', async () => {
  for (let lastCall = 1; ; lastCall += 3) {
    const all = await started();
    const run = async (): Promise<boolean> => {
      await leaveGarbage(all);
      let calls = 0;
      all.cluster.fault = () =>
        ++calls >= lastCall ? (lastCall % 2 === 0 ? 'answer lost' : 'request lost') : undefined;
      const isComplete = await all.collector.collect().then(
        () => true,
        (error: unknown) => {
          expect(error).toBeInstanceOf(Unavailable);
          return false;
        },
      );
      all.cluster.fault = () => undefined;
      expect(await read(all)).toBe(CONTENT);
      await all.collector.collect();
      expect(await read(all)).toBe(CONTENT);
      expect(await all.cluster.store.records('write')).toHaveLength(5);
      return isComplete;
    };
    if (await all.cluster.clock.run(run())) {
      expect(lastCall).toBeGreaterThan(6);
      return;
    }
  }
});

test('a second collection writes nothing, and a region that is split in between is collected too', async () => {
  const all = await started();
  const run = async (): Promise<void> => {
    await leaveGarbage(all);
    all.cluster.fault = ({ method }) => {
      if (method === 'kvGC' && all.cluster.store.regions.length === 3) all.cluster.store.split('g');
      return undefined;
    };
    await all.collector.collect();
    expect(await all.cluster.store.records('write')).toHaveLength(5);
    all.cluster.store.recordCommands();
    await all.collector.collect();
  };
  await all.cluster.clock.run(run());
  const writes = all.cluster.store.commands.flatMap(({ requests }) =>
    requests.filter(({ snap }) => snap === undefined),
  );
  expect(writes).toEqual([]);
});
