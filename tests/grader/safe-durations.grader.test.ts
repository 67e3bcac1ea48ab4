/**
 * Goal: in lab5, a duration that is safe but misses its bound fails only the small test of that bound. Method: run the
 * scripted tests of the part on each mutant with the label `detail`.
 */
import { EDITION } from '#grader/catalogue/course';
import { testsOf } from '#grader/catalogue/suites';
import { findMutants } from '#grader/mutants/mutants';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import { newLoader } from '#grader/worker/run-task';
import type { PartFolders } from '#grader/worker/task';
import { runScenario } from '#harness/scenario/run-scenario';
import { PARTS } from '#kit/parts';

import { withVariations } from './variations';

async function failingTests(partName: string, folders: PartFolders): Promise<string[]> {
  const part = PARTS.find(({ name }) => name === partName)!;
  const code = newLoader(foldersUpTo(partName, folders, EDITION), EDITION);
  const failing: string[] = [];
  for (const test of testsOf(part, EDITION)) {
    if (test.kind !== 'simulated' || test.method !== 'scripted') continue;
    const { failure } = await runScenario(test, { seed: 1, code, keepEvents: false });
    if (failure !== undefined) failing.push(test.id);
  }
  return failing;
}

const details = findMutants().filter(({ label }) => label === 'detail');

describe.each([
  ['lab5a', 'lab5a/ignoring-ends'],
  ['lab5b', 'lab5b/lease-length'],
])('in %s', (part, smallTest) => {
  test.each(details.filter((mutant) => mutant.part === part))(`$id fails only ${smallTest}`, async ({ id, edits }) => {
    const failing = await withVariations([{ id, folder: part, edits }], (folders) => failingTests(part, folders));
    expect(failing).toEqual([smallTest]);
  });
});
