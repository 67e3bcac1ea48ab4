/**
 * Goal: correct solutions that differ from the reference earn all points, also in the labs after the part that differs. Method: grade each
 * variation alone, in its own part and all later ones. Then give combinations of variations a complete grade.
 */
import { type GradePool, makePool } from '#grader/run/make-pool';
import { LABS, PARTS } from '#kit/parts';

import { VARIATIONS, combinations, failuresOf } from './variations';

jest.setTimeout(900_000);

/** With so few seeds, coverage points are not checked. The combinations run all seeds. */
const SEEDS_ALONE = 2;

let pool: GradePool;
beforeAll(() => void (pool = makePool(2)));
afterAll(() => pool.close());

test.each(VARIATIONS)('its own part and all later parts accept the variation $id', async (variation) => {
  const parts = PARTS.slice(PARTS.findIndex(({ folder }) => folder === variation.folder)).map(({ name }) => name);
  // Explorations take long, and have no seeds that could be left out.
  const isGraded = (id: string): boolean => !id.includes('/explored');
  expect(await failuresOf(pool, [variation], { parts, isGraded, seedsMax: SEEDS_ALONE })).toEqual([]);
});

test.each(combinations().map((variations) => ({ variations, ids: variations.map(({ id }) => id).join(', ') })))(
  'a solution with many variations earns all points: $ids',
  async ({ variations }) => {
    expect(await failuresOf(pool, variations, { parts: LABS })).toEqual([]);
  },
);
