/** Goal: a guess names the faulty function, and only when it may. Method: grade one test of a copy of the reference. */
import { type Course, EDITION } from '#grader/catalogue/course';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import { breakReference } from '#grader/run/testing/broken-solution';

import { guesser } from './guesser';

const solution = breakReference({
  'raw-api.ts': (text) => text.replace('pairs.length < request.limit', 'pairs.length <= request.limit'),
});
let pool: GradePool;
beforeAll(() => (pool = makePool(1)));

afterAll(() => {
  pool.close();
  solution.discard();
});

async function grade(course: Course): Promise<TestRun> {
  const { parts, tests } = select({ parts: ['lab1'], test: 'scan-bounds', seeds: 1 }, EDITION);
  const folders = foldersFor({ name: 'labs', folder: solution.folder }, parts, new Set());
  const [run] = await runTests(pool, folders, tests, { course: EDITION, guess: guesser(pool, course) });
  return run!;
}

test('the guess names the function with the wrong comparison, and changes nothing else', async () => {
  const guessed = await grade(EDITION);
  expect(guessed.guess).toMatchObject({ kind: 'guess', place: { function: 'scan' } });
  const plain = await grade(EDITION.with({ guesses: false }));
  expect(plain.guess).toBeUndefined();
  expect([guessed.summary(), guessed.smallestFailure]).toEqual([plain.summary(), plain.smallestFailure]);
});
