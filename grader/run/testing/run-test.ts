import { EDITION } from '#grader/catalogue/course';
import type { GradePool } from '#grader/run/make-pool';
import { type SelectOptions, select } from '#grader/run/plan/plan';
import { runTests } from '#grader/run/run-tests';
import { foldersFor } from '#grader/run/plan/solution';
import type { TestRun } from '#grader/run/test-run';

/** Runs one graded test of lab1 on a shared pool. */
export async function runTest(
  pool: GradePool,
  folder: string,
  test: string,
  seeds: Pick<SelectOptions, 'seed' | 'seeds'> = {},
): Promise<TestRun> {
  const folders = foldersFor({ name: folder, folder }, EDITION.partsNamed('lab1')!, new Set());
  const { tests } = select({ parts: ['lab1'], test, ...seeds }, EDITION);
  const [run] = await runTests(pool, folders, tests, { course: EDITION });
  return run!;
}
