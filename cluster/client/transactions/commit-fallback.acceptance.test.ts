/**
 * Goal: if one-phase commit or async commit is not possible, the transaction falls back to two-phase commit, or its
 * client correctly reports that it failed. Method: production stores in the simulation.
 */
import { RequestRefused } from '#cluster/client/request-refused';
import { Unavailable } from '#kit/unavailable';
import { SteppedTransactions } from '#harness/scenario/testing/stepped-transactions';

import { get, put } from './testing/sample-transactions';
import type { TransactionOptions } from './transaction-options';

const PROTOCOLS: Record<string, Partial<TransactionOptions>> = {
  'async commit': { usesAsyncCommit: true },
  'one-phase commit': { usesOnePhaseCommit: true },
  both: { usesAsyncCommit: true, usesOnePhaseCommit: true },
};

describe.each(Object.entries(PROTOCOLS))('%s', (_, options) => {
  async function commitTwice(cluster: SteppedTransactions): Promise<void> {
    const client = cluster.client(options);
    for (const value of ['old', 'new']) {
      const writer = await client.begin();
      put(writer, 'az', value);
      const outcome = await writer.commit();
      expect(outcome).toMatchObject({ kind: 'committed' });
      expect((outcome as { commitTimestamp: bigint }).commitTimestamp).toBeGreaterThan(writer.startTimestamp);
      const reader = await client.begin();
      expect([await get(reader, 'a'), await get(reader, 'z')]).toEqual([value, value]);
    }
  }

  test('on a store without a scheduler, the second of two values stays', async () => {
    const cluster = await SteppedTransactions.started([], false);
    await cluster.run(commitTwice(cluster));
    expect(await cluster.countLocks()).toBe(0);
  });

  test.each([[[]], [['m']]])(
    'if the scheduler answers a store only sometimes, the transaction commits; regions begin at %j',
    async (bounds) => {
      const cluster = await SteppedTransactions.started(bounds);
      let calls = 0;
      cluster.storeTimestamp = (allocate) =>
        ++calls % 2 === 0 ? allocate() : Promise.reject(new Unavailable('no answer'));
      await cluster.run(commitTwice(cluster));
    },
  );

  test('an aborted transaction has no effect, even if its first request arrives after the lock is gone', async () => {
    const cluster = await SteppedTransactions.started();
    const run = async (): Promise<void> => {
      const [crashed, writer] = [
        await cluster.client({ lockTtlMs: 20_000 }).begin(),
        await cluster.client(options).begin(),
      ];
      put(crashed, 'a', 'crashed');
      put(writer, 'a', 'aborted');
      let prewrites = 0;
      cluster.fault = ({ method }) => {
        if (method === 'kvCommit' || method === 'kvTxnHeartBeat' || method === 'kvBatchRollback') return 'request lost';
        return method === 'kvPrewrite' && ++prewrites === 2 ? { delayMs: 40_000 } : undefined;
      };
      void crashed.commit();
      await cluster.clock.sleep(10);
      expect((await writer.commit()).kind).toBe('aborted');
      for (let i = 0; i < 3; i++) {
        await cluster.clock.sleep(20_000);
        expect(await get(await cluster.client().begin(), 'a')).not.toBe('aborted');
      }
    };
    await cluster.run(run());
  });

  test('if a store refuses a request, the commit is rejected, and no lock stays', async () => {
    const cluster = await SteppedTransactions.started(['m']);
    cluster.fault = ({ method, request }) => {
      if (method === 'kvPrewrite' && request.context?.regionId === 2) throw new RequestRefused('no');
      return undefined;
    };
    const run = async (): Promise<unknown> => {
      const transaction = await cluster.client(options).begin();
      put(transaction, 'az');
      return transaction.commit();
    };
    await expect(cluster.run(run())).rejects.toThrow(RequestRefused);
    expect(await cluster.countLocks()).toBe(0);
  });
});
