import { findNext, runAlone } from '#cli/next/find-next';
import { printError } from '#cli/print';
import { replayCommand } from '#grader/run/explain/replay-command';
import type { PlannedTest, Selection } from '#grader/run/plan/plan';
import { findSolution } from '#grader/run/plan/solution';
import type { TestResult } from '#grader/run/results';
import { UsageError } from '#grader/usage-error';

import type { DebuggedRun } from './messages';

/**
 * Narrows the selection to a failing seed: a user who gives no seed wants to see why a test fails. A simulation is
 * preferred, because a scripted test leaves nothing to decide. The results of passing tests are cached.
 *
 * @returns the same selection if all of its tests pass
 */
export async function withFailingRun(selection: Selection, solutionName: string): Promise<Selection> {
  const { course, parts, tests, assumed } = selection;
  const firstFailure = (among: readonly PlannedTest[]): Promise<TestResult | undefined> =>
    findNext(findSolution(solutionName, course), parts, {
      course,
      tests: among,
      assumed,
      workers: undefined,
      grading: ({ name }) => printError(`Looking for a failure in ${name} …`),
    });
  const shown = tests.filter(({ test }) => test.kind === 'simulated');
  const simulations = shown.filter(({ test }) => test.kind === 'simulated' && test.method === 'simulation');
  let failed = await firstFailure(simulations);
  // A simulation needs the whole part, so it may fail only at a stub, while an earlier task has a mistake.
  const isFound = failed !== undefined && failed.failure!.rule !== 'not implemented';
  if (!isFound && simulations.length < shown.length) failed = await firstFailure(shown);
  if (failed === undefined) {
    printError(shown.length === 1 ? `${shown[0]!.test.id} passes.` : 'No test fails.');
    return selection;
  }
  const { id, failure } = failed;
  const seed = failure!.seed!;
  printError(`${id} fails with seed ${seed}: ${failure!.rule}.`);
  return {
    ...selection,
    tests: shown.filter(({ test }) => test.id === id).map((plan) => ({ ...plan, firstSeed: seed, seeds: 1 })),
  };
}

/**
 * If the run fails, replaces it with the one that a grade shows: the shrunk run, with the guess about its cause.
 * @throws UsageError if the test has no events
 */
export async function asInGrade(run: DebuggedRun, selection: Selection, solutionName: string): Promise<DebuggedRun> {
  const { course, tests, assumed } = selection;
  const plan = { ...tests.find(({ test }) => test.id === run.testId)!, seeds: 1 };
  const code = { course, solution: findSolution(solutionName, course), assumed };
  const graded = await runAlone(plan, code);
  const { explanation, guess } = graded;
  // Code that does not load, or throws at once, has no events either. The page then says why.
  if (graded.runOf(run.seed)?.events === 0 && ['pass', 'violation'].includes(graded.verdict()))
    throw new UsageError(
      `${run.testId} only calls functions of the solution, so there is nothing to decide. If it fails, its report ` +
        'shows each call. To stop in your code, set a breakpoint, and run:\n  ' +
        `${replayCommand({ kind: 'seed', testId: run.testId, seed: run.seed }, code)} --in-process`,
    );
  if (explanation === undefined) return run;
  if (explanation.isShrunk === true) printError('The page has the shrunk run, which a grade shows for this seed.');
  return { ...run, seed: explanation.seed, variation: explanation.variation, guess };
}
