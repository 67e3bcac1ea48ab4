import type { End } from '#cli/debug/messages';
import { extraTests } from '#grader/catalogue/extra-tests';
import { PROJECT_ROOT } from '#grader/root';
import { mistakeInTest } from '#grader/worker/mistake-in-test';
import { studentView } from '#grader/worker/student-view';
import type { RunResult } from '#harness/scenario/run-scenario';

/** @param solution the folders of the solution; only stack frames in these folders are shown */
export function endOf(testId: string, { failure, ...run }: RunResult, solution: readonly string[] = []): End {
  if (failure === undefined) return { verdict: 'pass', property: '', message: '' };
  const extra = extraTests().find(({ id }) => id === testId);
  const mistake = extra && mistakeInTest(extra, failure, solution);
  const { verdict, property, message } = mistake ?? studentView(failure, { root: PROJECT_ROOT, solution, ...run });
  return { verdict, property, message };
}
