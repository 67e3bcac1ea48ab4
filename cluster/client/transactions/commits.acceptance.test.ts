/**
 * Goal: a commit is atomic, and its client reports the true outcome. Method: clients, the store's service and the
 * reference of lab4 in memory, in virtual time.
 */
import { RequestRefused } from '#cluster/client/request-refused';
import { bytesOf } from '#kit/bytes';
import { MAX_BATCH_BYTES } from '#kit/limits';
import type { PrewriteRequest } from '#kit/wire/kvrpc';

import type { ClientTransaction } from './client-transaction';
import { decoder, get, put, started, formatEntries } from './testing/sample-transactions';

test('a transaction that only reads commits without a request', async () => {
  const { cluster, client } = await started();
  const run = async () => {
    const transaction = await client.begin();
    await get(transaction, 'a');
    cluster.calls.length = 0;
    return transaction.commit();
  };
  expect(await cluster.clock.run(run())).toEqual({ kind: 'committed', commitTimestamp: undefined });
  expect(cluster.calls).toEqual([]);
});

test('of two transactions that write a key, the second one is aborted, and leaves no lock', async () => {
  const { cluster, client } = await started();
  const run = async (): Promise<void> => {
    const [first, second] = [await client.begin(), await client.begin()];
    put(first, 'fz', 'first');
    put(second, 'afn', 'second');
    expect((await first.commit()).kind).toBe('committed');
    expect(await second.commit()).toMatchObject({
      kind: 'aborted',
      reason: expect.stringContaining('another transaction wrote a key'),
    });
  };
  await cluster.clock.run(run());
  await cluster.clock.finish();
  expect(await cluster.store.records('lock')).toEqual([]);
  expect((await cluster.store.records('default')).every((value) => value.includes('first'))).toBe(true);
});

test('transactions that lock each other’s keys do not wait for each other', async () => {
  const { cluster, client } = await started();
  const run = async (): Promise<string[]> => {
    const [first, second] = [await client.begin(), await client.begin()];
    put(first, 'afn');
    put(second, 'bfn');
    // Provoke a deadlock: the first transaction locks f before n, and the second one locks n before f.
    cluster.fault = ({ method, request }) => {
      if (method !== 'kvPrewrite') return undefined;
      const { startVersion, mutations } = request as PrewriteRequest;
      const isLate = decoder.decode(mutations[0]!.key) === (startVersion === first.startTimestamp ? 'n' : 'f');
      return { delayMs: isLate ? 20 : 1 };
    };
    const outcomes = await Promise.all([first.commit(), second.commit()]);
    return outcomes.map(({ kind }) => kind);
  };
  const before = cluster.clock.now();
  expect(await cluster.clock.run(run())).toEqual(['aborted', 'committed']);
  expect(cluster.clock.now() - before).toBeLessThan(1_000);
});

test('a transaction of over 256 keys takes several requests per region, and a split loses none of them', async () => {
  const { cluster, client } = await started();
  const keys = Array.from({ length: 2_000 }, (_, i) => `${'afn'[i % 3]!}${i}`);
  cluster.fault = ({ method }) => {
    if (method === 'kvPrewrite' && cluster.calls.length === 5) cluster.store.split('f5');
    if (method === 'kvCommit' && cluster.store.regions.length === 4) cluster.store.split('n5');
    return undefined;
  };
  const run = async () => {
    const transaction = await client.begin();
    for (const key of keys) transaction.put(bytesOf(key), bytesOf('v'));
    return transaction.commit();
  };
  expect((await cluster.clock.run(run())).kind).toBe('committed');
  await cluster.clock.finish();
  const sizes = cluster.calls.flatMap(({ method, request }) =>
    method === 'kvPrewrite' ? (request as PrewriteRequest).mutations.length : [],
  );
  expect(Math.max(...sizes)).toBe(256);
  expect(await cluster.store.records('lock')).toEqual([]);
  expect(await cluster.store.records('write')).toHaveLength(2_000);
});

test('large values are sent in several requests, so that each fits into a message', async () => {
  const { cluster, client } = await started();
  const run = async () => {
    const transaction = await client.begin();
    for (let i = 0; i < 17; i++) transaction.put(bytesOf(`a${i}`), new Uint8Array(1_000_000));
    return transaction.commit();
  };
  expect((await cluster.clock.run(run())).kind).toBe('committed');
});

