/** Goal: `next` shows a shrunk failure. Method: let it remember two failures, and then ask for the second one. */
import { EDITION } from '#grader/catalogue/course';
import { RememberedResults } from '#grader/result-cache/remembered-results';
import type { GradePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import { breakReference, inDelete } from '#grader/run/testing/broken-solution';
import { type GradeTask, NO_OUTPUT, type SeedsTask } from '#grader/worker/task';

import { FailureSearch } from './failure-search';
import { findNext } from './find-next';
import { tasksOfCourse } from './tasks';

const { folder, discard } = inDelete("return { error: '' };");
afterAll(discard);

test('a remembered failure that was not shrunk runs again, once', async () => {
  // The real cache is unused in CI, and after any write to TypeKV's files, as when another test's npx sets a mode.
  const saved = new Map<string, TestResult>();
  jest.spyOn(RememberedResults.prototype, 'of').mockImplementation(({ test }) => saved.get(test.id));
  jest.spyOn(RememberedResults.prototype, 'save').mockImplementation((_, results) => {
    for (const result of results) saved.set(result.id, result);
  });
  const { tests } = select({ parts: ['lab1'], test: ['lab1/delete', 'lab1/column-families-apart'], seeds: 1 }, EDITION);
  let grades = 0;
  const next = (plans: typeof tests): ReturnType<typeof findNext> =>
    findNext({ name: 'labs', folder }, EDITION.partsNamed('lab1')!, {
      course: EDITION,
      tests: plans,
      workers: 1,
      grading: () => grades++,
    });
  const first = await next(tests);
  const others = tests.filter(({ test }) => test.id !== first!.id);
  const [second, again] = [await next(others), await next(others)];
  expect([first, second, again].map((result) => result!.failure!.unshrunk)).toEqual([undefined, undefined, undefined]);
  expect(grades).toBe(2);
});

test('an earlier test that fails only at a later seed comes before a test whose first seed fails', async () => {
  const { parts, tests } = select(
    {
      parts: ['lab1'],
      test: ['lab1/delete', 'lab1/binary-data', 'lab1/batch-in-order'],
    },
    EDITION,
  );
  const failingSeeds: Record<string, number> = { 'lab1/delete': 3, 'lab1/binary-data': 1 };
  const seeds = new Set<string>();
  const submit = (task: GradeTask) => {
    const { testId, firstSeed } = task as SeedsTask;
    const ran = Array.from({ length: (task as SeedsTask).seeds }, (_, i) => firstSeed + i);
    const runs = ran.filter((seed) => seed <= (failingSeeds[testId] ?? Infinity));
    for (const seed of runs) seeds.add(`${testId} ${seed}`);
    const fails = runs.at(-1) === failingSeeds[testId];
    const result = {
      kind: 'seeds',
      runs: runs.map((seed) => ({ seed, events: 1, virtualMs: 1, cost: 1, traceHash: '0'.repeat(16) })),
      failure: fails ? { verdict: 'violation', property: 'raw api', message: '' } : undefined,
      covered: [],
      output: NO_OUTPUT,
    };
    return { end: Promise.resolve({ kind: 'done', result }), cancel: () => undefined };
  };
  const pool = { submit, runApart: async () => ({ kind: 'died', death: { kind: 'memory' } }) } as unknown as GradePool;
  jest.spyOn(RememberedResults.prototype, 'of').mockReturnValue(undefined);
  const code = { course: EDITION, solution: { name: 'labs', folder }, assumed: new Set<string>() };
  const search = new FailureSearch(code, parts, { takePool: () => pool, usesFailures: true, running: () => undefined });
  const first = await search.firstFailure(tasksOfCourse(parts, tests, EDITION)[0]!);
  expect([first!.id, first!.failure!.seed]).toEqual(['lab1/delete', 3]);
  expect([...seeds].filter((run) => run.includes('batch-in-order'))).toEqual(['lab1/batch-in-order 1']);
});

test('if a scripted test fails, no simulation runs, and the failure has the printed lines', async () => {
  const solution = breakReference({
    'raw-api.ts': (text) =>
      text.replace(/function rawPut.*\n/, "$&console.log(request.key); throw new Error('mine');\n"),
  });
  const save = jest.spyOn(RememberedResults.prototype, 'save').mockImplementation(() => undefined);
  jest.spyOn(RememberedResults.prototype, 'of').mockReturnValue(undefined);
  const { parts, tests } = select({ parts: ['lab1'], test: ['acknowledged-survives-crash', 'put-then-get'] }, EDITION);
  const options = { course: EDITION, tests, workers: 1, grading: () => undefined };
  const first = await findNext({ name: 'labs', folder: solution.folder }, parts, options).finally(solution.discard);
  expect(save.mock.lastCall![1].map(({ id }) => id)).toEqual(['lab1/put-then-get']);
  expect(first!.failure!.printed).toEqual([expect.stringMatching(/^".*"$/)]);
});
