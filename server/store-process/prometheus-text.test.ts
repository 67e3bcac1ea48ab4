import { RawGetRequest, RawGetResponse, RawPutRequest, RawPutResponse } from '#kit/wire/kvrpc';

import { prometheusText } from './prometheus-text';
import { MetricsCollector } from './store-metrics';

test('each store has its own samples; one that does not answer is not up, and has no others', async () => {
  const collector = new MetricsCollector();
  const regionError = { message: 'not the leader' };
  const calls = collector.counted({
    rawGet: async (_: RawGetRequest) => RawGetResponse.create({ notFound: true }),
    rawPut: async (_: RawPutRequest) => RawPutResponse.create({ regionError }),
  });
  for (let i = 0; i < 3; i++) await calls.rawGet(RawGetRequest.create());
  await calls.rawPut(RawPutRequest.create());
  const metrics = collector.collect(7, []);
  const lines = prometheusText([
    { id: 1, regions: 4, leaders: 2, metrics },
    { id: 2, regions: 4, leaders: 0, metrics: undefined },
  ]).split('\n');
  for (const line of [
    '# TYPE typekv_request_duration_seconds histogram',
    'typekv_request_duration_seconds_bucket{store="1",method="rawGet",le="+Inf"} 3',
    'typekv_request_duration_seconds_count{store="1",method="rawGet"} 3',
    'typekv_requests_refused_total{store="1",method="rawGet"} 0',
    'typekv_requests_refused_total{store="1",method="rawPut"} 1',
    'typekv_raft_term_changes_total{store="1"} 7',
    'typekv_store_up{store="1"} 1',
    'typekv_store_up{store="2"} 0',
    'typekv_regions_led{store="1"} 2',
  ])
    expect(lines).toContain(line);
  expect(lines.filter((line) => line.includes('store="2"'))).toHaveLength(3);
});

test('the buckets of a histogram are cumulative', () => {
  const empty = new MetricsCollector().collect(0, []);
  const requests = {
    kvGet: { byDuration: [5, 0, 2, ...Array.from({ length: 10 }, () => 0)], seconds: 0.01, refused: 0 },
  };
  const text = prometheusText([{ id: 1, regions: 1, leaders: 1, metrics: { ...empty, requests } }]);
  const counts = [...text.matchAll(/_bucket\{.*?le="(.*?)"\} (\d+)/g)].map(([, limit, count]) => `${limit}: ${count}`);
  expect(counts.slice(0, 4)).toEqual(['0.001: 5', '0.0025: 5', '0.005: 7', '0.01: 7']);
  expect(counts.at(-1)).toBe('+Inf: 7');
});
