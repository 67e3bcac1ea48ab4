/** Whether the failing seed of a test is repeated, and the task that repeats it. */
import type { Course } from '#grader/catalogue/course';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { TestRun } from '#grader/run/test-run';
import type { ExplainTask, PartFolders } from '#grader/worker/task';
import { STEP_COST } from '#harness/simulation/milestones';

/** A finished test run, together with its plan. */
export interface PlannedRun {
  readonly course: Course;
  readonly plan: PlannedTest;
  /** The folders that the test could load. */
  readonly folders: PartFolders;
  readonly run: TestRun;
}

/** The kinds of failures that have no useful run to show, because another process detected them or nothing ran. */
export const WITHOUT_RUN = new Set([
  'does not load',
  'spinning',
  'blocked',
  'cpu time',
  'unresponsive',
  'protocol',
  'exit',
  'memory',
  'output',
  'internal error',
  'coverage',
]);

/** Whether a report can show the failing run. */
export function isExplainable(run: TestRun): boolean {
  const smallest = run.smallestFailure;
  if (smallest === undefined || run.test.kind === 'real' || WITHOUT_RUN.has(smallest.failure.property)) return false;
  // If the worker died, the run has no result to show.
  return run.runOf(smallest.seed) !== undefined;
}

/** The work of 10,000 events, or of a few events with very large inputs. */
const CHEAP_COST_MAX = 10_000 * STEP_COST;

/** Whether the failing run of an explainable test is cheap enough for the repetitions that a reader can do without. */
export function isCheap(run: TestRun): boolean {
  return run.runOf(run.smallestFailure!.seed)!.cost <= CHEAP_COST_MAX;
}

/**
 * Whether a failure must be confirmed in another process. Calling a stub needs no confirmation, because it fails the
 * same way everywhere.
 */
export function needsConfirmation(run: TestRun): boolean {
  return run.smallestFailure!.failure.property !== 'not implemented';
}

/** The task that runs the failing seed again, and shrinks it with a budget of `maxEvents`. */
export function explainTask({ course, plan, folders, run }: PlannedRun, maxEvents: number): ExplainTask {
  const { test, variation } = plan;
  const { seed } = run.smallestFailure!;
  return { kind: 'explain', testId: test.id, extraTests: course.files, folders, seed, variation, maxEvents };
}
