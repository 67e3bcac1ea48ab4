/**
 * Goal: a solution that was written for the latest release keeps its points. Method: grade its reference with two
 * seeds. To save time, skip the explorations, and run only those simulations that inject every kind of fault.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import { PROGRAMS } from '#tools/release/releases';

jest.setTimeout(600_000);

let pool: GradePool;
beforeAll(() => (pool = makePool(1)));
afterAll(() => pool.close());

/** The ids of the tests that the released solution rightly fails, each with the bug that the test finds. */
const LOST: Readonly<Record<string, string>> = {};

const isQuick = (test: GradedTest): boolean =>
  test.kind === 'real' || test.method === 'scripted' || test.id.endsWith('/everything');

const RELEASED_SOLUTION = PROGRAMS.restoreForTests('solution');
const PARTS = EDITION.parts.filter(({ folder }) => existsSync(join(RELEASED_SOLUTION, folder))).map(({ name }) => name);

test('the released solution keeps its points', async () => {
  const selection = select({ parts: PARTS, seeds: 2 }, EDITION);
  const folders = foldersFor(findSolution(RELEASED_SOLUTION, EDITION), selection.parts, new Set());
  const quick = selection.tests.filter(({ test }) => isQuick(test));
  const runs = await runTests(pool, folders, quick, { course: EDITION, confirm: false });
  const failures = runs.filter((run) => run.verdict() !== 'pass' && !(run.test.id in LOST));
  expect(failures.map((run) => [run.test.id, run.smallestFailure])).toEqual([]);
  expect(runs.length).toBeGreaterThan(PARTS.length);
});
