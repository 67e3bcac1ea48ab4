import { EDITION } from '#grader/catalogue/course';
import { FIRST_TESTS, testById } from '#grader/catalogue/suites';

import type { PlannedTest } from './plan';
import { chunksOf } from './seed-order';

const test1 = testById('lab1/delete', EDITION);
const planned = (firstSeed: number, seeds: number, failedSeed?: number): PlannedTest => ({
  test: test1,
  firstSeed,
  seeds,
  failedSeed,
});

/**
 * Formats each chunk's seed range and the integer part of its priority. The fractional part only ranks tests against
 * each other.
 */
const rangesOf = (plan: PlannedTest): string[] =>
  chunksOf(plan).map(({ firstSeed, seeds, order }) => `${firstSeed}-${firstSeed + seeds - 1}: ${Math.floor(order)}`);

test('few seeds of a test run first, and the larger chunks after the first seeds of all tests', () => {
  expect(rangesOf(planned(1, 60))).toEqual(['1-1: 1', '2-5: 2', '6-21: 3', '22-53: 3', '54-60: 3']);
});

test('the seed that failed in the last grade runs before all others', () => {
  expect(rangesOf(planned(1, 30, 8))).toEqual(['8-8: 0', '1-1: 1', '2-5: 2', '6-7: 3', '9-21: 3', '22-30: 3']);
});

test('each seed runs once, whichever seed failed in the last grade, also if this grade has other seeds', () => {
  for (const failedSeed of [undefined, 0, 4, 5, 6, 21, 25, 44, 45, 1000]) {
    const seeds = chunksOf(planned(5, 40, failedSeed)).flatMap((chunk) =>
      Array.from({ length: chunk.seeds }, (_, i) => chunk.firstSeed + i),
    );
    expect(seeds.sort((left, right) => left - right)).toEqual(Array.from({ length: 40 }, (_, i) => 5 + i));
  }
});

test('an exploration, which takes long, runs after the first seeds of the other tests', () => {
  const exploration = { test: testById('lab2aa/explored-elections', EDITION), firstSeed: 1, seeds: 1 };
  expect(rangesOf(exploration)).toEqual(['1-1: 2']);
});

test('of the first seeds, those run first that find most mistakes in the least time', () => {
  const orderOf = (id: string): number => chunksOf({ test: testById(id, EDITION), firstSeed: 1, seeds: 1 })[0]!.order;
  // The scan test is slow, because it reads while the store writes.
  expect(orderOf('lab1/delete')).toBeLessThan(orderOf('lab1/scan-is-one-moment'));
  expect(orderOf('lab1/scan-is-one-moment')).toBeLessThan(orderOf('lab2aa/explored-elections'));
});

test('the list of first tests names tests of the catalogue, each once', () => {
  expect(new Set(FIRST_TESTS).size).toBe(FIRST_TESTS.length);
  expect(FIRST_TESTS.map((id) => testById(id, EDITION).id)).toEqual(FIRST_TESTS);
});
