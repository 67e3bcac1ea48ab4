/**
 * Goal: async commit and one-phase commit have the same outcomes as two-phase commit. Method: production stores in the
 * simulation, whose clients' messages can be lost or late.
 */
import { bytesOf } from '#kit/bytes';
import type { PrewriteRequest } from '#kit/wire/kvrpc';
import { type ClientCall, SteppedTransactions } from '#harness/scenario/testing/stepped-transactions';

import type { ClientTransaction } from './client-transaction';
import type { TransactionOptions } from './transaction-options';

const PROTOCOLS: Record<string, Partial<TransactionOptions>> = {
  'async commit': { usesAsyncCommit: true },
  'one-phase commit': { usesOnePhaseCommit: true },
};

async function begun(options: Partial<TransactionOptions>, bounds: readonly string[] = []) {
  const cluster = await SteppedTransactions.started(bounds);
  const run = <Result>(work: () => Promise<Result>): Promise<Result> => cluster.run(work());
  const begin = (): Promise<ClientTransaction> => run(() => cluster.client(options).begin());
  const write = async (...keys: readonly string[]) => {
    const transaction = await begin();
    for (const key of keys) transaction.put(bytesOf(key), bytesOf('1'));
    return run(() => transaction.commit());
  };
  const valueOf = async (key: string): Promise<Uint8Array | undefined> => {
    const transaction = await begin();
    return run(() => transaction.get(bytesOf(key)));
  };
  return { cluster, run, begin, write, valueOf };
}

function isPrewrite({ method }: ClientCall): boolean {
  return method === 'kvPrewrite';
}

test.each(Object.entries(PROTOCOLS))(
  '%s: later transactions see the writes, earlier ones do not',
  async (_, options) => {
    const { begin, write, valueOf, run } = await begun(options);
    const earlier = await begin();
    const outcome = await write('a', 'b');
    const later = await begin();
    expect(outcome).toMatchObject({ kind: 'committed' });
    const { commitTimestamp } = outcome as { commitTimestamp: bigint };
    expect(commitTimestamp > earlier.startTimestamp && commitTimestamp < later.startTimestamp).toBe(true);
    expect(await valueOf('b')).toEqual(bytesOf('1'));
    expect(await run(() => earlier.get(bytesOf('b')))).toBeUndefined();
  },
);

test.each(Object.entries(PROTOCOLS))(
  '%s: a read that begins while the store waits for its timestamp sees the write',
  async (_, options) => {
    const { cluster, begin, run } = await begun(options);
    const writer = await begin();
    writer.put(bytesOf('a'), bytesOf('1'));
    let reader: Promise<Uint8Array | undefined> | undefined;
    // Provoke a race: the store's commit timestamp is allocated, but before the store receives it, a reader gets a
    // later timestamp and reads.
    cluster.storeTimestamp = async (allocate) => {
      const timestamp = await allocate();
      reader = cluster
        .client(options)
        .begin()
        .then((transaction) => transaction.get(bytesOf('a')));
      await cluster.clock.sleep(50);
      return timestamp;
    };
    expect(await run(() => writer.commit())).toMatchObject({ kind: 'committed' });
    expect(await run(() => reader!)).toEqual(bytesOf('1'));
  },
);

test.each(Object.entries(PROTOCOLS))(
  '%s: a repeated prewrite whose first answer was lost commits once, at one timestamp',
  async (_, options) => {
    const { cluster, write, valueOf } = await begun(options);
    let lost = 0;
    cluster.fault = (call) => (isPrewrite(call) && lost++ === 0 ? 'answer lost' : undefined);
    expect(await write('a')).toMatchObject({ kind: 'committed' });
    expect(lost).toBeGreaterThan(1);
    expect(await valueOf('a')).toEqual(bytesOf('1'));
  },
);

test.each(Object.entries(PROTOCOLS))(
  '%s: of two transactions that write one key at the same time, one is aborted',
  async (_, options) => {
    const { begin, run } = await begun(options);
    const transactions = [await begin(), await begin()];
    for (const transaction of transactions) transaction.put(bytesOf('a'), bytesOf('1'));
    const outcomes = await run(() => Promise.all(transactions.map((transaction) => transaction.commit())));
    expect(outcomes.map(({ kind }) => kind).sort()).toEqual(['aborted', 'committed']);
  },
);

