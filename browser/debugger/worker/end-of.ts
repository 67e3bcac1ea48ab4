import type { End } from '#cli/debug/messages';
import { PROJECT_ROOT } from '#grader/root';
import { studentView } from '#grader/worker/student-view';
import type { RunResult } from '#harness/scenario/run-scenario';

/** @param solution the folders of the solution; only stack frames in these folders are shown */
export function endOf({ failure, ...run }: RunResult, solution: readonly string[] = []): End {
  if (failure === undefined) return { verdict: 'pass', property: '', message: '' };
  const { verdict, property, message } = studentView(failure, { root: PROJECT_ROOT, solution, ...run });
  return { verdict, property, message };
}
