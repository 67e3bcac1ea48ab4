/** Goal: failures are runs that could have happened. This is a sample of `mutants.grader.test.ts`. */
import { findMutants } from '#grader/mutants/mutants';
import { checkTraces } from '#tools/mutation-testing/check-traces';

/** They have crashes during requests, scripted tests with several groups, and several objects in one case. */
const SAMPLE = [
  'lab1/long-values-unsynced',
  'lab2a/entries-persisted-as-normal',
  'lab2a/vote-compared-with-term-on-disk',
  'lab2c/commit-not-moved-by-restore',
  'lab3a/bad-target-ends-transfer',
  'lab3b/last-region-is-empty',
  'lab4b/commit-written-again',
  'lab6c/changes-sorted-as-text',
  'lab6c/empty-key-left-out',
];

test('the failures of some mutants are possible runs', async () => {
  const mutants = findMutants().filter(({ id }) => SAMPLE.includes(id));
  expect(mutants.map(({ id }) => id)).toEqual(SAMPLE);
  expect(await checkTraces(mutants)).toEqual({ impossible: [], withoutTrace: [] });
});

test('the path of an exploration is a possible run, also if a lock expires after its client has crashed', async () => {
  const mutant = findMutants().find(({ id }) => id === 'lab4c/commit-of-another')!;
  const explored = { ...mutant, kill: { test: 'lab4c/explored', seed: 1 } };
  expect(await checkTraces([explored])).toEqual({ impossible: [], withoutTrace: [] });
});
