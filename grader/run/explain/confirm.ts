import type { Course } from '#grader/catalogue/course';
import { firstDifference } from '#harness/trace/text';
import type { CheckedCalls, Effort, ExplainTask, PartFolders } from '#grader/worker/task';
import { urgently } from '#grader/run/budgets';
import type { GradePool } from '#grader/run/make-pool';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { TestRun } from '#grader/run/test-run';
import { COURSE_PARTS } from '#kit/parts';

import { omit, optionalAsync } from './omissions';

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

/**
 * The budget for shrinking a failure: about ten seconds of one core. It counts events and not time, so that a report is
 * the same on every machine.
 */
const SHRINK_EVENTS_MAX = 300_000;

/**
 * A longer run gets a report only if it is shrunk. Keeping its events costs several times as much as the run itself,
 * and a report could show only some of them. The trace hash does not depend on whether events are kept.
 */
const BRIEF_EVENTS_MAX = 10_000;

/** The effort for a failure that is not shown first. */
export function reducedEffort(run: TestRun): Effort {
  const { events } = run.runOf(run.smallestFailure!.seed)!;
  // A student cannot run a hidden test again to get its report.
  return events > BRIEF_EVENTS_MAX && run.test.origin?.isHidden !== true ? 'clause' : 'brief';
}

/**
 * Runs a failing seed again in another process before it is reported, and shrinks it there. The report shows the shrunk
 * run. If the two runs of the seed differ, the nondeterminism is reported instead.
 *
 * @param effort concerns only the explanation. The confirmation is the same
 */
export async function confirmFailure(pool: GradePool, failed: PlannedRun, effort: Effort): Promise<void> {
  // If the confirmation fails, the failure stays as it was found, and no further attempt is made.
  failed.run.effort = 'full';
  await optionalAsync('confirmation', () => confirm(pool, failed, effort));
}

async function confirm(pool: GradePool, failed: PlannedRun, effort: Effort): Promise<void> {
  const { run } = failed;
  const task = explainTask(failed, effort === 'full' ? SHRINK_EVENTS_MAX : 0);
  const hash = run.runOf(task.seed)!.traceHash;
  const usedBefore = run.budget.usedSeconds;
  const end = await pool.runApart({ ...task, effort }, run.budget);
  run.explainSeconds += run.budget.usedSeconds - usedBefore;
  if (end.kind === 'broken') omit({ stage: 'confirmation', reason: `${run.test.id}: ${end.message}` });
  if (end.kind === 'died') {
    const reason = `${run.test.id}: the process that repeats the run has ended: ${end.death.kind}`;
    omit({ stage: 'confirmation', reason, isAtLimit: true });
  }
  if (end.kind !== 'done' || end.result.kind !== 'explain') return;
  const { traceHash, explained, checked, omissions = [] } = end.result;
  omit(...omissions);
  if (traceHash !== hash)
    return reportDifference(run, traceHash, await compareRuns(pool, { ...task, maxEvents: 0, compares: true }));
  run.explanation = explained;
  run.checked = checked;
  if (explained !== undefined) run.replaceFailure(explained);
  run.effort = effort;
}

/** Repeats a failing run with the contracts. Returns `undefined` if the worker gives no answer. */
export async function checkCalls(
  pool: GradePool,
  run: Omit<ExplainTask, 'kind' | 'maxEvents' | 'effort'>,
): Promise<CheckedCalls | undefined> {
  const end = await pool.submit({ ...run, kind: 'explain', maxEvents: 0, effort: 'clause' }, urgently()).end;
  if (end?.kind !== 'done' || end.result.kind !== 'explain') return undefined;
  const { checked, omissions = [] } = end.result;
  omit(...omissions);
  return checked;
}

/**
 * Sets `TestRun.checked`, unless the explanation has the same clauses. The contracts of a scripted test continue after
 * a broken clause, and shrinking removes the calls that show the other mistakes. This needs no limit of its own,
 * because it keeps no events, and so costs less than the explanation of the same seed.
 */
export async function checkWholeSeed(pool: GradePool, failed: PlannedRun): Promise<void> {
  const { run } = failed;
  const { test, explanation } = run;
  if (run.checked !== undefined || !isExplainable(run)) return;
  const isScripted = test.kind === 'simulated' && test.method === 'scripted';
  const hasContracts = COURSE_PARTS.some(({ name }) => name === test.part);
  if (explanation === undefined || (explanation.isShrunk && isScripted && hasContracts))
    run.checked = await optionalAsync('contracts', () => checkCalls(pool, explainTask(failed, 0)));
}

/** Runs the seed twice more, in a used process and in a new one, and describes the first event that differs. */
async function compareRuns(pool: GradePool, task: ExplainTask): Promise<string> {
  const ends = await Promise.all([pool.submit(task).end, pool.runFresh(task)]);
  const [one, other] = ends.map((end) =>
    end?.kind === 'done' && end.result.kind === 'explain' ? end.result.original : [],
  );
  return (
    firstDifference(one!, other!) ?? 'Two more runs of the seed were equal, so the first differing event is not known.'
  );
}

function reportDifference(run: TestRun, hash: string, difference: string): void {
  const { seed, failure } = run.smallestFailure!;
  run.explanation = run.checked = undefined;
  const message =
    `Seed ${seed} gave different runs in two processes: trace hashes ${run.runOf(seed)!.traceHash} and ${hash}. ` +
    `Something in the solution is not a function of its inputs.\n${difference}\nThe first run failed with: ` +
    `${failure.message}`;
  run.replaceFailure({ verdict: 'crash', property: 'determinism', message });
}
