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

test.each(PARTS_WITH_CONTRACTS.filter(({ folder }) => folder in SECOND_SOLUTION))(
  'no contract fires for the second solution in $name, or changes its runs',
  async (part) => {
    const options = { methods: [...methods, 'exploration' as const], comparesHashes: true };
    expect(await alarmsOf(part, SECOND_SOLUTION, options)).toEqual([]);
  },
);

test.each(PARTS_WITH_CONTRACTS)('no contract fires in $name for the reference of the latest release', async (part) => {
  expect(await alarmsOf(part, foldersIn(RELEASED_SOLUTION), { methods })).toEqual([]);
});

for (const variations of variedSolutions(PARTS_WITH_CONTRACTS)) {
  const ids = variations.map(({ id }) => id).join(', ');
  test.each(PARTS_WITH_CONTRACTS)(`no contract fires in $name for ${ids}`, async (part) => {
    expect(await withVariations(variations, (folders) => alarmsOf(part, folders, { methods }))).toEqual([]);
  });
}
