/**
 * Goal: a test passes only if it has reached all its coverage points, and a correct solution does not fail because the
 * first seeds miss a rare event. Method: run tests on the reference, with seeds and coverage points that differ from
 * those in the catalogue.
 */
import { EDITION } from '#grader/catalogue/course';
import type { SimulatedTest } from '#grader/catalogue/graded-test';

import { type GradePool, makePool } from './make-pool';
import { select } from './plan/plan';
import { runTests } from './run-tests';
import { findSolution, foldersFor } from './plan/solution';
import type { TestRun } from './test-run';
/**
 * A first seed that misses a coverage point: with it and with the next seed, no write batch in flight survives a crash.
 */
const SEED_BASE = 6;

let pool: GradePool;
beforeAll(() => void (pool = makePool(2)));
afterAll(() => pool.close());

async function run(definition: Partial<SimulatedTest>, seeds = 2): Promise<TestRun> {
  const folders = foldersFor(findSolution('reference', EDITION), EDITION.partsNamed('lab1')!, new Set());
  const [plan] = select(
    { parts: ['lab1'], test: 'lab1/batch-atomic-in-crash', seeds, seedBase: SEED_BASE },
    EDITION,
  ).tests;
  const test = { ...(plan!.test as SimulatedTest), seeds: 2, ...definition };
  const [result] = await runTests(pool, folders, [{ ...plan!, test }], { course: EDITION });
  return result!;
}

test('a test whose seeds miss a coverage point continues with the next seeds until it is covered', async () => {
  const short = await run({ coveragePoints: [] });
  expect(short.summary().seedsRun).toBe(2);
  const longer = await run({});
  expect(longer.verdict()).toBe('pass');
  expect(longer.summary().seedsRun).toBeGreaterThan(2);
  // Extra seeds are added in rounds of the planned size, so that the seeds that run do not depend on the number of
  // workers.
  expect(longer.summary().seedsRun % 2).toBe(0);
});

test('a test that covers a coverage point in none of ten times its seeds fails, and names the point', async () => {
  const result = await run({ coveragePoints: ['the moon is full'] });
  const message = 'No property was violated, but 20 seeds did not cover: the moon is full.';
  expect(result.smallestFailure).toEqual({
    seed: SEED_BASE + 19,
    failure: { verdict: 'stuck', property: 'coverage', message },
  });
  expect(result.summary().seedsRun).toBe(20);
});

test('fewer seeds than in the catalogue need not cover anything', async () => {
  const result = await run({ coveragePoints: ['the moon is full'] }, 1);
  expect([result.verdict(), result.summary().seedsRun]).toEqual(['pass', 1]);
});
