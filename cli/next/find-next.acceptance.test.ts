/** Goal: `next` shows a shrunk failure. Method: let it remember two failures, and then ask for the second one. */
import { EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import { inDelete } from '#grader/run/testing/broken-solution';

import { findNext } from './find-next';

const { folder, discard } = inDelete("return { error: '' };");
afterAll(discard);

test('a remembered failure that was not shrunk runs again, once', async () => {
  // Continuous integration remembers nothing.
  process.env = { ...process.env, CI: '' };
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
