import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';

test('the simulation of reads passes while lab5a has its stubs, also with the seeds that draw transfers', async () => {
  const { parts, tests } = select({ parts: ['lab5b'], test: 'lab5b/simulated-reads', seeds: 20 }, EDITION);
  const reference = foldersFor(findSolution('reference', EDITION), parts, new Set());
  const folders = { ...reference, lab5a: join(PROJECT_ROOT, 'labs', 'lab5a') };
  const pool = makePool(1);
  const runs = await runTests(pool, folders, tests, { course: EDITION, confirm: false }).finally(() => pool.close());
  expect(runs.map((run) => run.verdict())).toEqual(['pass']);
});
