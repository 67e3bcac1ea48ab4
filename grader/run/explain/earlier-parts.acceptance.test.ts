/**
 * Goal: a failure names an earlier part only if that part can have caused it. Method: grade copies of the reference.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { RememberedResults } from '#grader/remembered/remembered-results';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import { breakReference } from '#grader/run/testing/broken-solution';

import { EarlierParts } from './earlier-parts';

let pool: GradePool;
beforeAll(() => (pool = makePool(1)));
afterAll(() => pool.close());

const IN_LAB3C = ['lab3c/region-heartbeat.ts', 'return true;', 'return false;'];
const IN_LAB4A = ['lab4a/mvcc.ts', "batch.push({ type: 'delete', cf: 'lock', key: lockKey(key) });", ''];
const IN_LAB4B = ['lab4b/commit.ts', 'deleteLock(transaction, key);', ''];

/** Grades lab4b/commit with these bugs. Returns the earlier test, and the tests that were remembered meanwhile. */
async function grade(...bugs: string[][]) {
  const { folder, discard } = breakReference({});
  for (const [file, from, to] of bugs) {
    const text = readFileSync(join(folder, file!), 'utf8');
    expect(text).toContain(from);
    writeFileSync(join(folder, file!), text.replace(from!, to!));
  }
  const solution = { name: 'labs', folder };
  const { parts, tests } = select({ parts: ['lab4b'], test: 'commit-repeated', seeds: 1 }, EDITION);
  const folders = foldersFor(solution, parts, new Set());
  const remembered = new RememberedResults(solution, folders, EDITION);
  const saved: string[] = [];
  remembered.save = (_, results) => void saved.push(...results.map(({ id }) => id));
  const earlierParts = new EarlierParts(pool, folders, { course: EDITION, solution, assumed: new Set() }, remembered);
  const [run] = await runTests(pool, folders, tests, { course: EDITION, earlierParts });
  discard();
  expect(run!.verdict()).toBe('violation');
  return { earlierTest: run!.earlierTest, saved };
}

test('a bug in an earlier part is traced to a test of that part', async () => {
  expect((await grade(IN_LAB4A)).earlierTest).toMatch(/^lab4a\//);
});

test('a failing part whose code has not run is not blamed, and the passes of the others are remembered', async () => {
  const { earlierTest, saved } = await grade(IN_LAB3C, IN_LAB4B);
  expect(earlierTest).toBeUndefined();
  expect(saved).toContainEqual(expect.stringMatching(/^lab4a\//));
  expect(saved).not.toContainEqual(expect.stringMatching(/^lab3c\//));
});