test.each(Object.entries(PROTOCOLS))(
  '%s: a transaction that waits for a lock until its lifetime is over does not commit',
  async (_, options) => {
    const { cluster, begin, run, valueOf } = await begun({ ...options, lifetimeMs: 1_000 });
    const crashed = await run(() => cluster.client().begin());
    crashed.put(bytesOf('a'), bytesOf('crashed'));
    const late = await begin();
    late.put(bytesOf('a'), bytesOf('late'));
    cluster.fault = ({ method }) => (method === 'kvCommit' || method === 'kvTxnHeartBeat' ? 'request lost' : undefined);
    void crashed.commit();
    await run(() => cluster.clock.sleep(50));
    expect((await run(() => late.commit())).kind).not.toBe('committed');
    cluster.fault = () => undefined;
    await run(() => cluster.clock.sleep(20_000));
    expect(await valueOf('a')).not.toEqual(bytesOf('late'));
  },
);

test('with one-phase commit, a transaction with keys in two regions commits in two phases', async () => {
  const { cluster, write, valueOf } = await begun({ usesOnePhaseCommit: true }, ['m']);
  expect(await write('a', 'z')).toMatchObject({ kind: 'committed' });
  expect(cluster.calls.some(({ method }) => method === 'kvCommit')).toBe(true);
  expect([await valueOf('a'), await valueOf('z')]).toEqual([bytesOf('1'), bytesOf('1')]);
});

describe('with async commit, others decide about the transaction of a crashed client', () => {
  const options = { usesAsyncCommit: true };

  test('it has committed if all of its keys are locked', async () => {
    const { cluster, write, valueOf } = await begun(options, ['m']);
    cluster.fault = ({ method }) => (method === 'kvCommit' ? 'request lost' : undefined);
    expect(await write('a', 'z')).toMatchObject({ kind: 'committed' });
    expect([await valueOf('z'), await valueOf('a')]).toEqual([bytesOf('1'), bytesOf('1')]);
  });

  test('it never commits if a key is not locked, also if the prewrite of that key comes later', async () => {
    const { cluster, begin, run, valueOf } = await begun(options, ['m']);
    const crashed = await begin();
    for (const key of ['a', 'z']) crashed.put(bytesOf(key), bytesOf('1'));
    const isOfZ = ({ request }: ClientCall): boolean =>
      'mutations' in request && request.mutations.some(({ key }) => key.at(-1) === 'z'.charCodeAt(0));
    cluster.fault = (call) => {
      if (call.method === 'kvBatchRollback') return 'request lost';
      return isOfZ(call) ? { delayMs: 30_000 } : undefined;
    };
    void crashed.commit();
    await run(() => cluster.clock.sleep(5_000));
    expect(await valueOf('a')).toBeUndefined();
    await run(() => cluster.clock.sleep(60_000));
    expect([await valueOf('z'), await valueOf('a')]).toEqual([undefined, undefined]);
  });
});

test('a transaction with few keys and many bytes commits in two phases', async () => {
  const { cluster, begin, run } = await begun({ usesAsyncCommit: true });
  const transaction = await begin();
  for (const key of 'ab') transaction.put(bytesOf(key), new Uint8Array(600_000));
  expect(await run(() => transaction.commit())).toMatchObject({ kind: 'committed' });
  expect(cluster.calls.filter(isPrewrite).map(({ request }) => (request as PrewriteRequest).useAsyncCommit)).toEqual([
    false,
    false,
  ]);
});

test.each([
  ['a reader does not roll back', {}, 'committed'],
  ['with extendsAsyncLocks off, a reader rolls back', { extendsAsyncLocks: false }, 'aborted'],
])('%s an async commit that waits for a slow region', async (_, options, kind) => {
  const { cluster, begin, run, valueOf } = await begun({ usesAsyncCommit: true, ...options }, ['m']);
  const transaction = await begin();
  for (const key of 'az') transaction.put(bytesOf(key), bytesOf('1'));
  const slowUntil = cluster.clock.now() + 6_000;
  const isOfZ = ({ request }: ClientCall) => (request as PrewriteRequest).context!.regionId === 2;
  cluster.fault = (call) =>
    isPrewrite(call) && isOfZ(call) && cluster.clock.now() < slowUntil ? 'request lost' : undefined;
  const outcome = transaction.commit();
  await run(() => cluster.clock.sleep(100));
  await valueOf('a');
  expect(await run(() => outcome)).toMatchObject({ kind });
});

test('the lock of a large primary value has time to be written', async () => {
  const { cluster, begin, run } = await begun({});
  const transaction = await begin();
  transaction.put(bytesOf('a'), new Uint8Array(2 * 1024 * 1024));
  await run(() => transaction.commit());
  expect((cluster.calls.find(isPrewrite)!.request as PrewriteRequest).lockTtl).toBeGreaterThanOrEqual(4_000);
});
