/** Goal: transactions that start at once on one client all end, and their work grows only with their number. */
import { OVERLOADED } from '#cluster/client/client-windows';
import { RegionRequests } from '#cluster/client/region-requests';
import { FAST_COMMITS, REQUEST_OPTIONS } from '#cluster/profiles';
import type { StoreMethods } from '#cluster/services/store-methods';
import { bytesOf } from '#kit/bytes';

import type { ClientTransaction } from './client-transaction';
import { MemoryCluster } from './testing/memory-cluster';
import { get, put, started } from './testing/sample-transactions';
import type { TransactionClient } from './transaction-client';
import type { TransactionOptions } from './transaction-options';

/** A client with the options of a real one. Its attempts do not time out before the request does. */
function realClient(cluster: MemoryCluster, options: Partial<TransactionOptions> = FAST_COMMITS): TransactionClient {
  const regions = async (key: Uint8Array) => cluster.store.regionWith(key);
  const environment = { connection: cluster, regions, runtime: cluster.clock };
  const requests = new RegionRequests({ ...REQUEST_OPTIONS, ...environment, tryTimeoutMs: 10_000 });
  return cluster.client({ ...options, requests });
}

function times<Result>(length: number, start: (i: number) => Promise<Result>): Promise<Result[]> {
  return Promise.all(Array.from({ length }, (_, i) => start(i)));
}

function count({ calls }: MemoryCluster, method: keyof StoreMethods): number {
  return calls.filter((call) => call.method === method).length;
}

async function increment(transaction: ClientTransaction): Promise<void> {
  put(transaction, 'c', String(Number((await get(transaction, 'c')) ?? 0) + 1));
}

test('transactions that write a common key run at most twice each', async () => {
  const { cluster } = await started();
  const client = realClient(cluster);
  let runs = 0;
  const work = (i: number) => (transaction: ClientTransaction) => {
    runs++;
    transaction.put(bytesOf(`a${i}`), bytesOf('own'));
    return increment(transaction);
  };
  await cluster.clock.run(times(100, (i) => client.run(work(i))));
  expect(runs).toBeLessThanOrEqual(200);
  expect(await cluster.clock.run(client.run((transaction) => get(transaction, 'c')))).toBe('100');
});

/** Increments the counter in a transaction for each function, which gives the duration of each of its runs. */
async function incrementSlowly(durations: readonly ((run: number) => number)[]) {
  const { cluster } = await started();
  const client = realClient(cluster);
  const runs = durations.map(() => 0);
  const work = (i: number) => async (transaction: ClientTransaction) => {
    await increment(transaction);
    await cluster.clock.sleep(durations[i]!(++runs[i]!));
  };
  await cluster.clock.run(times(durations.length, (i) => client.run(work(i))));
  const counter = await cluster.clock.run(client.run((transaction) => get(transaction, 'c')));
  return { counter: Number(counter), runs };
}

test.each([
  [4, 1_500],
  [18, 1_500],
  [3, 9_000],
])('%d transactions on one key that each work for %d ms all commit, and run at most twice', async (length, workMs) => {
  const { counter, runs } = await incrementSlowly(Array.from({ length }, () => () => workMs));
  expect([counter, Math.max(...runs)]).toEqual([length, 2]);
});

test('a transaction that outlasts its turn does not give way to the next one', async () => {
  const slowInTurn = (run: number): number => (run === 1 ? 0 : 1_500);
  const { counter, runs } = await incrementSlowly([slowInTurn, slowInTurn, slowInTurn]);
  expect([counter, runs[1]]).toEqual([3, 2]);
});

test.each([
  [400, 'c'],
  [50, 'acx'],
])('a slow transaction commits although a quick one writes its key every %d ms (keys: %s)', async (pauseMs, keys) => {
  const { cluster } = await started();
  const { clock } = cluster;
  const client = realClient(cluster);
  let runs = 0;
  let isOver = false;
  const slow = client
    .run(async (transaction) => {
      runs++;
      const counter = Number((await get(transaction, 'c')) ?? 0);
      await clock.sleep(1_500);
      put(transaction, keys, String(counter + 1));
    })
    .finally(() => (isOver = true));
  const quick: Promise<void>[] = [];
  const startQuick = async (): Promise<void> => {
    if (isOver) return;
    quick.push(client.run(increment));
    await clock.sleep(pauseMs).then(startQuick);
  };
  await clock.run(Promise.all([slow, startQuick()]).then(() => Promise.all(quick)));
  const counter = await clock.run(client.run((transaction) => get(transaction, 'c')));
  expect([runs, Number(counter)]).toEqual([2, quick.length + 1]);
});

