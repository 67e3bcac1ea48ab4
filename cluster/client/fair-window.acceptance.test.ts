import { strictEqual } from 'node:assert/strict';

import { FairWindow, WAITERS_MAX } from './fair-window';
import { VirtualClock } from './transactions/testing/virtual-clock';

const HOUR = 3_600_000;

test('waiters get their places in order, and one that has expired gets none', async () => {
  const clock = new VirtualClock();
  const window = new FairWindow(clock, { total: 1, lane: 1 });
  const release = window.tryAcquire('lane')!;
  const events: string[] = [];
  const waits = [HOUR, 10, HOUR].map(async (timeoutMs, i) => {
    const place = await window.acquire('lane', timeoutMs);
    events.push(`${i} ${place ? 'admitted' : 'expired'}`);
    place?.();
  });
  await clock.run(waits[1]!);
  release();
  await Promise.all(waits);
  expect(events).toEqual(['1 expired', '0 admitted', '2 admitted']);
  expect(window.waitersIn('lane')).toBeUndefined();
});

test('a lane gets its share, although the other lanes have filled the window', () => {
  const window = new FairWindow(new VirtualClock(), { total: 12, lane: 8 });
  const places = ['a', 'b', 'c'].map((lane) => Array.from({ length: 20 }).filter(() => window.tryAcquire(lane)).length);
  expect(places).toEqual([8, 6, 4]);
});

test('a full queue refuses its next caller at once, and a caller of another lane still waits', async () => {
  const window = new FairWindow({ setTimer: () => ({ cancel: () => undefined }) }, { total: 1, lane: 1 });
  for (let i = 0; i <= WAITERS_MAX; i++) void window.acquire('full', HOUR);
  strictEqual(await window.acquire('full', HOUR), undefined);
  window.tryAcquire('other');
  void window.acquire('other', HOUR);
  expect(window.waitersIn('other')).toBe(1);
});
