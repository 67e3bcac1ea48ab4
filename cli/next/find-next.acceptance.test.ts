/** Goal: `next` shows a shrunk failure. Method: let it remember two failures, and then ask for the second one. */
import { EDITION } from '#grader/catalogue/course';
import { RememberedResults } from '#grader/remembered/remembered-results';
import { select } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import { breakReference, inDelete } from '#grader/run/testing/broken-solution';

import { findNext } from './find-next';

const { folder, discard } = inDelete("return { error: '' };");
afterAll(discard);

test('a remembered failure that was not shrunk runs again, once', async () => {
  // The real cache is unused in CI, and after any write to TypeKV's files, as when another test's npx sets a mode.
  const saved = new Map<string, TestResult>();
  jest.spyOn(RememberedResults.prototype, 'of').mockImplementation(({ test }) => saved.get(test.id));
  jest.spyOn(RememberedResults.prototype, 'save').mockImplementation((_, results) => {
    for (const result of results) saved.set(result.id, result);
  });
  const { tests } = select({ parts: ['lab1'], test: ['lab1/delete', 'lab1/column-families-apart'], seeds: 1 });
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

test('if a scripted test fails, no simulation of its task runs, and the failure has what the code printed', async () => {
  const solution = breakReference({
    'raw-api.ts': (text) =>
      text.replace(/function rawPut.*\n/, "$&console.log(request.key); throw new Error('mine');\n"),
  });
  const save = jest.spyOn(RememberedResults.prototype, 'save').mockImplementation(() => undefined);
  jest.spyOn(RememberedResults.prototype, 'of').mockReturnValue(undefined);
  const { parts, tests } = select({ parts: ['lab1'], test: ['acknowledged-survives-crash', 'put-then-get'] });
  const options = { course: EDITION, tests, workers: 1, grading: () => undefined };
  const first = await findNext({ name: 'labs', folder: solution.folder }, parts, options).finally(solution.discard);
  expect(save.mock.lastCall![1].map(({ id }) => id)).toEqual(['lab1/put-then-get']);
  expect(first!.failure!.printed).toEqual([expect.stringMatching(/^".*"$/)]);
});
