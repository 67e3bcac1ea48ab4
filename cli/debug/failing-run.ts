import { basename } from 'node:path';

import { LastFailure, type ShownReport } from '#cli/grade/last-failure';
import { findNext, runAlone } from '#cli/next/find-next';
import { printError } from '#cli/print';
import { type GradedCode, replayCommand } from '#grader/run/explain/replay-command';
import type { PlannedTest, Selection } from '#grader/run/plan/plan';
import { readReplay } from '#grader/run/plan/replay-file';
import { findSolution } from '#grader/run/plan/solution';
import type { TestResult } from '#grader/run/results';
import type { TestRun } from '#grader/run/test-run';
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
 * If the run fails, replaces it with the one that a grade shows, and adds the guess about its cause. That is the run of
 * the seed's report if there is one, because a grade shrinks only some failures. Otherwise it is the shrunk run.
 * @throws UsageError if the test has no events
 */
export async function asInGrade(run: DebuggedRun, selection: Selection, solutionName: string): Promise<DebuggedRun> {
  const { course, tests, assumed } = selection;
  const plan = { ...tests.find(({ test }) => test.id === run.testId)!, seeds: 1 };
  const code = { course, solution: findSolution(solutionName, course), assumed };
  const last = new LastFailure(code.solution, course);
  const report = plan.variation === undefined ? last.reportOf(run.testId, run.seed) : undefined;
  if (report !== undefined) {
    const { seed, variation } = readReplay(report.replay);
    const repeated = await runWithEvents({ ...plan, firstSeed: seed, variation }, code);
    if (repeated.explanation !== undefined)
      return { ...run, seed, variation, guess: repeated.guess, notes: notesOnReport(report, run, code) };
  }

  const { explanation, guess } = await runWithEvents(plan, code);
  const notes =
    report === undefined ? [] : [`The run of ${reportName(report)} no longer fails with your current code.`];
  if (explanation === undefined) return { ...run, notes };
  if (explanation.isShrunk === true)
    notes.push(
      `This is a newly shrunk run of seed ${run.seed}, so its values can differ from those of an earlier grade.`,
    );
  return { ...run, seed: explanation.seed, variation: explanation.variation, guess, notes };
}

/** @throws UsageError if the test has no events */
async function runWithEvents(plan: PlannedTest, code: GradedCode): Promise<TestRun> {
  const [testId, seed] = [plan.test.id, plan.firstSeed];
  const graded = await runAlone(plan, code);
  // Code that does not load, or throws at once, has no events either. The page then says why.
  if (graded.runOf(seed)?.events === 0 && ['pass', 'violation'].includes(graded.verdict()))
    throw new UsageError(
      `${testId} only calls functions of the solution, so there is nothing to decide. If it fails, its report ` +
        'shows each call. To stop in your code, set a breakpoint, and run:\n  ' +
        `${replayCommand({ kind: 'seed', testId, seed }, code)} --in-process`,
    );
  return graded;
}

function reportName({ replay }: ShownReport): string {
  return `the report ${basename(replay, '.replay.json')}.html`;
}

function notesOnReport(report: ShownReport, { testId, seed }: DebuggedRun, code: GradedCode): string[] {
  const origin = `This is the run of ${reportName(report)}.`;
  if (!report.isUnshrunk) return [origin];
  return [
    origin,
    'It is not shrunk, because a grade shrinks only the first failure of each part. For a shorter run, grade this ' +
      `seed alone, and debug it again: ${replayCommand({ kind: 'seed', testId, seed }, code)}`,
  ];
}

/** Says why the run is of another test than the failure that the user has seen last, if the command has chosen it. */
export function notesOnTest({ testId }: DebuggedRun, { course, parts }: Selection, solutionName: string): string[] {
  const shown = new LastFailure(findSolution(solutionName, course), course).testId;
  const isOfParts = parts.some(({ name }) => shown?.startsWith(`${name}/`));
  if (!isOfParts || shown === testId) return [];
  return [
    `The last failure that you saw was that of ${shown}. This page has ${testId}, because the debugger looks for a ` +
      'failing simulation first: only there can you decide what happens next. Choose another test with --test.',
  ];
}
