import type { Course } from '#grader/catalogue/course';
import type { GradePool } from '#grader/run/make-pool';
import type { TestRun } from '#grader/run/test-run';
import type { Effort } from '#grader/worker/task';

import { checkWholeSeed } from './check-calls';
import { confirmFailure } from './confirm';
import { inOrderOfWork } from './order-of-work';
import { type PlannedRun, isCheap, isExplainable, needsConfirmation } from './planned-run';
import { type FailureOfTest, groupByReason } from './reasons';

export interface ExplainOptions {
  readonly course: Course;
  /** Whether every failure is shrunk, and not only the first one of each part. */
  readonly shrinksAll: boolean;
  /** Is called with the number of failures that are not explained yet, starting with the total. */
  readonly onProgress: (left: number) => void;
}

/**
 * Confirms all failures, and shrinks the first one of each part. The others are explained briefly, because one bug
 * usually fails many tests. No verdict depends on this choice: a shrunk run violates the same property.
 *
 * The failures of the first failing part are on the screen, so each has the whole budget for shrinking. Those of all
 * later parts share a second one. So a bug that fails every part does not multiply the work.
 */
export async function explainFailures(
  pool: GradePool,
  runs: readonly PlannedRun[],
  { course, shrinksAll, onProgress }: ExplainOptions,
): Promise<void> {
  const explainable = runs.filter(({ run }) => isExplainable(run));
  let waiting = groupByReason(explainable, failureOf, course).flatMap(explained);
  while (waiting.length > 0) {
    const shrunk = shrinksAll ? waiting : shownFirst(runs, course);
    const later = shrinksAll ? [] : shrunk.filter(({ run }) => run.test.part !== shrunk[0]!.run.test.part);
    let left = waiting.length;
    onProgress(left);
    const confirm = async (failure: PlannedRun): Promise<void> => {
      const { run } = failure;
      const effort = shrunk.includes(failure) ? 'full' : reducedEffort(run);
      const share = later.includes(failure) ? 1 / later.length : 1;
      run.addConfirmation(await confirmFailure(pool, failure, effort, share));
      if (run.explanation !== undefined) run.checked ??= await checkWholeSeed(pool, failure);
      onProgress(--left);
    };
    await Promise.all(waiting.filter((failure) => shrunk.includes(failure)).map(confirm));
    // The brief ones run one after another, because starting another process costs more than they do.
    for (const failure of waiting) if (!shrunk.includes(failure)) await confirm(failure);
    // A confirmation can replace a failure, and so another one can come first.
    waiting = shownFirst(runs, course).filter(({ run }) => run.effort !== 'full');
  }
}

/**
 * The effort for a failure that is not shown first. An expensive run gets no report, because keeping its events costs
 * several times as much as the run itself. The trace hash does not depend on whether events are kept.
 */
function reducedEffort(run: TestRun): Effort {
  // A student cannot run a hidden test again to get its report.
  return isCheap(run) || run.test.origin?.isHidden === true ? 'brief' : 'clause';
}

/** The failed tests, in the order in which a grade shows them. */
export function failedInOrder(runs: readonly PlannedRun[], course: Course): readonly PlannedRun[] {
  const failed = runs.filter(({ run }) => run.smallestFailure !== undefined);
  return inOrderOfWork(failed, failureOf, course);
}

/** The first failure of each part. If its test is hidden, also the first one that a student can see. */
function shownFirst(runs: readonly PlannedRun[], course: Course): readonly PlannedRun[] {
  const failed = failedInOrder(runs, course);
  return failed.filter((failure) => {
    const ofPart = failed.filter(({ run }) => run.test.part === failure.run.test.part);
    return failure === ofPart[0] || failure === ofPart.find(({ run }) => run.test.origin?.isHidden !== true);
  });
}

function failureOf({ run }: PlannedRun): FailureOfTest {
  return { testId: run.test.id, ...run.smallestFailure!.failure };
}

/**
 * Selects the failures to explain. A stub fails many tests but needs only one report; every other failure is selected.
 */
function explained(failures: readonly PlannedRun[]): readonly PlannedRun[] {
  if (failures.some(({ run }) => needsConfirmation(run))) return failures;
  return failures.slice(0, 1);
}
