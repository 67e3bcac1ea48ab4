import { type Answer, percentile, recoveries } from './recovery';

const answers = (...times: [number, number][]): Answer[] =>
  times.map(([calledAt, answeredAt]) => ({ calledAt, answeredAt }));

test('the recovery from a kill ends when the slowest probe has an answer to a request that it sent afterwards', () => {
  const probes = [answers([0, 5], [90, 130], [140, 150]), answers([0, 5], [105, 900])];
  expect(recoveries([100], probes, [], 3)).toEqual([{ killedAt: 100, tookMs: 800, hadMajority: true }]);
  expect(recoveries([950], probes, [], 3)).toMatchObject([{ tookMs: Infinity }]);
});

test('there was a majority if fewer than half of the replicas were away at any one time before the recovery', () => {
  const probes = [answers([110, 500])];
  const away = (storeId: number, from: number, until: number) => ({ storeId, from, until });
  const hadMajority = (replicas: number, ...absences: ReturnType<typeof away>[]) =>
    recoveries([100], probes, absences, replicas)[0]!.hadMajority;
  expect(hadMajority(3, away(1, 100, 600))).toBe(true);
  expect(hadMajority(3, away(1, 100, 600), away(2, 300, 400))).toBe(false);
  expect(hadMajority(5, away(1, 100, 600), away(2, 300, 400))).toBe(true);
  expect(hadMajority(3, away(1, 100, 200), away(2, 300, 400))).toBe(true);
  expect(hadMajority(3, away(1, 100, 600), away(2, 501, 900))).toBe(true);
  expect(hadMajority(3, away(1, 100, 600), away(2, 50, 100))).toBe(false);
});

test('a percentile is a value of the list', () => {
  const values = Array.from({ length: 200 }, (_, i) => 200 - i);
  expect([0, 0.5, 0.99, 1].map((share) => percentile(values, share))).toEqual([1, 101, 199, 200]);
});