test('a transaction looks up its 300 unknown regions in a few round trips', async () => {
  const keys = Array.from({ length: 300 }, (_, i) => `k${String(i).padStart(3, '0')}`);
  const cluster = await MemoryCluster.started(keys.slice(1));
  const { clock, store } = cluster;
  const lookUpTimes: number[] = [];
  const regions = async (key: Uint8Array) => {
    lookUpTimes.push(clock.now());
    await clock.sleep(50);
    return store.regionWith(key);
  };
  const requests = new RegionRequests({ ...REQUEST_OPTIONS, connection: cluster, regions, runtime: clock });
  const work = async (transaction: ClientTransaction): Promise<void> => {
    for (const key of keys) transaction.put(bytesOf(key), bytesOf('new'));
  };
  await clock.run(cluster.client({ ...FAST_COMMITS, requests }).run(work));
  expect(new Set(lookUpTimes).size).toBeLessThan(10);
  expect(lookUpTimes.length).toBeLessThan(310);
});

test('a transaction may wait in its turn for one that is behind it', async () => {
  const { cluster } = await started();
  const client = realClient(cluster);
  let runs = 0;
  const waitsForLast = async (transaction: ClientTransaction): Promise<void> => {
    if (++runs === 2) await all[2];
    await increment(transaction);
  };
  const all: Promise<void>[] = [increment, waitsForLast, increment].map((work) => client.run(work));
  await cluster.clock.run(Promise.all(all));
  expect(await cluster.clock.run(client.run((transaction) => get(transaction, 'c')))).toBe('3');
});

test('readers of a locked key share their checks of the lock', async () => {
  const { cluster, client: writer } = await started();
  cluster.fault = ({ method }) => (method === 'kvCommit' ? { delayMs: 100 } : undefined);
  void writer.run(async (transaction) => put(transaction, 'a'));
  await cluster.clock.run(cluster.clock.sleep(10));
  const reader = await cluster.clock.run(realClient(cluster).begin());
  expect(new Set(await cluster.clock.run(times(200, () => get(reader, 'a'))))).toEqual(new Set(['new']));
  expect(count(cluster, 'kvCheckTxnStatus')).toBeLessThan(100);
});

test('a commit and its heartbeats do not wait behind reads that fill the window', async () => {
  const { cluster } = await started();
  const client = realClient(cluster, {});
  const delays: Partial<Record<keyof StoreMethods, number>> = { kvGet: 9_000, kvCommit: 1_500 };
  cluster.fault = ({ method }) => ({ delayMs: delays[method] ?? 1 });
  const [reader, writer] = await cluster.clock.run(times(2, () => client.begin()));
  put(writer!, 'a');
  const beganAt = cluster.clock.now();
  const outcome = writer!.commit();
  await cluster.clock.run(cluster.clock.sleep(1));
  void times(300, () => get(reader!, 'a')).catch(() => undefined);
  expect((await cluster.clock.run(outcome)).kind).toBe('committed');
  expect(cluster.clock.now() - beganAt).toBeLessThan(2_000);
  expect(count(cluster, 'kvTxnHeartBeat')).toBe(1);
});

test('a transaction that gets no place for its commit has sent nothing, and says so', async () => {
  const { cluster } = await started();
  const client = realClient(cluster, { usesAsyncCommit: true });
  // These reads end the slow start of the region.
  await cluster.clock.run(times(50, () => client.getNewest(bytesOf('a'))));
  cluster.fault = ({ method }) => (method === 'kvPrewrite' ? { delayMs: 8_000 } : undefined);
  const write = (i: number): Promise<string> =>
    client
      .run(async (transaction) => transaction.put(bytesOf(`a${i}`), bytesOf('new')))
      .then(() => 'committed', String);
  const results = await cluster.clock.run(times(300, write));
  expect(results.slice(255, 257)).toEqual([
    'committed',
    `NotCommitted: the transaction was not committed: ${OVERLOADED}`,
  ]);
  expect([count(cluster, 'kvPrewrite'), count(cluster, 'kvCheckSecondaryLocks')]).toEqual([256, 0]);
});

test.each([
  ['a place for its commit', 300, (i: number) => `a${i}`, 'a region does not answer earlier commits of this client'],
  ['its turn', 2, () => 'a', 'earlier transactions of this client that write the same keys have not ended in time'],
])('a transaction that waits for %s behind a silent region is not called one too many', async (_, length, key, why) => {
  const { cluster } = await started();
  const client = realClient(cluster, { usesAsyncCommit: true });
  cluster.fault = () => ({ delayMs: 8_000 });
  const write = (i: number): Promise<string> =>
    client
      .run(async (transaction) => transaction.put(bytesOf(key(i)), bytesOf('new')), 1_000)
      .then(() => 'committed', String);
  const results = await cluster.clock.run(times(length, write));
  expect(results.at(-1)).toBe(`NotCommitted: the transaction was not committed: ${why}`);
});
