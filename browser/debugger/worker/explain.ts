import type { Course } from '#grader/catalogue/course';
import { testById } from '#grader/catalogue/suites';
import { reportData } from '#grader/output/report-data';
import { TestRun } from '#grader/run/test-run';
import { runTask } from '#grader/worker/run-task';
import type { ExplainResult, ExplainTask } from '#grader/worker/task';
import type { FailureReport } from '#harness/report/report-data';
import type { Clue } from '#harness/report/story/clue';
import { CpuBudget } from '#harness/workers/pool/cpu-budget';
import { assert } from '#kit/assert';

import { solutionFolder } from './solution-folder';

export interface FailedRun extends Pick<ExplainTask, 'testId' | 'extraTests' | 'folders' | 'seed' | 'variation'> {
  readonly guess: Clue | undefined;
}

/** The report that a grade writes about a run that has failed. */
export async function reportOf(
  { guess, ...failed }: FailedRun,
  course: Course,
  beats: Record<number, number>,
): Promise<FailureReport> {
  const control = { beats, abandoned: () => false, report: () => undefined };
  const { explained } = (await runTask({ kind: 'explain', ...failed, maxEvents: 0 }, control)) as ExplainResult;
  assert(explained !== undefined, 'a run that has failed fails again');
  const test = testById(failed.testId, course);
  const run = TestRun.explained(test, failed.seed, explained, new CpuBudget('test', Infinity));
  run.guess = guess;
  const solution = { name: 'labs', folder: solutionFolder(failed.folders) };
  return reportData(run, explained, undefined, { course, solution, assumed: new Set() });
}
