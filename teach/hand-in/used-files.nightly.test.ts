/** Goal: no late change of a file that a grade runs goes unnoticed. Method: grade with stubs in all other folders. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';

import { EARLIER_FOLDERS } from './used-files';

jest.setTimeout(600_000);

test.each(Object.entries(EARLIER_FOLDERS))('%s needs no earlier folder besides %j', async (own, earlier) => {
  const folder = mkdtempSync(join(tmpdir(), 'typekv-test-'));
  const pool = makePool(2);
  try {
    cpSync(join(PROJECT_ROOT, 'labs'), folder, { recursive: true });
    for (const name of [own, ...earlier])
      cpSync(join(PROJECT_ROOT, 'reference', name), join(folder, name), { recursive: true });
    const { parts, assumed, tests } = select({ parts: [own], seeds: 1 }, EDITION);
    const runs = await runTests(pool, foldersFor({ name: 'labs', folder }, parts, assumed), tests, { course: EDITION });
    expect(runs.filter((run) => run.verdict() !== 'pass').map(({ test }) => test.id)).toEqual([]);
  } finally {
    pool.close();
    rmSync(folder, { recursive: true });
  }
});
