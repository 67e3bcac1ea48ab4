import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { testById } from '#grader/catalogue/suites';
import { loaderFor } from '#grader/worker/run-task';
import type { RunVariation } from '#harness/scenario/context';
import { type RunResult, runScenario } from '#harness/scenario/run-scenario';
import { PART_FOLDERS } from '#kit/parts';

/** Runs the first seed of a graded test in this process, and keeps its events. */
export function runOn(testId: string, solution: string, variation?: RunVariation): Promise<RunResult> {
  const code = loaderFor(Object.fromEntries(PART_FOLDERS.map((part) => [part, join(solution, part)])), EDITION);
  return runScenario(testById(testId, EDITION) as SimulatedTest, { seed: 1, code, keepEvents: true, variation });
}
