/** Goal: the production suite passes with the reference, and works with a solution that has only labs 1 to 4. */
import { cpSync } from 'node:fs';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { runTypekv } from '../cli/testing/run-typekv';
import { COVERAGE_POINTS } from '#cluster/coverage';
import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { requiredCoverage } from '#grader/run/coverage';
import { makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import { folderForFile } from '#harness/testing/fixtures';
import { PARTS } from '#kit/parts';

const home = folderForFile();

describe('the reference', () => {
  const { parts, tests } = select({ parts: ['production'] }, EDITION, EDITION.suites);
  const folders = foldersFor(findSolution('reference', EDITION), parts, new Set());
  const pool = makePool(1);
  afterAll(() => pool.close());

  test('has tests that require every coverage point', () => {
    const required = tests.flatMap(({ test }) => requiredCoverage(test, folders));
    expect(required).toEqual(expect.arrayContaining([...COVERAGE_POINTS]));
  });

  test.each(tests)('passes the default seeds of $test.id, which cover its points', async (plan) => {
    const [run] = await runTests(pool, folders, [plan], { course: EDITION, confirm: false });
    expect([run!.smallestFailure, run!.uncovered()]).toEqual([undefined, []]);
  });
});

test('a solution with labs 1 to 4 and the stubs of the optional parts passes a seed', async () => {
  const solution = join(home, 'solution');
  for (const { folder, optional } of PARTS) {
    const source = join(PROJECT_ROOT, optional === true ? 'labs' : 'reference', folder);
    cpSync(source, join(solution, folder), { recursive: true });
  }
  const options = ['--seed', '1', '--workers', '1', '--no-type-check', '--report', home];
  const { status, stdout } = await runTypekv('grade', 'production', '--solution', solution, ...options);
  expect(stdout).toContain('production: pass');
  expect(status).toBe(EXIT.pass);
});
