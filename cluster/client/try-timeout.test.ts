import { TryTimeout } from './try-timeout';

test('answers that become slower are waited for', () => {
  const timeout = new TryTimeout(1_000, 5_000);
  for (let tookMs = 100; tookMs < 4_000; tookMs *= 1.5) {
    expect(timeout.next(0)).toBeGreaterThan(tookMs);
    timeout.answered(tookMs);
  }
  expect(timeout.next(0)).toBe(5_000);
  for (let i = 0; i < 100; i++) timeout.answered(10);
  expect(timeout.next(0)).toBe(1_000);
});

test('if the cluster is slow at once, attempts get longer, but not the second: the first store may be paused', () => {
  const timeout = new TryTimeout(1_000, 5_000);
  expect([0, 1, 2, 3, 4, 5].map((lost) => timeout.next(lost))).toEqual([1_000, 1_000, 2_000, 4_000, 5_000, 5_000]);
});

test('the time is fixed if the minimum is the maximum', () => {
  const timeout = new TryTimeout(1_000, 1_000);
  timeout.answered(900);
  expect([0, 1, 9].map((lost) => timeout.next(lost))).toEqual([1_000, 1_000, 1_000]);
});
