/** Goal: a test or a grade that uses more CPU time than its budget is ended, and the results say so. */
import { EDITION } from '#grader/catalogue/course';
import { CpuBudget } from '#harness/workers/pool/cpu-budget';

import { gradeBudget, testBudget } from './budgets';
import { makePool } from './make-pool';
import { select } from './plan/plan';
import { runTests } from './run-tests';
import { findSolution, foldersFor } from './plan/solution';

const folders = foldersFor(findSolution('reference', EDITION), EDITION.partsNamed('lab1')!, new Set());

test('more seeds than in the catalogue have a larger budget, in proportion; fewer seeds have the same', () => {
  const [plan] = select({ parts: ['lab1'], test: 'delete' }, EDITION).tests;
  const withSeeds = (seeds: number): number => testBudget({ ...plan!, seeds }).seconds;
  expect([withSeeds(1), withSeeds(plan!.seeds), withSeeds(plan!.seeds * 10)]).toEqual([300, 300, 3_000]);
  expect(gradeBudget([plan!]).seconds).toBe(3_600);
});

test('a test that the budget of the grade does not reach fails with the property cpu time, and says why', async () => {
  const pool = makePool(1);
  const budget = new CpuBudget('grade', 0.01);
  const runs = await runTests(pool, folders, select({ parts: ['lab1'], seeds: 2 }, EDITION).tests.slice(0, 4), {
    course: EDITION,
    budget,
  });
  pool.close();
  // The last test starts when the budget is already used up.
  const { failure } = runs.at(-1)!.smallestFailure!;
  expect([failure.verdict, failure.property]).toEqual(['crash', 'cpu time']);
  expect(failure.message).toContain('the CPU time of the whole grade, 0.01 s');
  expect(budget.usedSeconds).toBeGreaterThan(0.01);
});

test('the CPU time of a test is counted, whether it passes or fails', async () => {
  const pool = makePool(1);
  const [run] = await runTests(pool, folders, select({ parts: ['lab1'], test: 'delete' }, EDITION).tests, {
    course: EDITION,
  });
  pool.close();
  expect(run!.verdict()).toBe('pass');
  expect(run!.budget.usedSeconds).toBeGreaterThan(0);
});
