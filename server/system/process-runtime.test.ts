import { ProcessRuntime } from './process-runtime';

const YEAR_MS = 365 * 24 * 3_600_000;
const runtime = new ProcessRuntime((error) => {
  throw error;
});

beforeEach(() => jest.useFakeTimers());
afterEach(() => jest.useRealTimers());

test.each([2 ** 31 - 1, 2 ** 31, YEAR_MS])('a timer and a sleep of %d ms end after that time', async (delayMs) => {
  const ended: string[] = [];
  runtime.setTimer(delayMs, () => ended.push('timer'));
  void runtime.sleep(delayMs).then(() => ended.push('sleep'));
  await jest.advanceTimersByTimeAsync(delayMs - 1);
  expect(ended).toEqual([]);
  await jest.advanceTimersByTimeAsync(1);
  expect(ended).toEqual(['timer', 'sleep']);
});

test('an infinite timer never fires, and can be cancelled after a year', () => {
  const fired = jest.fn();
  const timer = runtime.setTimer(Infinity, fired);
  jest.advanceTimersByTime(YEAR_MS);
  timer.cancel();
  expect([fired.mock.calls.length, jest.getTimerCount()]).toEqual([0, 0]);
});
