/**
 * Goal: a reader receives every change, whichever protocol committed it, and no lock stalls it forever. Method: a
 * cluster in memory, with a virtual clock.
 */
import { BELOW_SAFE_POINT } from '#cluster/client/request-refused';
import type { ClientTransaction } from '#cluster/client/transactions/client-transaction';
import { GarbageCollector } from '#cluster/client/transactions/garbage-collector';
import { MemoryCluster } from '#cluster/client/transactions/testing/memory-cluster';
import { get, put, formatEntries, write } from '#cluster/client/transactions/testing/sample-transactions';
import type { TransactionOptions } from '#cluster/client/transactions/transaction-options';
import { bytesOf } from '#kit/bytes';
import type { ChangedTransaction } from '#kit/changes/change';

import { ChangeReader, type ChangeReaderOptions } from './change-reader';
import { ExpiredLocks } from './expired-locks';

const BOUNDS = ['e', 'm'];

function readerOf(cluster: MemoryCluster, options: Partial<ChangeReaderOptions> = {}): ChangeReader {
  const { requests, runtime } = cluster.options();
  return new ChangeReader({
    requests,
    runtime,
    feedId: 1,
    range: {},
    from: 0n,
    skipsCopies: false,
    safePoint: async () => 0n,
    expiredLocks: new ExpiredLocks(cluster.options()),
    lockTtlMs: 3_000,
    ...options,
  });
}

function keysIn(transactions: readonly ChangedTransaction[]): string[] {
  return transactions.map(({ changes }) =>
    formatEntries(changes.map(({ key, value }) => ({ key, value: value ?? new Uint8Array(0) }))),
  );
}

const PROTOCOLS: readonly Partial<TransactionOptions>[] = [{}, { usesAsyncCommit: true }, { usesOnePhaseCommit: true }];

test.each(PROTOCOLS)('copies are left out, however they were committed: %j', async (protocol) => {
  const cluster = await MemoryCluster.started(BOUNDS);
  await write({ cluster, client: cluster.client(protocol) }, 'an', 'own');
  await write({ cluster, client: cluster.client({ ...protocol, origin: 1 }) }, 'ab', 'copied');
  await write({ cluster, client: cluster.client({ ...protocol, origin: 1 }) }, 'xz', 'copied');
  const [all, own] = [readerOf(cluster), readerOf(cluster, { feedId: 2, skipsCopies: true })];
  expect(keysIn((await cluster.clock.run(all.next())).transactions)).toEqual([
    'a=own n=own',
    'a=copied b=copied',
    'x=copied z=copied',
  ]);
  expect(keysIn((await cluster.clock.run(own.next())).transactions)).toEqual(['a=own n=own']);
});

test.each(PROTOCOLS)('a key that was only locked is no change: %j', async (protocol) => {
  const cluster = await MemoryCluster.started(BOUNDS);
  const client = cluster.client(protocol);
  const reader = readerOf(cluster);
  await write({ cluster, client }, 'ax', 'old');
  await cluster.clock.run(reader.next());
  for (const written of ['', 'b']) {
    const transaction = await cluster.clock.run(client.begin());
    transaction.lock(bytesOf('a'));
    put(transaction, written);
    expect(await cluster.clock.run(transaction.commit())).toMatchObject({ kind: 'committed' });
  }
  expect(keysIn((await cluster.clock.run(reader.next())).transactions)).toEqual(['b=new']);
});

test('the mark of a copy stays if another client finishes the transaction of a crashed copier', async () => {
  const cluster = await MemoryCluster.started(BOUNDS);
  const copier = await cluster.clock.run(cluster.client({ origin: 1 }).begin());
  put(copier, 'ax');
  // The commit of the secondary key gets lost.
  cluster.fault = ({ method, request }) =>
    method === 'kvCommit' && 'keys' in request && request.keys[0]![0] === 'x'.charCodeAt(0)
      ? 'request lost'
      : undefined;
  await cluster.clock.run(copier.commit());
  await cluster.clock.run(cluster.clock.sleep(60_000));
  cluster.fault = () => undefined;
  const reader = await cluster.clock.run(cluster.client().begin());
  expect(await cluster.clock.run(get(reader, 'x'))).toBe('new');
  const own = await cluster.clock.run(readerOf(cluster, { skipsCopies: true }).next());
  expect(own.transactions).toEqual([]);
});

