import { MemoryCluster } from '#cluster/client/transactions/testing/memory-cluster';

import type { ClusterClient, TransactionTimes } from './cluster-client';
import { textOf } from './connect';
import { Database } from './database';

async function started() {
  const cluster = await MemoryCluster.started(['m']);
  const close = jest.fn();
  const client = { keys: () => undefined, transactions: (options: TransactionTimes) => cluster.client(options), close };
  return { cluster, close, database: new Database(client as unknown as ClusterClient, 30_000) };
}

const putAll = (database: Database, keys: string[]) =>
  database.transaction((transaction) => Promise.all(keys.map((key) => transaction.put(key, 'new'))));

test.each([
  [['a', 'b'], [{ tryOnePc: true }]],
  [
    ['a', 'z'],
    [{ useAsyncCommit: true }, { useAsyncCommit: true }],
  ],
])('a transaction that writes %j returns after one round of prewrites', async (keys, requests) => {
  const { cluster, database } = await started();
  cluster.fault = ({ method }) => (method === 'kvCommit' ? 'request lost' : undefined);
  await cluster.clock.run(putAll(database, keys));
  const prewrites = cluster.calls.filter(({ method }) => method === 'kvPrewrite');
  expect(prewrites.map(({ request }) => request)).toMatchObject(requests);
});

test('close keeps the connections until the locks of a committed transaction are removed', async () => {
  const { cluster, database, close } = await started();
  cluster.fault = ({ method }) => (method === 'kvCommit' ? { delayMs: 100 } : undefined);
  await cluster.clock.run(putAll(database, ['a', 'z']));
  const closed = database.close();
  await cluster.clock.run(cluster.clock.sleep(50));
  expect(close).not.toHaveBeenCalled();
  await cluster.clock.run(cluster.clock.sleep(100));
  await closed;
  expect(close).toHaveBeenCalled();
});

test('a key and a value keep a leading U+FEFF', async () => {
  const { cluster, database } = await started();
  await cluster.clock.run(database.put('\ufeffid', '\ufeff'));
  const value = await cluster.clock.run(database.get('\ufeffid'));
  expect(textOf(value)).toBe('\ufeff');
});
