import { ALL_FIELDS } from '#grader/parts/scenarios/settings';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { tidb } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';

import { BalanceDecisions, inputOf, moveOf, storesOf } from './balance-decisions';

const PROPERTY = 'tolerance';

export const tolerance = gradedTest('lab3c', 'tolerance', {
  title: "A region moves if and only if the source is fuller than the target by at least twice the region's size",
  points: 1,
  settings: [ALL_FIELDS],
  recordsName: true,
  references: tidb('section 4.1.3'),
  docsAnchor: 'tolerance',
  cases: () => [
    testCase('A region moves exactly if the stores differ by at least twice its size', atTheBorder),
    testCase('In a balanced cluster, no region moves', balanced),
    testCase('The tolerance is exact even for the largest sizes', extremeSizes, { onlyWith: ALL_FIELDS }),
  ],
});

/**
 * A move shrinks the difference by twice the region's size. If the target became the fuller store, the region would
 * move back.
 */
async function atTheBorder(context: ScenarioContext): Promise<void> {
  const decisions = await BalanceDecisions.start(context);
  const twice = (size: number): string =>
    `The difference of the sizes is 20, and twice the size of the region is ${2 * size}`;
  for (const sizes of [
    [100, 100, 100, 80],
    [20, 20, 20, 0],
  ])
    for (const size of [9, 10, 11, 19, 20, 21]) {
      // Stores 1 to 3 have the same size, so each of them is accepted as the source.
      const expected = size <= 10 ? moveOf(1, 1, 4) : undefined;
      decisions.expectMove(inputOf(storesOf(sizes), { size }), expected, PROPERTY, twice(size));
    }
  const large = 2 ** 32;
  decisions.expectMove(
    inputOf(storesOf([3 * large, 0, 0, large]), { size: large }),
    moveOf(1, 1, 4),
    PROPERTY,
    'The sizes are large',
  );
  decisions.expectMove(
    inputOf(storesOf([3 * large - 1, 0, 0, large]), { size: large }),
    undefined,
    PROPERTY,
    'The sizes are large',
  );
}

async function balanced(context: ScenarioContext): Promise<void> {
  const decisions = await BalanceDecisions.start(context);
  const region = { size: 10 };
  const why = 'The stores are balanced as well as a region of 10 bytes allows';
  for (const sizes of [
    [50, 50, 50, 50],
    [59, 50, 50, 40],
    [0, 0, 0, 0],
    [10, 10, 10, 0],
  ])
    decisions.expectMove(inputOf(storesOf(sizes), region), undefined, PROPERTY, why);
}

async function extremeSizes(context: ScenarioContext): Promise<void> {
  const decisions = await BalanceDecisions.start(context);
  const max = Number.MAX_SAFE_INTEGER;
  for (const size of [1, (max - 1) / 2])
    for (const lack of [0, 1]) {
      const input = inputOf(storesOf([max, 0, 0, max - 2 * size + lack]), { size });
      decisions.expectMove(input, lack === 0 ? moveOf(1, 1, 4) : undefined, PROPERTY, 'The sizes are large');
    }
}