test('the largest value that a transaction accepts can be committed, also with a longer primary key', async () => {
  const { cluster, client } = await started();
  const transaction = await cluster.clock.run(client.begin());
  const largest = MAX_BATCH_BYTES - 207;
  transaction.put(bytesOf('a'.repeat(100)), bytesOf('v'));
  expect(() => transaction.put(bytesOf('b'), new Uint8Array(largest + 1))).toThrow('use a smaller one');
  transaction.put(bytesOf('b'), new Uint8Array(largest));
  expect(() => transaction.lock(bytesOf('a'.repeat(101)))).toThrow('use a smaller one');
  expect((await cluster.clock.run(transaction.commit())).kind).toBe('committed');
});

test('if a store refuses a request, the commit is rejected, and no lock stays', async () => {
  const { cluster, client } = await started();
  const run = async () => {
    const transaction = await client.begin();
    put(transaction, 'afn');
    cluster.fault = ({ method, request }) => {
      if (method === 'kvPrewrite' && decoder.decode((request as PrewriteRequest).mutations[0]!.key) === 'n')
        throw new RequestRefused('no');
      return undefined;
    };
    return transaction.commit();
  };
  await expect(cluster.clock.run(run())).rejects.toThrow(RequestRefused);
  await cluster.clock.finish();
  expect(await cluster.store.records('lock')).toEqual([]);
});

test('a commit of the primary key is retried if its answer is lost; with none, the outcome is unknown', async () => {
  const { cluster, client } = await started();
  const commit = async () => {
    const transaction = await client.begin();
    put(transaction, 'an');
    return transaction.commit();
  };
  let lost = 0;
  cluster.fault = ({ method }) => (method === 'kvCommit' && lost++ === 0 ? 'answer lost' : undefined);
  expect((await cluster.clock.run(commit())).kind).toBe('committed');
  cluster.fault = ({ method }) => (method === 'kvCommit' ? 'answer lost' : undefined);
  expect((await cluster.clock.run(commit())).kind).toBe('unknown');
  cluster.fault = () => undefined;
  const read = async () => (await client.begin()).scan({ limit: 9 });
  expect(formatEntries(await cluster.clock.run(read()))).toBe('a=new n=new');
});

test('a lock of a key that was only read prevents write skew; without it, both transactions commit', async () => {
  const { cluster, client } = await started();
  const run = async (locks: boolean): Promise<string[]> => {
    const transactions = [await client.begin(), await client.begin()];
    const commit = async (transaction: ClientTransaction, [read, written]: string): Promise<string> => {
      await get(transaction, read!);
      if (locks) transaction.lock(bytesOf(read!));
      put(transaction, written!);
      return (await transaction.commit()).kind;
    };
    return Promise.all([commit(transactions[0]!, 'af'), commit(transactions[1]!, 'fa')]);
  };
  expect(await cluster.clock.run(run(false))).toEqual(['committed', 'committed']);
  const outcomes = await cluster.clock.run(run(true));
  expect(outcomes.filter((kind) => kind === 'committed').length).toBeLessThanOrEqual(1);
});

test('after commit and rollback a transaction refuses every operation', async () => {
  const { cluster, client } = await started();
  const transaction = await cluster.clock.run(client.begin());
  put(transaction, 'a');
  transaction.rollback();
  expect(() => put(transaction, 'a')).toThrow('begin another one');
  await expect(transaction.commit()).rejects.toMatchObject({ code: 'Stopped' });
  await expect(transaction.get(bytesOf('a'))).rejects.toMatchObject({ code: 'Stopped' });
  expect(cluster.calls).toEqual([]);
});

test('a transaction that is too large for one request does not commit in one phase', async () => {
  const { cluster } = await started();
  const client = cluster.client({ usesOnePhaseCommit: true });
  const transaction = await cluster.clock.run(client.begin());
  for (const key of 'abcde') transaction.put(bytesOf(key), new Uint8Array(1024 * 1024));
  expect(await cluster.clock.run(transaction.commit())).toMatchObject({ kind: 'committed' });
  expect(cluster.calls.filter(({ request }) => (request as PrewriteRequest).tryOnePc)).toHaveLength(0);
});