test('a feed waits for a store that is choosing a commit timestamp', async () => {
  const cluster = await MemoryCluster.started();
  const reader = readerOf(cluster);
  await cluster.clock.run(reader.next());
  const writer: ClientTransaction = await cluster.clock.run(cluster.client({ usesOnePhaseCommit: true }).begin());
  put(writer, 'a');
  let reading: ReturnType<ChangeReader['next']> | undefined;
  // Provoke a race: the store's commit timestamp is allocated, but before the store receives it, the feed gets a later
  // timestamp and reads.
  cluster.storeTimestamp = async () => {
    const timestamp = await cluster.timestamp();
    cluster.storeTimestamp = () => cluster.timestamp();
    reading = reader.next();
    await cluster.clock.sleep(50);
    return timestamp;
  };
  await cluster.clock.run(writer.commit());
  const found = await cluster.clock.run(reading!);
  const later = await cluster.clock.run(reader.next());
  expect([...found.transactions, ...later.transactions]).toHaveLength(1);
});

test('a feed continues after a split, and delivers nothing twice', async () => {
  const cluster = await MemoryCluster.started();
  const client = cluster.client();
  const reader = readerOf(cluster);
  await write({ cluster, client }, 'ax', '1');
  expect(keysIn((await cluster.clock.run(reader.next())).transactions)).toEqual(['a=1 x=1']);
  cluster.store.split('m');
  await write({ cluster, client }, 'ax', '2');
  expect(keysIn((await cluster.clock.run(reader.next())).transactions)).toEqual(['a=2 x=2']);
  expect((await cluster.clock.run(reader.next())).transactions).toEqual([]);
});

test('a feed ends the transaction of a client that has crashed', async () => {
  const cluster = await MemoryCluster.started(BOUNDS);
  const reader = readerOf(cluster);
  const crashed = await cluster.clock.run(cluster.client().begin());
  put(crashed, 'an');
  cluster.fault = ({ method }) =>
    method === 'kvCommit' || method === 'kvBatchRollback' || method === 'kvTxnHeartBeat' ? 'request lost' : undefined;
  void crashed.commit().catch(() => undefined);
  await cluster.clock.run(cluster.clock.sleep(100));
  const held = await cluster.clock.run(reader.next());
  expect(held.resolved).toBe(crashed.startTimestamp);
  for (let i = 0; i < 5; i++) {
    await cluster.clock.run(cluster.clock.sleep(4_000));
    await cluster.clock.run(reader.next());
  }
  expect((await cluster.clock.run(reader.next())).resolved).toBeGreaterThan(held.resolved);
});

test('a feed that begins before the safe point of garbage collection says that changes are missing', async () => {
  const cluster = await MemoryCluster.started();
  const reader = readerOf(cluster, { from: 5n, safePoint: async () => 6n });
  await expect(cluster.clock.run(reader.next())).rejects.toThrow('may be missing');
});

test('if a store refuses the position, the feed ends with the safe point instead of waiting', async () => {
  const cluster = await MemoryCluster.started();
  const { requests } = cluster.options();
  jest.spyOn(requests, 'send').mockRejectedValue(new Error(`the timestamp 5 ${BELOW_SAFE_POINT}`));
  const reader = readerOf(cluster, { requests, from: 5n, safePoint: async () => 6n });
  await expect(cluster.clock.run(reader.next())).rejects.toMatchObject({ name: 'PositionTooOld', safePoint: 6n });
});

test('a feed ends if versions were collected since its last call, and does not report them as deletes', async () => {
  const cluster = await MemoryCluster.started();
  const client = cluster.client();
  let safePoint = 0n;
  const reader = readerOf(cluster, { safePoint: async () => safePoint });
  await cluster.clock.run(reader.next());
  await write({ cluster, client }, 'a', '1');
  await write({ cluster, client }, 'a', '2');
  const collector = new GarbageCollector(cluster.options({ lifetimeMs: 1_000 }), {
    updateGcSafePoint: async (next) => (safePoint = next),
  });
  await cluster.clock.run(collector.collect());
  await expect(cluster.clock.run(reader.next())).rejects.toThrow('may be missing');
});
