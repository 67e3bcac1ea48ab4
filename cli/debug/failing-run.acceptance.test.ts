import { EDITION } from '#grader/catalogue/course';
import { type BrokenSolution, breakReference } from '#grader/run/testing/broken-solution';
import { type Selection, select } from '#grader/run/plan/plan';

import { debuggedRun } from './debugged-run';
import { asInGrade, withFailingRun } from './failing-run';

let solution: BrokenSolution;
beforeAll(
  () => (solution = breakReference({ 'raw-api.ts': (text) => text.replace('notFound: true', 'notFound: false') })),
);
afterAll(() => solution.discard());

const runOf = ({ tests }: Selection) => tests.map(({ test, firstSeed }) => [test.id, firstSeed]);

test('without a seed, the run is the failure that a grade shows first', async () => {
  const selection = select({ parts: ['lab1'], test: 'missing' }, EDITION);
  expect(runOf(await withFailingRun(selection, solution.folder))).toEqual([['lab1/missing-and-empty', 1]]);
});

test('if every test passes, the selection stays as it was', async () => {
  const selection = select({ parts: ['lab1'], test: 'put-then-get' }, EDITION);
  expect(await withFailingRun(selection, solution.folder)).toBe(selection);
});

test('a test that only calls functions is refused, with the command for a breakpoint', async () => {
  const selection = select({ parts: ['lab2ab'], test: 'log-functions', seed: 1 }, EDITION);
  await expect(asInGrade(debuggedRun(selection, 'reference'), selection, 'reference')).rejects.toThrow(
    'npx typekv grade lab2ab --test log-functions --seed 1 --solution reference --in-process',
  );
});
