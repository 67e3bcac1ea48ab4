/**
 * Goal: a solution that was written for a release keeps its points. Method: grade the reference solution of each
 * release with two seeds. To save time, skip the explorations, and run only those simulations that inject every kind of
 * fault. Also skip a part that has the same code as in today's reference, which has its own test, or in another
 * release.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { PROJECT_ROOT } from '#grader/root';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { runTests } from '#grader/run/run-tests';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { PART_FOLDERS } from '#kit/parts';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { RELEASES } from '#tools/release/names';

import { compiledCode, partsWithNewCode } from './released-code';

jest.setTimeout(600_000);

let pool: GradePool;
beforeAll(() => (pool = makePool(1)));
afterAll(() => pool.close());

/** Has a folder per release. */
const restored = makeTemporaryFolder('typekv-solutions-');
for (const release of RELEASES) RELEASED_FILES.restore(release, join(restored, release));
afterAll(() => discardFiles(restored));

const REJECTED_EARLIER = 'If a member rejects an earlier request and then grants its vote, the vote does not count.';

/** The tests that a released solution rightly fails, each with the bug that the test finds. */
const LOST: Readonly<Record<string, string>> = {
  'first: lab2aa/majority-of-votes': REJECTED_EARLIER,
  'first: lab2aa/election-rules': REJECTED_EARLIER,
};

const isQuick = (test: GradedTest): boolean =>
  test.kind === 'real' || test.method === 'scripted' || test.id.endsWith('/everything');

const REFERENCE = new Map(PART_FOLDERS.map((part) => [part, compiledCode(join(PROJECT_ROOT, 'reference', part))]));

const covered = new Set<string>();

/** The parts that the release has written differently, and that no earlier grade has covered. */
function changedParts(release: string): string[] {
  const present = PART_FOLDERS.filter((folder) => existsSync(join(restored, release, folder)));
  const folders = Object.fromEntries(present.map((folder) => [folder, join(restored, release, folder)]));
  const changed = present.filter((folder) => compiledCode(folders[folder]!) !== REFERENCE.get(folder));
  const parts = EDITION.parts.filter(({ folder }) => changed.includes(folder)).map(({ name }) => name);
  return partsWithNewCode(parts, folders, covered);
}

const CHANGED = RELEASES.map((release) => [release, changedParts(release)] as const).filter(
  ([, parts]) => parts.length > 0,
);

test('the first release has other code in lab2a', () => {
  expect(CHANGED).toContainEqual(['first', expect.arrayContaining(['lab2aa', 'lab2ab', 'lab2ac'])]);
});

test.each(CHANGED)('the solution of release %s keeps its points in %j', async (release, parts) => {
  const selection = select({ parts, seeds: 2 }, EDITION);
  const solution = findSolution(join(restored, release), EDITION);
  const quick = selection.tests.filter(({ test }) => isQuick(test));
  const runs = await runTests(pool, foldersFor(solution, selection.parts, new Set()), quick, {
    course: EDITION,
    confirm: false,
  });
  const failures = runs.filter((run) => run.verdict() !== 'pass' && !(`${release}: ${run.test.id}` in LOST));
  expect(failures.map((run) => [run.test.id, run.smallestFailure])).toEqual([]);
  expect(runs.length).toBeGreaterThanOrEqual(parts.length);
});
