import { EDITION } from '#grader/catalogue/course';
import type { GradePool } from '#grader/run/make-pool';
import type { FailureKind } from '#grader/run/explain/basic-first';
import { inOrderOfWork } from '#grader/run/explain/order-of-work';
import type { PlannedTest } from '#grader/run/plan/plan';
import { runTests } from '#grader/run/run-tests';
import type { PartFolders } from '#grader/worker/task';

/** A failing test, planned with its smallest failing seed alone. */
export interface FirstFailure extends FailureKind {
  readonly plan: PlannedTest;
}

/**
 * Finds the failure that a grade of `plans` prints first. A test runs only if its failure could come before the first
 * one so far, so a failing scripted test usually saves all simulations.
 *
 * @param plans in the order of the catalogue
 * @param killer the first test of `plans` that is recorded as failing. If it still fails, those before it are skipped.
 */
export async function findFirstFailure(
  pool: GradePool,
  folders: PartFolders,
  plans: readonly PlannedTest[],
  killer?: string,
): Promise<FirstFailure | undefined> {
  const at = plans.findIndex(({ test }) => test.id === killer);
  let first = at < 0 ? undefined : await runTest(pool, folders, plans[at]!);
  for (const plan of first === undefined ? plans : plans.slice(at + 1)) {
    // The most basic failure of a test is a violation of the property in its title.
    const best = { plan, testId: plan.test.id, verdict: 'violation', property: '' } as const;
    if (earlier(first, best) === best) first = earlier(first, await runTest(pool, folders, plan));
  }
  return first;
}

function earlier(...failures: readonly (FirstFailure | undefined)[]): FirstFailure | undefined {
  const found = failures.filter((failure) => failure !== undefined);
  return inOrderOfWork(found, (failure) => failure, EDITION)[0];
}

async function runTest(pool: GradePool, folders: PartFolders, plan: PlannedTest): Promise<FirstFailure | undefined> {
  const [run] = await runTests(pool, folders, [plan], { course: EDITION, confirm: false });
  if (run!.smallestFailure === undefined) return undefined;
  const { seed, failure } = run!.smallestFailure;
  // A missing coverage point is a failure of all seeds together.
  const failing = failure.property === 'coverage' ? plan : { ...plan, firstSeed: seed, seeds: 1 };
  return { ...failure, testId: plan.test.id, plan: failing };
}
