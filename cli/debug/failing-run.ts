import type { Selection } from '#grader/run/plan/plan';
import { findSolution } from '#grader/run/plan/solution';
import { findNext } from '#cli/next/find-next';
import { printError } from '#cli/print';

/**
 * Narrows the selection to the failing run that a grade would show first: a user who gives no seed wants to see why the
 * test fails. The results of passing tests are cached.
 *
 * @returns the same selection if all of its tests pass
 */
export async function withFailingRun(selection: Selection, solutionName: string): Promise<Selection> {
  const { course, parts, tests, assumed } = selection;
  const shown = tests.filter(({ test }) => test.kind === 'simulated');
  const failed = await findNext(findSolution(solutionName, course), parts, {
    course,
    tests: shown,
    assumed,
    workers: undefined,
    grading: ({ name }) => printError(`Looking for a failure in ${name} …`),
  });
  if (failed === undefined) {
    printError(shown.length === 1 ? `${shown[0]!.test.id} passes.` : 'No test fails.');
    return selection;
  }
  const seed = failed.failure!.seed!;
  printError(`${failed.id} fails with seed ${seed}: ${failed.failure!.rule}.`);
  return {
    ...selection,
    tests: shown.filter(({ test }) => test.id === failed.id).map((plan) => ({ ...plan, firstSeed: seed, seeds: 1 })),
  };
}
