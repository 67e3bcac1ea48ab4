import type { End } from '#cli/debug/messages';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { PROJECT_ROOT } from '#grader/root';
import { mistakeInTest } from '#grader/worker/mistake-in-test';
import { studentView } from '#grader/worker/student-view';
import type { RunResult } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';

export type DebuggedTest = Scenario & Pick<SimulatedTest, 'origin' | 'usesLabApi'>;

/** @param solution the folders of the solution; only stack frames in these folders are shown */
export function endOf(test: DebuggedTest, { failure, ...run }: RunResult, solution: readonly string[] = []): End {
  if (failure === undefined) return { verdict: 'pass', property: '', message: '' };
  const mistake = mistakeInTest(test, failure, solution);
  const { verdict, property, message } = mistake ?? studentView(failure, { root: PROJECT_ROOT, solution, ...run });
  return { verdict, property, message };
}
