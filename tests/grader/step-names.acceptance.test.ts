/**
 * Goal: tests that combine several random scenarios give their sequences of steps distinct names, as `Inputs.steps`
 * requires. Method: run them with the reference, record the names, and skip the steps.
 */
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { testById } from '#grader/catalogue/suites';
import { PROJECT_ROOT } from '#grader/root';
import { loaderFor } from '#grader/worker/run-task';
import { Inputs } from '#harness/scenario/inputs';
import { runScenario } from '#harness/scenario/run-scenario';
import { PART_FOLDERS } from '#kit/parts';

const code = loaderFor(
  Object.fromEntries(PART_FOLDERS.map((part) => [part, join(PROJECT_ROOT, 'reference', part)])),
  EDITION,
);

afterEach(() => jest.restoreAllMocks());

test.each(['lab5b/leases', 'lab5c/enter-and-leave'])('%s uses no name for two sequences of steps', async (id) => {
  const steps = jest.spyOn(Inputs.prototype, 'steps').mockImplementation(function* () {});
  const { failure } = await runScenario(testById(id, EDITION) as SimulatedTest, { seed: 1, code, keepEvents: false });
  const names = steps.mock.calls.map(([name]) => name);
  expect(failure).toBeUndefined();
  expect(names.length).toBeGreaterThan(1);
  expect(names).toEqual([...new Set(names)]);
});
