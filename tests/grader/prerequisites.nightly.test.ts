/**
 * Goal: the introduction of each lab page lists all earlier parts that the page's tests depend on. Method: grade the
 * part with the reference solution for this part and for the listed ones, and with stubs for all other parts.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { runTests } from '#grader/run/run-tests';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { PARTS } from '#kit/parts';

jest.setTimeout(600_000);

/**
 * The maximum number of seeds per test. With so few seeds, the grader does not check that a test has reached the
 * situations that it must cover.
 */
const SEEDS_MAX = 3;

let pool: GradePool;
beforeAll(() => void (pool = makePool(2)));
afterAll(() => pool.close());

function assumedBy(page: string): string[] {
  const [beginning] = readFileSync(join(PROJECT_ROOT, 'docs', `${page}.md`), 'utf8').split('\n## ');
  return [...beginning!.matchAll(/--assume ([\w,]+)/g)].map(([, parts]) => parts!);
}

test.each(PARTS)('the tests of $name need only the parts that its page assumes', async ({ name, folder, page }) => {
  const { parts, tests } = select({ parts: [name] }, EDITION);
  const { assumed } = select({ parts: [name], assume: [folder, ...assumedBy(page)].join(',') }, EDITION);
  // Skip the tests that explore all states. They call the same functions as the other tests of their part, and take
  // longer than all of those together.
  const others = tests.filter(({ test: { id } }) => !id.includes('/explored'));
  const plans = others.map((plan) => ({ ...plan, seeds: Math.min(plan.seeds, SEEDS_MAX) }));
  const runs = await runTests(pool, foldersFor(findSolution('labs', EDITION), parts, assumed), plans, {
    course: EDITION,
    confirm: false,
  });
  expect(
    runs.flatMap((run) => (run.verdict() === 'pass' ? [] : `${run.test.id}: ${run.smallestFailure?.failure?.message}`)),
  ).toEqual([]);
});
