import { TimestampRequests } from '#cluster/scheduler/timestamp-requests';

import { TimestampWindow } from './timestamp-window';

test('while the scheduler does not answer, further calls wait, and then share one request', async () => {
  const counts: number[] = [];
  let answer = (): void => undefined;
  const answered = new Promise<void>((resolve) => (answer = resolve));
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
