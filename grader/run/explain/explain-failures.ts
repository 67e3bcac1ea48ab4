import { type PlannedRun, confirmFailure, isExplainable, needsConfirmation } from './confirm';
import type { Course } from '#grader/catalogue/course';
import type { GradePool } from '#grader/run/make-pool';
import { groupByReason } from './reasons';
import { shrinkBudgets } from './shrink-budgets';

/**
 * Confirms and shrinks the failures. This happens after all tests have run, because failures with the same reason share
 * a shrinking budget.
 *
 * @param onProgress is called with the number of failures that are not explained yet, starting with the total
 */
export async function explainFailures(
  pool: GradePool,
  runs: readonly PlannedRun[],
  course: Course,
  onProgress: (left: number) => void,
): Promise<void> {
  const failed = runs.filter(({ run }) => isExplainable(run));
  const reasons = groupByReason(
    failed,
    ({ run }) => ({ testId: run.test.id, ...run.smallestFailure!.failure }),
    course,
  ).map(explained);
  const budgets = shrinkBudgets(reasons);
  let left = budgets.size;
  if (left > 0) onProgress(left);
  await Promise.all(
    [...budgets].map(async ([failure, maxEvents]) => {
      await confirmFailure(pool, failure, maxEvents);
      onProgress(--left);
    }),
  );
}

/**
 * Selects the failures to explain. A stub fails many tests but needs only one report; every other failure is selected.
 */
function explained(failures: readonly PlannedRun[]): readonly PlannedRun[] {
  if (failures.some(({ run }) => needsConfirmation(run))) return failures;
  return failures.slice(0, 1);
}
