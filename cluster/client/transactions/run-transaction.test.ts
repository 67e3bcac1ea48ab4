/** Goal: `run` retries a transaction if and only if the attempt certainly had no effect. */
import { bytesOf } from '#kit/bytes';

import { get, put, started, write } from './testing/sample-transactions';
import { NotCommitted, OutcomeUnknown } from './transaction-errors';

test('after a conflict, the work runs again and sees what the other transaction wrote', async () => {
  const all = await started();
  await write(all, 'a', '1');
  const seen: (string | undefined)[] = [];
  const work = all.client.run(async (transaction) => {
    seen.push(await get(transaction, 'a'));
    if (seen.length === 1) {
      const other = await all.client.begin();
      put(other, 'a', '2');
      await other.commit();
    }
    put(transaction, 'a', `${seen.at(-1)} and 3`);
    return 'done';
  });
  expect(await all.cluster.clock.run(work)).toBe('done');
  expect(seen).toEqual(['1', '2']);
  expect(await all.cluster.clock.run(all.client.run((transaction) => get(transaction, 'a')))).toBe('2 and 3');
});

test('if the work throws or rolls back, nothing is written, and it does not run again', async () => {
  const all = await started();
  let runs = 0;
  const failing = all.client.run(async (transaction) => {
    runs++;
    put(transaction, 'a');
    throw new Error('no money');
  });
  await expect(all.cluster.clock.run(failing)).rejects.toThrow('no money');
  const discarding = async (): Promise<void> =>
    all.client.run(async (transaction) => {
      runs++;
      put(transaction, 'a');
      transaction.rollback();
    });
  await all.cluster.clock.run(discarding());
  expect(runs).toBe(2);
  expect(await all.cluster.clock.run(all.client.run((transaction) => get(transaction, 'a')))).toBeUndefined();
});

test('an unanswered commit is not repeated; with no answer before it, the work is retried until timeout', async () => {
  const all = await started();
  let runs = 0;
  const work = () =>
    all.client.run(async (transaction) => {
      runs++;
      transaction.put(bytesOf('a'), bytesOf(String(runs)));
    });
  all.cluster.fault = ({ method }) => (method === 'kvCommit' ? 'answer lost' : undefined);
  await expect(all.cluster.clock.run(work())).rejects.toThrow(OutcomeUnknown);
  expect(runs).toBe(1);
  all.cluster.fault = () => 'request lost';
  await expect(all.cluster.clock.run(work())).rejects.toThrow(NotCommitted);
  expect(runs).toBeGreaterThan(2);
});

test('a transaction that loses every conflict is told what helps, and one that gets no answer is not', async () => {
  const all = await started();
  const losing = () =>
    all.client.run(async (transaction) => {
      await get(transaction, 'a');
      const other = await all.client.begin();
      put(other, 'a', 'quick');
      await other.commit();
      put(transaction, 'a', 'slow');
    }, 1_000);
  await expect(all.cluster.clock.run(losing())).rejects.toThrow(/can lose every attempt: make it shorter/);
  all.cluster.fault = () => 'request lost';
  await expect(all.cluster.clock.run(losing())).rejects.toThrow(/^(?!.*every attempt)the transaction was not/);
  all.cluster.fault = ({ method }) => (method === 'kvPrewrite' ? 'request lost' : undefined);
  const writing = all.client.run(async (transaction) => put(transaction, 'b'), 1_000);
  await expect(all.cluster.clock.run(writing)).rejects.toMatchObject({ cause: { name: 'Unavailable' } });
});
