/** Goal: a story comes before the other tests, and changes no result. Method: grade a broken lab1 with one worker. */
import { EDITION } from '#grader/catalogue/course';
import { makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { type RunTestsOptions, runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import { inDelete } from '#grader/run/testing/broken-solution';

const solution = inDelete("return { error: '' };");
const pool = makePool(1);
afterAll(() => {
  pool.close();
  solution.discard();
});

async function grade(options: Partial<RunTestsOptions>): Promise<unknown[]> {
  const { parts, tests } = select({ parts: ['lab1'], test: ['delete', 'like-an-ordered-map'], seeds: 2 }, EDITION);
  const folders = foldersFor({ name: 'labs', folder: solution.folder }, parts, new Set());
  const runs = await runTests(pool, folders, tests, { course: EDITION, ...options });
  return runs.map((run) => [run.summary(), run.smallestFailure]);
}

test('the first failure is explained once, before the next test runs, and the results stay the same', async () => {
  const told: string[] = [];
  const previewed = ({ test, explanation }: TestRun) => void told.push(`${test.id}: ${explanation!.verdict}`);
  const progressed = ({ test }: TestRun) => void told.push(test.id);
  expect(await grade({ previewed, progressed })).toEqual(await grade({}));
  expect([...new Set(told)]).toEqual(['lab1/delete', 'lab1/delete: violation', 'lab1/like-an-ordered-map']);
});
