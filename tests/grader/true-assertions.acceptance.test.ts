/**
 * Goal: scripted tests build only states that a real caller can produce. Method: grade a solution that asserts the
 * invariants of its inputs. The simulations and the production suite check the assertions themselves: see
 * `production-oracle.ts`.
 */
import { makePool } from '#grader/run/make-pool';

import { TRUE_ASSERTIONS, failuresOf, isScripted } from './variations';

const pool = makePool(1);
afterAll(() => pool.close());

// Seed 1 has the default settings, and the next two draw others. variations.grader.test.ts runs all seeds and labs.
test.each(['lab2', 'lab3', 'lab4'])('true assertions hold in the scripted tests of %s', async (lab) => {
  expect(await failuresOf(pool, TRUE_ASSERTIONS, { parts: [lab], isGraded: isScripted, seedsMax: 3 })).toEqual([]);
});
