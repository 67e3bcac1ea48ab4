/**
 * Goal: the result of a test does not depend on the order in which its seeds run. Method: grade mutants that fail at
 * different seeds with various seeds first. Compare with one worker that runs the seeds in sequence until one fails.
 */
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { injectMutant } from '#grader/mutants/inject-mutant';
import { findMutants } from '#grader/mutants/mutants';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { runTests } from '#grader/run/run-tests';
import type { PartFolders, SeedsResult } from '#grader/worker/task';
import { folderForFile } from '#harness/testing/fixtures';
import { combineHashes } from '#harness/trace/hash';

import { type PlannedTest, select } from './plan';
import { foldersFor } from './solution';
const folder = folderForFile();

let pool: GradePool;
beforeAll(() => void (pool = makePool(2)));
afterAll(() => pool.close());

async function oneAfterTheOther({ test, firstSeed, seeds }: PlannedTest, folders: PartFolders): Promise<unknown> {
  const end = await pool.submit({ kind: 'seeds', testId: test.id, folders, firstSeed, seeds }).end;
  const { runs, failure } = (end as { result: SeedsResult }).result;
  return {
    seed: runs.at(-1)!.seed,
    failure,
    seedsRun: runs.length,
    traceHash: combineHashes(runs.map((run) => run.traceHash)),
  };
}

test.each([
  ['lab1/batch-first-change-wins', 'lab1/batch-in-order', 1],
  ['lab1/batches-unsynced', 'lab1/acknowledged-survives-crash', 3],
  ['lab1/scan-sorted-as-text', 'lab1/like-an-ordered-map', 9],
  ['lab1/cache-keyed-by-short-hex', 'lab1/like-an-ordered-map', 21],
  ['lab2a/hard-state-taken-at-advance', 'lab2ac/simulated-host', 3],
  ['lab2b/leader-answers-reads-at-once', 'lab2b/cut-off-leader-reads', 1],
])('%s fails %s at seed %i, whichever seeds run first', async (mutant, id, seed) => {
  const solution = join(folder, mutant);
  const injected = findMutants().find(({ id }) => id === mutant)!;
  expect(injectMutant(injected, solution)).toBeUndefined();
  const [part] = id.split('/');
  const folders = foldersFor(
    { name: mutant, folder: join(solution, 'reference') },
    EDITION.partsNamed(part!)!,
    new Set(),
  );
  const [plan] = select({ parts: [part!], test: id }, EDITION).tests;
  const expected = await oneAfterTheOther(plan!, folders);
  expect(expected).toMatchObject({ seed, failure: { message: expect.any(String) as string } });
  for (const failedSeed of [undefined, seed, seed + 1, plan!.seeds]) {
    const [run] = await runTests(pool, folders, [{ ...plan!, failedSeed }], { course: EDITION, confirm: false });
    const { seedsRun, traceHash } = run!.summary();
    expect({ ...run!.smallestFailure, seedsRun, traceHash }).toEqual(expected);
  }
});
