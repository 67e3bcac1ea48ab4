/**
 * Goal: a shrunk run never accuses correct code. Method: run each test that declares inputs on the reference, with
 * small sizes and with random subsets of its steps.
 */
import { EDITION } from '#grader/catalogue/course';
import { SUITES } from '#grader/catalogue/course-part';
import { testsOf } from '#grader/catalogue/suites';
import { PROJECT_ROOT } from '#grader/root';
import { loaderFor } from '#grader/worker/run-task';
import type { InputValues } from '#harness/scenario/inputs';
import { type RunResult, runScenario } from '#harness/scenario/run-scenario';
import { purpose } from '#harness/simulation/choices/choices';
import { SeededChoices } from '#harness/simulation/choices/seeded';
import { PART_FOLDERS } from '#kit/parts';

const code = loaderFor(
  Object.fromEntries(PART_FOLDERS.map((part) => [part, `${PROJECT_ROOT}/reference/${part}`])),
  EDITION,
);
const KEPT = purpose('small inputs: whether a step is kept');

/** The size for each variation, and the percentage of the steps that it keeps. */
const VARIATIONS = [
  [1, 0],
  [1, 3],
  [2, 10],
  [4, 25],
  [8, 50],
  [32, 75],
] as const;

function reduced({ seed, inputs }: RunResult, size: number, percent: number): InputValues {
  const choices = new SeededChoices(seed, 'small inputs');
  const steps = Object.entries(inputs.steps).map(([name, all], sequence) => {
    const kept = Object.entries(all).filter((_, step) => choices.choose(KEPT, sequence, step, 100) < percent);
    return [name, Object.fromEntries(kept)] as const;
  });
  const sizes = Object.keys(inputs.sizes).map((name) => [name, size] as const);
  return { sizes: Object.fromEntries(sizes), steps: Object.fromEntries(steps) };
}

const suites = SUITES.filter(({ name }) => /^lab[1-6]/.test(name));

test.each(suites)('the reference passes the tests of $name with smaller inputs', async (suite) => {
  for (const test of testsOf(suite, EDITION)) {
    if (test.kind !== 'simulated' || test.method === 'exploration') continue;
    for (let seed = 1; seed <= Math.min(test.seeds, 3); seed++) {
      const usual = await runScenario(test, { seed, code, keepEvents: false });
      if (Object.keys({ ...usual.inputs.sizes, ...usual.inputs.steps }).length === 0) break;
      for (const [size, percent] of VARIATIONS) {
        const variation = reduced(usual, size, percent);
        const { failure } = await runScenario(test, { seed, code, keepEvents: false, variation });
        expect([test.id, seed, variation, failure]).toEqual([test.id, seed, variation, undefined]);
      }
    }
  }
});
