/**
 * Goal: a solution that was written for the latest release keeps its points. Method: grade its reference with two
 * seeds. To save time, skip the explorations, and run only those simulations that inject every kind of fault.
 * A part that loads only unchanged files needs no run, because `tests/grader/reference-checks.ts` grades that code.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

import { EDITION } from '#grader/catalogue/course';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { type Files, readFiles } from '#grader/mutants/files';
import { PROJECT_ROOT } from '#grader/root';
import { makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import { COURSE_PARTS } from '#kit/parts';
import { treeFiles } from '#server/system/list-files';
import { PROGRAMS } from '#tools/release/releases';

const pool = makePool(1);
afterAll(() => pool.close());

/** The ids of the tests that the released solution rightly fails, each with the bug that the test finds. */
const LOST: Readonly<Record<string, string>> = {};

const isQuick = (test: GradedTest): boolean =>
  test.kind === 'real' || test.method === 'scripted' || test.id.endsWith('/everything');

const RELEASED_SOLUTION = PROGRAMS.restoreForTests('solution');
const PARTS = EDITION.parts.filter(({ folder }) => existsSync(join(RELEASED_SOLUTION, folder))).map(({ name }) => name);

function sourcesOf(solution: string, folder: string): Files {
  const paths = treeFiles(solution, folder).filter((path) => !path.endsWith('.test.ts'));
  return readFiles(solution, paths);
}

function isUnchanged(folder: string): boolean {
  return isDeepStrictEqual(sourcesOf(RELEASED_SOLUTION, folder), sourcesOf(join(PROJECT_ROOT, 'reference'), folder));
}

test('the released solution has the four labs', () => {
  expect(PARTS).toEqual(expect.arrayContaining(COURSE_PARTS.map(({ name }) => name)));
});

test.each(PARTS)('the released solution keeps its points in %s, or equals the reference', async (part) => {
  const selection = select({ parts: [part], seeds: 2 }, EDITION);
  const folders = foldersFor(findSolution(RELEASED_SOLUTION, EDITION), selection.parts, new Set());
  if (Object.keys(folders).every(isUnchanged)) return;
  const quick = selection.tests.filter(({ test }) => isQuick(test));
  const runs = await runTests(pool, folders, quick, { course: EDITION, confirm: false });
  const failures = runs.filter((run) => run.verdict() !== 'pass' && !(run.test.id in LOST));
  expect(failures.map((run) => [run.test.id, run.smallestFailure])).toEqual([]);
  expect(runs.length).toBeGreaterThan(0);
});
