import { MetricsCollector } from '#server/store-process/store-metrics';

import { hasDisturbance, processState } from './page-state';

test('a recent pause or kill explains a missing leader, so the page does not blame the code', () => {
  const after = (kind: 'paused' | 'killed', nowMs: number): boolean => hasDisturbance([{ kind, at: 0 }], nowMs);
  expect([after('paused', 1_000), after('killed', 1_000), after('killed', 60_000)]).toEqual([true, true, false]);
});

test('refused requests do not count, so the chart falls to 0 without a majority', () => {
  const requests = { rawPut: { byDuration: [5, 2], seconds: 1, refused: 4 } };
  expect(processState(true, { ...new MetricsCollector().collect(0, []), requests }).requests).toBe(3);
});
