import { Deadline } from './deadline';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void [jest.useRealTimers(), jest.restoreAllMocks()]);

test.each([
  [0, 1_050],
  [60_000, 950],
])('with a pause of %d ms, a deadline of 1,050 ms lets the process run for %d ms', (pauseMs, runningMs) => {
  const beganAt = Date.now();
  let pausedMs = 0;
  jest.spyOn(performance, 'now').mockImplementation(() => Date.now() - beganAt + pausedMs);
  let expiredAfterMs: number | undefined;
  const deadline = new Deadline(1_050, () => (expiredAfterMs = Date.now() - beganAt));
  pausedMs = pauseMs;
  jest.advanceTimersByTime(2_000);
  expect([expiredAfterMs, deadline.leftMs]).toEqual([runningMs, 0]);
});
