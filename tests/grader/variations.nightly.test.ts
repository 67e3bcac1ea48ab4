/**
 * Goal: correct solutions that differ from the reference earn all points, also in the labs after the part that differs.
 * Method: grade each variation alone, in its own part and all later ones. Then give combinations of variations a
 * complete grade. One night runs a sample of the variations and of the combinations: see `rotation.ts`.
 */
import { EDITION } from '#grader/catalogue/course';
import { temporarySecondSolution } from '#grader/mutants/testing/second-solution';
import { select } from '#grader/run/plan/plan';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import { LABS, PARTS } from '#kit/parts';

import { chooseNight, sample } from './rotation';
import { PRE_VOTE_IN_LAB2A, VARIATIONS, combinations } from './variations';
import { WarmGrader } from './warm-grader';

// A complete grade of all labs needs about seven minutes of processor time, and the machine may be busy.
jest.setTimeout(3_600_000);

/**
 * The number of seeds per test when a variation is graded alone. With so few, the grader does not check that a test has
 * reached the situations that it must cover. Combinations of variations are graded with all seeds.
 */
const SEEDS_ALONE = 2;

const night = chooseNight(process.env['NIGHT'], new Date());
process.stdout.write(
  `To grade the same variations again: NIGHT=${night} npm run test:nightly -- --testPathPatterns variations\n`,
);

const grader = new WarmGrader(2);

test.each(sample(VARIATIONS, night))('its own part and all later parts accept the variation $id', async (variation) => {
  const parts = PARTS.slice(PARTS.findIndex(({ folder }) => folder === variation.folder)).map(({ name }) => name);
  // Skip the tests that explore all states: they take long, and fewer seeds do not shorten them.
  const isGraded = (id: string): boolean => !id.includes('/explored');
  expect(await grader.failuresOf([variation], { parts, isGraded, seedsMax: SEEDS_ALONE })).toEqual([]);
});

for (const variations of sample(combinations(), night)) {
  test(`a solution with many variations earns all points: ${variations.map(({ id }) => id).join(', ')}`, async () => {
    expect(await grader.failuresOf(variations, { parts: LABS })).toEqual([]);
  });
}

test('a lab2a with a pre-vote of its own keeps the points of lab2a', async () => {
  const grade = { parts: ['lab2a'], isGraded: (id: string) => !id.includes('/explored'), seedsMax: 4 };
  expect(await grader.failuresOf([PRE_VOTE_IN_LAB2A], grade)).toEqual([]);
});

// The parts in which students choose the design have their second solutions in `designs/`.
const SECOND_SOLUTION = temporarySecondSolution();

test('the second solution earns all points', async () => {
  const parts = EDITION.parts.filter(({ entryPoints }) => entryPoints === undefined);
  const folders = foldersFor(findSolution(SECOND_SOLUTION, EDITION), parts, new Set());
  const { tests } = select({ parts: parts.map(({ name }) => name) }, EDITION);
  const runs = await runTests(grader.nextPool(), folders, tests, { course: EDITION });
  expect(runs.filter((run) => run.verdict() !== 'pass').map((run) => [run.test.id, run.smallestFailure])).toEqual([]);
});
