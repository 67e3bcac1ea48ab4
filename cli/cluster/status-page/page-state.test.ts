import { MetricsCollector } from '#server/store-process/store-metrics';

import { processState } from './page-state';

test('refused requests do not count, so the chart falls to 0 without a majority', () => {
  const requests = { rawPut: { byDuration: [5, 2], seconds: 1, refused: 4 } };
  expect(processState(true, { ...new MetricsCollector().collect(0, []), requests }).requests).toBe(3);
});
