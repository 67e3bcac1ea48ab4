import type { PageState } from '#operations/cluster/status-page/page-state';

import { ratesBetween } from './rates';

function state(at: number, requests: number, cpuSeconds: number): PageState {
  return { at, processes: { 2: { answers: true, requests, cpuSeconds, memoryBytes: 0 } } } as unknown as PageState;
}

test('a rate is per second, whatever the time between two looks', () => {
  const { requests, stores } = ratesBetween(state(1_000, 100, 1), state(3_000, 300, 1.5));
  expect(requests).toBe(100);
  expect(stores.get(2)).toEqual({ requests: 100, cpu: 0.25 });
});

test('a store that has restarted counts from 0 again', () => {
  expect(ratesBetween(state(0, 1_000, 9), state(1_000, 30, 0.5)).stores.get(2)).toEqual({ requests: 30, cpu: 0 });
});
