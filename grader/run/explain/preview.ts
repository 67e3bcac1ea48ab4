import { urgently } from '#grader/run/budgets';
import type { GradePool } from '#grader/run/make-pool';
import { TestRun } from '#grader/run/test-run';

import { type PlannedRun, explainTask, isExplainable, needsConfirmation } from './planned-run';
import { omit } from './omissions';

/** The budget of shrinking, in events: about half a second in a worker that has just started. */
const SHRINK_EVENTS_MAX = 6_000;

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
export async function previewFailure(pool: GradePool, failed: PlannedRun): Promise<TestRun | undefined> {
  const task = explainTask(failed, SHRINK_EVENTS_MAX);
  const options = urgently();
  const end = await pool.submit(task, options).end;
  if (end?.kind === 'broken') omit({ stage: 'preview', reason: end.message });
  if (end?.kind !== 'done' || end.result.kind !== 'explain') return undefined;
  const { explained, omissions = [] } = end.result;
  for (const { reason } of omissions) omit({ stage: 'preview', reason });
  return explained && TestRun.explained(failed.plan.test, task.seed, explained, options.budget);
}
