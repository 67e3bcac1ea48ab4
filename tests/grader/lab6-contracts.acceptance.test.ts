/**
 * Goal: a failure of lab6 names the function with the mistake, and a safe mistake fails only its own test. Method: run
 * written mutants against the scripted tests, with and without the contracts.
 */
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { testById } from '#grader/catalogue/suites';
import { type CheckedRun, CheckedSolution } from '#grader/diagnosis/contracts/checked-solution';
import { readMutantsFolder } from '#grader/mutants/mutants-file';
import { PROJECT_ROOT } from '#grader/root';
import { newLoader } from '#grader/worker/run-task';
import type { PartFolders } from '#grader/worker/task';
import { runScenario } from '#harness/scenario/run-scenario';

import { withVariations } from './variations';

function withMutant<Result>(id: string, use: (folders: PartFolders) => Promise<Result>): Promise<Result> {
  const folder = id.split('/')[0]!;
  const mutants = readMutantsFolder(join(PROJECT_ROOT, 'grader/parts', folder, 'mutants'));
  return withVariations([{ id, folder, edits: mutants.find((mutant) => mutant.id === id)!.edits }], use);
}

function testOf(mutant: string, name: string): SimulatedTest {
  return testById(`${mutant.split('/')[0]}/${name}`, EDITION) as SimulatedTest;
}

function checkedRun(mutant: string, name: string): Promise<CheckedRun> {
  return withMutant(mutant, (folders) => {
    const solution = new CheckedSolution(folders, (compile) => newLoader(folders, EDITION, compile));
    return solution.run(testOf(mutant, name), { seed: 1, keepEvents: true });
  });
}

test.each([
  ['lab6a/text-decoder-drops-mark', 'texts-in-keys', '`decodeKeyValue` did not return the value that was encoded'],
  ['lab6a/decimals-lose-zeros', 'stored-rows', '`encodeRow` returned the same bytes for two different rows'],
  ['lab6a/missing-columns-are-null', 'stored-rows', '`decodeRow` did not return the row that was encoded'],
  ['lab6a/last-index-first', 'inserts', '`insertRow` did not return the first other row that is in the way'],
  ['lab6b/update-keeps-old-entry', 'entry-changes', '`entryChange` left an entry in the index that belongs to no row'],
  ['lab6b/backfill-ends-at-ff', 'backfilled-rows', '`backfillIndex` returned although it had not read all keys'],
  ['lab6b/batch-shrinks-by-one', 'rows-that-change', '`backfillIndex` did not shrink its batch to one row'],
  ['lab6b/job-removed-later', 'job-steps', '`runIndexJob` made the index public, but left its job in the schema'],
  ['lab6c/locks-ignored', 'oldest-lock', '`RegionFeed.next` promised a timestamp at which a locked key can'],
  ['lab6c/duplicates-added', 'ranges', '`ChangeMerger.add` kept a change that an earlier answer had added'],
  ['lab6c/one-timestamp-for-all', 'ranges', '`ChangeMerger.resolvedIn` did not return the timestamp'],
  ['lab6c/copier-tries-again', 'copied-once', '`copyChanges` did not reject with the error that it had got'],
])('with %s, the test %s blames only the function with the mistake', async (mutant, name, claim) => {
  const { clues, seen } = await checkedRun(mutant, name);
  expect(clues[0]?.claim).toContain(claim);
  const blamed = new Set(seen!.broken.filter(({ isEcho }) => !isEcho).map((clause) => clause.name));
  expect([...blamed]).toEqual([claim.split('`')[1]]);
});

test('an entry with its old handle marks the line that writes it, after only the calls of the case', async () => {
  const { clues, trace } = await checkedRun('lab6a/entry-keeps-old-handle', 'updates');
  expect(clues.map(({ claim }) => claim)).toEqual([
    '`updateRow` left the old handle in an entry that keeps its key',
    'This is the call of `put`.',
  ]);
  const called = new Set(trace.flatMap(({ kind, data }) => (kind === 'call' ? [data.method] : [])));
  expect([...called]).toEqual(['insertRow', 'updateRow']);
});

test('a wrong order of keys is not blamed in a test that does not depend on it', async () => {
  expect((await checkedRun('lab6a/null-comes-last', 'inserts')).clues).toEqual([]);
});

test('a resolved timestamp that is safe but early is shown beside the allowed range', async () => {
  const [clue] = (await checkedRun('lab6c/promise-with-margin', 'oldest-lock')).clues;
  expect(clue).toMatchObject({ comparison: [{ expected: '100 to 101', yours: '91' }] });
});

test.each([
  ['lab6a/update-writes-everything', ['updates', 'failed-reads', 'random-changes']],
  ['lab6c/promise-with-margin', ['oldest-lock', 'meanwhile', 'copies']],
])('the safe mistake %s fails only the first of the tests %j', async (mutant, names) => {
  const failing = await withMutant(mutant, async (folders) => {
    const options = { seed: 1, code: newLoader(folders, EDITION), keepEvents: false };
    const failed: string[] = [];
    for (const name of names) if ((await runScenario(testOf(mutant, name), options)).failure) failed.push(name);
    return failed;
  });
  expect(failing).toEqual([names[0]]);
});
