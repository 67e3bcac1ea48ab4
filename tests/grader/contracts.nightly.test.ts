/**
 * Goal: no contract fires for correct code. Method: run the tests of labs 1 to 6 on every correct solution that we
 * have.
 */
import { PARTS_WITH_CONTRACTS } from '#grader/catalogue/contracts';
import { temporarySecondSolution } from '#grader/mutants/testing/second-solution';
import { PROGRAMS } from '#tools/release/releases';

import { alarmsOf, foldersIn } from './contract-alarms';
import { variedSolutions, withVariations } from './variations';

jest.setTimeout(1_200_000);

const RELEASED_SOLUTION = PROGRAMS.restoreForTests('solution');

const methods = ['scripted', 'simulation'] as const;

const SECOND_SOLUTION = foldersIn(temporarySecondSolution());

test('no contract fires for the second solution, or changes its runs', async () => {
  const options = { methods: [...methods, 'exploration' as const], comparesHashes: true };
  expect(await alarmsOf(SECOND_SOLUTION, options)).toEqual([]);
});

test('no contract fires for the reference of the latest release', async () => {
  expect(await alarmsOf(foldersIn(RELEASED_SOLUTION), { methods })).toEqual([]);
});

for (const variations of variedSolutions(PARTS_WITH_CONTRACTS)) {
  test(`no contract fires for ${variations.map(({ id }) => id).join(', ')}`, async () => {
    expect(await withVariations(variations, (folders) => alarmsOf(folders, { methods }))).toEqual([]);
  });
}
