import { VirtualClock } from '#cluster/client/transactions/testing/virtual-clock';
import { TimestampRequests } from '#cluster/scheduler/timestamp-requests';

import { TimestampWindow } from './timestamp-window';

test('while the scheduler does not answer, further calls wait, and then share one request', async () => {
  const counts: number[] = [];
  const { promise: answered, resolve: answer } = Promise.withResolvers<void>();
  const requests = new TimestampRequests(async (count) => {
    const physicalMs = counts.push(count);
    await answered;
    return { physicalMs, logical: count };
  });
  const window = new TimestampWindow(() => requests.next());
  const timestamps: Promise<bigint>[] = [];
  for (let i = 0; i < 1_000; i++) {
    timestamps.push(window.next());
    await Promise.resolve();
  }
  answer();
  expect(new Set(await Promise.all(timestamps)).size).toBe(1_000);
  expect(counts.slice(64)).toEqual([1_000 - 64]);
});

test.each([
  ['answers', 'fulfilled'],
  ['fails', 'rejected'],
])('if a distant scheduler %s, each call of a steady load ends within two round trips', async (_, status) => {
  const clock = new VirtualClock();
  const window = new TimestampWindow(async () => {
    await clock.sleep(50);
    if (status === 'rejected') throw new Error('no answer');
    return 1n;
  });
  const call = async (_: unknown, i: number): Promise<string> => {
    await clock.sleep(i / 4);
    const calledAt = clock.now();
    const [outcome] = await Promise.allSettled([window.next()]);
    return clock.now() - calledAt <= 100 ? outcome.status : 'late';
  };
  expect(new Set(await clock.run(Promise.all(Array.from({ length: 1_000 }, call))))).toEqual(new Set([status]));
});
