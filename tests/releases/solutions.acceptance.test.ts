/** Goal: a solution that was written for a release still compiles. `solutions.grader.test.ts` checks its points. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { cacheFolder, unfinishedName } from '#grader/cache-folder';
import { EDITION } from '#grader/catalogue/course';
import { PROJECT_ROOT } from '#grader/root';
import { compilerCommand } from '#grader/run/compiler';
import { select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { startTypeCheck } from '#grader/run/type-check';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { discardFiles } from '#server/system/files';
import { RELEASES } from '#tools/release/names';

jest.setTimeout(600_000);

/** Has a folder per release. It is inside the project, so that the compiler resolves imports such as `#kit/bytes`. */
const restored = join(cacheFolder('releases'), unfinishedName('solutions'));
for (const release of RELEASES) RELEASED_FILES.restore(release, join(restored, release));
afterAll(() => discardFiles(restored));

test('the type check accepts the solution of the first release', async () => {
  const { parts } = select({ parts: ['lab1', 'lab2'] }, EDITION);
  const folders = foldersFor(findSolution(join(restored, 'first'), EDITION), parts, new Set());
  expect(await startTypeCheck(folders, parts).errors()).toEqual([]);
});

test("the solutions of all later releases compile with today's kit and stubs", () => {
  const later = RELEASES.filter((release) => release !== 'first');
  const project = {
    extends: join(PROJECT_ROOT, 'tsconfig.json'),
    compilerOptions: { incremental: false, tsBuildInfoFile: null },
    include: later.map((release) => `${release}/lab*/**/*`),
  };
  writeFileSync(join(restored, 'tsconfig.json'), JSON.stringify(project));
  const [program, ...first] = compilerCommand();
  const { status, stdout } = spawnSync(program, [...first, '-p', restored], { encoding: 'utf8' });
  expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
});
