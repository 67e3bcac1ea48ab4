/**
 * Goal: a transaction that has exceeded its lifetime neither reads nor commits, because garbage collection may have
 * deleted its versions. Method: clients, the store's service and the reference of lab4 in memory, in virtual time.
 */
import { bytesOf } from '#kit/bytes';

import { GarbageCollector } from './garbage-collector';
import { get, put, started } from './testing/sample-transactions';

test('an older transaction neither reads nor commits, also if the answer came too late', async () => {
  const { cluster } = await started();
  const client = cluster.client({ lifetimeMs: 100 });
  const run = async (): Promise<void> => {
    const [reader, writer] = [await client.begin(), await client.begin()];
    put(writer, 'a');
    await cluster.clock.sleep(60);
    cluster.fault = () => ({ delayMs: 60 });
    await expect(reader.get(bytesOf('a'))).rejects.toThrow('longer than its lifetime');
    cluster.fault = () => undefined;
    expect(await writer.commit()).toMatchObject({ kind: 'aborted' });
    expect((await reader.commit()).kind).toBe('committed');
  };
  await cluster.clock.run(run());
  await cluster.clock.finish();
  expect(await cluster.store.records()).toEqual([]);
});

test('if a commit is refused after the lifetime, the outcome is unknown: an earlier try may have worked', async () => {
  const { cluster } = await started();
  const client = cluster.client({ lifetimeMs: 500 });
  let commits = 0;
  cluster.fault = ({ method }) => {
    if (method !== 'kvCommit' || ++commits > 1) return undefined;
    // The first attempt commits. Then a newer write makes its commit record garbage, and the collector deletes it.
    void cluster.clock.sleep(900).then(async () => {
      const reader = cluster.store.engine.snapshot();
      const record = await reader.iterator('write').next();
      await cluster.store.engine.write([{ type: 'delete', cf: 'write', key: record!.key }], { sync: true });
    });
    return 'answer lost';
  };
  const run = async () => {
    const transaction = await client.begin();
    put(transaction, 'a');
    return transaction.commit();
  };
  expect((await cluster.clock.run(run())).kind).toBe('unknown');
});

const ASYNC = { usesAsyncCommit: true, extendsAsyncLocks: false };
const LOST = { kind: 'unknown' };
const REFUSED_RETRY = { kind: 'answered', hasLostAttempt: true, response: { errors: [{ retryable: 'a conflict' }] } };

test.each([
  ['two-phase commit', {}, 'kvCommit', undefined],
  ['one-phase commit', { usesOnePhaseCommit: true }, 'kvPrewrite', LOST],
  ['async commit', ASYNC, 'kvPrewrite', LOST],
  ['async commit after a refused retry', ASYNC, 'kvPrewrite', REFUSED_RETRY],
])('%s: a client that is suspended during a collection reports no abort', async (_, options, last, result) => {
  const { cluster, client: other } = await started();
  let safePoint = 0n;
  const collector = new GarbageCollector(cluster.options({ lifetimeMs: 10 }), {
    updateGcSafePoint: async (next) => (safePoint = next),
  });
  const own = cluster.options({ ...options, lockTtlMs: 10, safePoint: async () => safePoint });
  const send = own.requests.send.bind(own.requests);
  const sending = jest.spyOn(own.requests, 'send');
  // The request commits, and its answer is lost. The rest happens long before the client's lifetime of 10 minutes ends.
  sending.mockImplementation(async (method, ...request) => {
    const reply = await send(method, ...request);
    if (method !== last) return reply;
    sending.mockRestore();
    await cluster.clock.sleep(100);
    expect(await other.run((transaction) => get(transaction, 'a'))).toBe('new');
    await other.run(async (transaction) => put(transaction, 'a', 'newer'));
    await collector.collect();
    return (result as typeof reply | undefined) ?? send(method, ...request);
  });
  const transaction = await cluster.clock.run(cluster.client(own).begin());
  put(transaction, 'a');
  expect((await cluster.clock.run(transaction.commit())).kind).toBe('unknown');
});

test.each([{ lockTtlMs: 0 }, { lifetimeMs: NaN }, { lockWaitMs: -1 }, { lockTtlMs: 0.5 }])(
  'times that make no sense are refused: %j',
  async (options) => {
    const { cluster } = await started();
    expect(() => cluster.client(options)).toThrow('must be a whole number of milliseconds');
  },
);
