import { ProcessRuntime } from './process-runtime';

const YEAR_MS = 365 * 24 * 3_600_000;
const runtime = new ProcessRuntime((error) => {
  throw error;
});

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

/** Fake timers can run late within one long step, so each step ends where a timer of Node can. */
async function advance(ms: number): Promise<void> {
  for (let leftMs = ms; leftMs > 0; leftMs -= 2 ** 31 - 1) jest.advanceTimersByTime(Math.min(leftMs, 2 ** 31 - 1));
  await Promise.resolve();
}

test.each([2 ** 31 - 1, 2 ** 31, YEAR_MS])('a timer and a sleep of %d ms end after that time', async (delayMs) => {
  const ended: string[] = [];
  runtime.setTimer(delayMs, () => ended.push('timer'));
  void runtime.sleep(delayMs).then(() => ended.push('sleep'));
  await advance(delayMs - 1);
  expect(ended).toEqual([]);
  await advance(1);
  expect(ended).toEqual(['timer', 'sleep']);
});

test('a long timer can be cancelled after a year', async () => {
  const fired = jest.fn();
  const timer = runtime.setTimer(2 * YEAR_MS, fired);
  await advance(YEAR_MS);
  timer.cancel();
  await advance(2 * YEAR_MS);
  expect(fired).not.toHaveBeenCalled();
});
