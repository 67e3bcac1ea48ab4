/**
 * Goal: scripted tests build only states that a real caller can produce. Method: grade a solution that asserts the
 * invariants of its inputs. The simulations and the production suite check the assertions themselves: see
 * `production-oracle.ts`.
 */
import { QUICK_ASSERTIONS, TRUE_ASSERTIONS, isScripted } from './variations';
import { WarmGrader } from './warm-grader';

const grader = new WarmGrader();

// Seed 1 has the default settings, and the next two draw others. variations.grader.test.ts has the other seeds.
test.each(QUICK_ASSERTIONS.labs)('true assertions hold in the scripted tests of %s', async (lab) => {
  const grade = { parts: [lab], isGraded: isScripted, seedsMax: QUICK_ASSERTIONS.seeds };
  expect(await grader.failuresOf(TRUE_ASSERTIONS, grade)).toEqual([]);
});
