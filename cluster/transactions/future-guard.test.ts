/**
 * Goal: no number of a request blocks a key for good, and a correct write is never refused. Method: a store in memory,
 * with a scheduler on a virtual clock that can be slow, absent or ahead.
 */
import { MemoryCluster } from '#cluster/client/transactions/testing/memory-cluster';
import { bytesOf } from '#kit/bytes';
import { MAX_TIMESTAMP } from '#kit/mvcc/keys';
import { composeTimestamp } from '#kit/timestamp';
import { Unavailable } from '#kit/unavailable';
import * as wire from '#kit/wire/kvrpc';

import { FutureGuard } from './future-guard';
import { MemoryStore } from './memory-store';
import { type TransactionCalls, transactionCalls } from './transaction-service';

const KEY = bytesOf('a');
const keys = [KEY];
const minute = (minutes: number): bigint => composeTimestamp({ physicalMs: minutes * 60_000, logical: 0 });
const NOW = minute(1_000);

const prewrite = (fields: Partial<wire.PrewriteRequest>): wire.PrewriteRequest =>
  wire.PrewriteRequest.create({ mutations: [{ key: KEY }], primaryLock: KEY, startVersion: NOW, ...fields });

/** A store with a lock of the transaction `NOW`. */
async function locked() {
  const store = await MemoryStore.started();
  const scheduler = { timestamp: jest.fn(async () => NOW) };
  const calls = transactionCalls(store, scheduler, { future: new FutureGuard(scheduler) });
  await calls.kvPrewrite(prewrite({}));
  scheduler.timestamp.mockClear();
  return { store, calls, ask: scheduler.timestamp };
}

const WRITES = Object.entries<(calls: TransactionCalls, at: bigint) => Promise<unknown>>({
  prewrite: (calls, startVersion) => calls.kvPrewrite(prewrite({ startVersion })),
  'one-phase commit': (calls, startVersion) => calls.kvPrewrite(prewrite({ startVersion, tryOnePc: true })),
  'async commit': (calls, startVersion) => calls.kvPrewrite(prewrite({ startVersion, useAsyncCommit: true })),
  commit: (calls, commitVersion) => calls.kvCommit({ startVersion: NOW, commitVersion, keys }),
  resolve: (calls, commitVersion) => calls.kvResolveLock({ startVersion: NOW, commitVersion }),
  rollback: (calls, startVersion) => calls.kvBatchRollback({ startVersion, keys }),
  'check of secondaries': (calls, startVersion) => calls.kvCheckSecondaryLocks({ startVersion, keys }),
  'check of a status': (calls, lockTs) => calls.kvCheckTxnStatus({ primaryKey: KEY, lockTs, currentTs: NOW }),
});

test.each(WRITES)('a %s far in the future is refused, and stores nothing', async (_, write) => {
  const { store, calls } = await locked();
  const before = await store.records();
  for (const timestamp of [NOW + minute(10) + 1n, 2n ** 63n, MAX_TIMESTAMP - 1n])
    await expect(write(calls, timestamp)).rejects.toMatchObject({ code: 'InvalidArgument' });
  expect(await store.records()).toEqual(before);
});

test.each(WRITES)('a %s that needs an absent scheduler gets a region error, and can be repeated', async (_, write) => {
  const { calls, ask } = await locked();
  ask.mockRejectedValueOnce(new Unavailable('no scheduler')).mockResolvedValue(minute(1e9));
  expect(await write(calls, minute(1e9))).toHaveProperty('regionError.staleCommand');
  expect(await write(calls, minute(1e9))).not.toHaveProperty('regionError.staleCommand');
});

test('a TTL that the collector could not outlast is refused', async () => {
  const { calls } = await locked();
  const refused = { code: 'InvalidArgument' };
  await expect(calls.kvPrewrite(prewrite({ lockTtl: 2 ** 50 }))).rejects.toMatchObject(refused);
  const heartbeat = { primaryLock: KEY, startVersion: NOW, adviseLockTtl: 2 ** 50 };
  await expect(calls.kvTxnHeartBeat(heartbeat)).rejects.toMatchObject(refused);
  expect(await calls.kvTxnHeartBeat({ ...heartbeat, adviseLockTtl: 2 ** 32 })).toEqual({ lockTtl: 2 ** 32 });
});

test('the TTL of a transaction that began before a leap of the timestamps may cover the leap', async () => {
  const { calls, ask } = await locked();
  ask.mockResolvedValue(NOW + minute(1e7));
  const adviseLockTtl = 1e7 * 60_000 + 3_000;
  expect(await calls.kvTxnHeartBeat({ primaryLock: KEY, startVersion: NOW, adviseLockTtl })).toEqual({
    lockTtl: adviseLockTtl,
  });
});

test('a read may have any timestamp, and does not move a later commit', async () => {
  const { calls, ask } = await locked();
  await calls.kvCheckTxnStatus({ primaryKey: KEY, lockTs: NOW, currentTs: MAX_TIMESTAMP });
  for (const version of [2n ** 63n, MAX_TIMESTAMP])
    expect(await calls.kvGet({ key: KEY, version })).toMatchObject({ notFound: true });
  expect(ask).not.toHaveBeenCalled();
  ask.mockResolvedValue(NOW + 2n);
  const committed = await calls.kvPrewrite(prewrite({ startVersion: NOW + 1n, tryOnePc: true }));
  expect(committed.onePcCommitTs).toBe(NOW + 2n);
});

test('a busy store never waits for the scheduler, and asks it once in several minutes', async () => {
  const { calls, ask } = await locked();
  let answer = (_: bigint): void => undefined;
  ask.mockImplementation(() => new Promise((resolve) => (answer = resolve)));
  for (let minutes = 1; minutes <= 60; minutes++) {
    await calls.kvBatchRollback({ startVersion: NOW + minute(minutes), keys });
    answer(NOW + minute(minutes));
  }
  expect(ask.mock.calls.length).toBeLessThanOrEqual(12);
});

test('after a leap of the timestamps, a slow answer from before it does not refuse a write', async () => {
  const { calls, ask } = await locked();
  let answer = (): void => undefined;
  ask.mockReturnValueOnce(new Promise((resolve) => (answer = () => resolve(NOW)))).mockResolvedValue(minute(1e9));
  await calls.kvBatchRollback({ startVersion: NOW + minute(9), keys });
  const written = calls.kvBatchRollback({ startVersion: minute(1e9), keys });
  answer();
  expect(await written).toEqual({});
});

test.each([1, 400, 3_000])('transactions commit if the scheduler takes %d ms, and is often absent', async (delayMs) => {
  let asked = 0;
  const timestamp = async (): Promise<bigint> => {
    await cluster.clock.sleep(delayMs);
    if (++asked % 3 !== 0) throw new Unavailable('no scheduler');
    return cluster.timestamp();
  };
  const cluster = await MemoryCluster.started([], true, { future: new FutureGuard({ timestamp }) });
  const client = cluster.client();
  const work = async (): Promise<unknown> => {
    for (const minutes of [11, 6, 0, 30, 6, 6]) {
      await cluster.clock.sleep(minutes * 60_000);
      await client.run(async (transaction) => transaction.put(KEY, Uint8Array.of(minutes)), 60_000);
    }
    return client.run((transaction) => transaction.get(KEY));
  };
  expect(await cluster.clock.run(work())).toEqual(Uint8Array.of(6));
  expect(asked).toBeGreaterThanOrEqual(6);
});
