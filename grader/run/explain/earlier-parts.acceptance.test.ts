/**
 * Goal: a failure names an earlier part only if that part can have caused it. Method: grade copies of the reference.
 */
import { EDITION } from '#grader/catalogue/course';
import { RememberedResults } from '#grader/result-cache/remembered-results';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import { type Replacement, withReplacements } from '#grader/run/testing/broken-solution';

import { EarlierParts } from './earlier-parts';

let pool: GradePool;
beforeAll(() => (pool = makePool(1)));
afterAll(() => pool.close());

const IN_LAB3C: Replacement = ['lab3c/region-heartbeat.ts', 'return true;', 'return false;'];
const IN_LAB4A: Replacement = ['lab4a/mvcc.ts', "batch.push({ type: 'delete', cf: 'lock', key: lockKey(key) });", ''];
/** An exception breaks no clause. */
const IN_LAB4B: Replacement = ['lab4b/commit.ts', 'deleteLock(transaction, key);', 'throw new Error();'];
const IN_LAB2AA: Replacement = [
  'lab2a/election.ts',
  'message.from, { reject: true }',
  'message.from, { reject: false }',
];
const IN_LAB2AB: Replacement = [
  'lab2a/log.ts',
  'function append(log: LogState, entries: readonly Entry[]): void {',
  'function append(log: LogState, entries: readonly Entry[]): void { return;',
];
const IN_LAB2B: Replacement = ['lab2b/propose.ts', 'regionId, undefined)', 'regionId, leaderPeer)'];

/** Grades a test with these bugs. Returns the earlier test, and the tests that were remembered meanwhile. */
async function grade(testId: string, ...bugs: Replacement[]) {
  const { folder, discard } = withReplacements(bugs);
  const solution = { name: 'labs', folder };
  const { parts, tests } = select({ parts: [testId.split('/')[0]!], test: testId, seeds: 1 }, EDITION);
  const folders = foldersFor(solution, parts, new Set());
  const remembered = new RememberedResults(solution, folders, EDITION);
  const saved: string[] = [];
  remembered.save = (_, results) => void saved.push(...results.map(({ id }) => id));
  const earlierParts = new EarlierParts(pool, folders, { course: EDITION, solution, assumed: new Set() }, remembered);
  const [run] = await runTests(pool, folders, tests, { course: EDITION, earlierParts });
  discard();
  expect(run!.verdict()).not.toBe('pass');
  return { earlierTest: run!.earlierTest, saved };
}

test('a bug in an earlier part is traced to a test of that part', async () => {
  expect((await grade('lab4b/commit-repeated', IN_LAB4A)).earlierTest).toMatch(/^lab4a\//);
});

test('a failing part whose code has not run is not blamed, and the passes of the others are remembered', async () => {
  const { earlierTest, saved } = await grade('lab4b/commit-repeated', IN_LAB3C, IN_LAB4B);
  expect(earlierTest).toBeUndefined();
  expect(saved).toContainEqual(expect.stringMatching(/^lab4a\//));
  expect(saved).not.toContainEqual(expect.stringMatching(/^lab3c\//));
});

test('if a clause of this part is broken, an unrelated bug in an earlier part is not blamed', async () => {
  expect((await grade('lab2b/follower-refuses', IN_LAB2AA, IN_LAB2B)).earlierTest).toBeUndefined();
});

test('of two parts that share a file, only the one with the broken function is blamed', async () => {
  expect((await grade('lab2ab/simulated-replication', IN_LAB2AA, IN_LAB2AB)).earlierTest).toBeUndefined();
  expect((await grade('lab2b/follower-refuses', IN_LAB2AA, IN_LAB2AB)).earlierTest).toMatch(/^lab2ab\//);
});

test('a test of the part with the broken function is not named if it fails for another mistake', async () => {
  const inTermAt: Replacement = [
    'lab2a/log.ts',
    '- 1]?.term;',
    '- 1]?.term ?? (index > log.snapshotIndex ? 0 : undefined);',
  ];
  expect((await grade('lab2ab/log-functions', IN_LAB2AA, inTermAt)).earlierTest).toBeUndefined();
});
