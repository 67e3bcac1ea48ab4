/** Goal: failures are runs that could have happened. This is a sample of what `zoo --quick` checks. */
import { type Mutant, findMutants } from '#grader/mutants/mutants';
import { poolAndFolder } from '#tools/mutation-testing/testing/test-pool';
import { missingTraces } from '#tools/mutation-testing/check-traces';
import { killMutants } from '#tools/mutation-testing/kill-mutants';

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

const { pool, folder } = poolAndFolder();

async function expectPossibleRuns(mutants: readonly Mutant[]): Promise<void> {
  const known = Object.fromEntries(mutants.map(({ id, kill }) => [id, kill!]));
  const options = { pool, folder, known, checksTraces: true, all: false, shrink: false };
  for await (const { bug, caught, hasTrace, broken } of killMutants(mutants, options))
    expect({ bug, caught, hasTrace, broken }).toEqual({ bug, caught: true, hasTrace: true, broken: undefined });
}

test('the failures of some mutants are possible runs', async () => {
  const mutants = findMutants().filter(({ id }) => SAMPLE.includes(id));
  expect(mutants.map(({ id }) => id)).toEqual(SAMPLE);
  await expectPossibleRuns(mutants);
});

test('the path of an exploration is a possible run, also if a lock expires after its client has crashed', async () => {
  const mutant = findMutants().find(({ id }) => id === 'lab4c/commit-of-another')!;
  await expectPossibleRuns([{ ...mutant, kill: { test: 'lab4c/explored', seed: 1 } }]);
});

test('a part is named if a fifth of its failures have no trace', () => {
  const failures = (part: string, missing: number) =>
    Array.from({ length: 40 }, (_, i) => ({ part, hasTrace: i >= missing }));
  const problems = missingTraces([...failures('lab1', 7), ...failures('lab2a', 8)]);
  expect(problems).toEqual([expect.stringContaining('8 of 40 failures in lab2a have no trace.')]);
});
