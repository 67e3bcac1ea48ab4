import { extraFilesOf } from '#grader/catalogue/extra-tests';
import type { GradePool } from '#grader/run/make-pool';
import { TestRun } from '#grader/run/test-run';
import type { ExplainTask } from '#grader/worker/task';
import { CpuBudget } from '#harness/workers/pool/cpu-budget';

import { isExplainable, needsConfirmation } from './confirm';
import type { PlannedRun } from './explain-failures';

/** The budget of shrinking, in events: about half a second in a worker that has just started. */
const SHRINK_EVENTS_MAX = 6_000;

/** Limits of CPU time, in seconds. They only end a worker in which a smaller run has found an endless loop. */
const [CPU_SECONDS_MAX, SPIN_CPU_SECONDS_MAX] = [20, 2];

/** Whether the test has failed in a way that has a story. A stub needs none. */
export function hasStory(run: TestRun): boolean {
  return isExplainable(run) && needsConfirmation(run);
}

/**
 * Explains a failure ahead of all waiting tests, with little shrinking. It changes no result and uses no budget of the
 * grade: which test fails first depends on the machine.
 *
 * @returns a separate `TestRun` with only this failure and its explanation; `undefined` if there is none
 */
export async function previewFailure(
  pool: GradePool,
  { plan, folders, run }: PlannedRun,
): Promise<TestRun | undefined> {
  const { test, variation } = plan;
  const { seed } = run.smallestFailure!;
  const about = { testId: test.id, extraTests: extraFilesOf(test.id), folders, seed, variation };
  const task: ExplainTask = { kind: 'explain', ...about, maxEvents: SHRINK_EVENTS_MAX };
  const budget = new CpuBudget('test', CPU_SECONDS_MAX);
  const end = await pool.submit(task, { budget, spinCpuSeconds: () => SPIN_CPU_SECONDS_MAX, order: -1 }).end;
  const explained = end?.kind === 'done' && end.result.kind === 'explain' ? end.result.explained : undefined;
  if (explained === undefined) return undefined;
  const preview = new TestRun(test, 1, budget);
  preview.fail(seed, explained);
  preview.explanation = explained;
  return preview;
}
