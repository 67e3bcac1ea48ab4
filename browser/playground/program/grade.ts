import { EDITION } from '#grader/catalogue/course';
import { nextStep } from '#grader/next/next-step';
import { sectionName } from '#grader/next/page-section';
import { kindOf, reasonsOf } from '#grader/output/failure-reasons';
import { reportData } from '#grader/output/report-data';
import { gradeBudget } from '#grader/run/budgets';
import { collect, testResult } from '#grader/run/collect';
import type { GradePool } from '#grader/run/make-pool';
import { inOrderOfWork } from '#grader/run/explain/order-of-work';
import { type Selection, select } from '#grader/run/plan/plan';
import type { GradedCode, ReplayedRun } from '#grader/run/explain/replay-command';
import type { TestResult } from '#grader/run/results';
import { runTests } from '#grader/run/run-tests';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import type { TestRun } from '#grader/run/test-run';
import { showPath } from '#harness/workers/loader/show-path';
import { visibleTexts } from '#kit/visible-text';

import type {
  ElsewhereTest,
  FailedRun,
  FailureDetails,
  FailureHelp,
  GradeEvents,
  GradeOutcome,
  GradeRequest,
} from './interface';
import { samplePassedRun } from './sample-run';

/**
 * Grades a part as `npx typekv grade` does, but skips the tests that need a Node process and so cannot run in a
 * browser.
 */
export async function gradePart(
  pool: GradePool,
  { part, tests: only, assumed, help }: GradeRequest,
  events: GradeEvents,
): Promise<GradeOutcome> {
  const begun = performance.now();
  const selection = select(
    { parts: [part], assume: assumed.join(','), test: only, includesEarlyChecks: true },
    EDITION,
  );
  const simulated = { ...selection, tests: selection.tests.filter(({ test }) => test.kind === 'simulated') };
  const code = {
    course: selection.course.with({ help }),
    solution: findSolution('labs', EDITION),
    assumed: selection.assumed,
  };
  const resultOf = (run: TestRun): TestResult => testResult(run, { code, reportOf: () => null });
  const budget = gradeBudget(simulated.tests);
  const shareDone = progressOf(simulated);
  const folders = foldersFor(code.solution, selection.parts, selection.assumed);
  const runs = await runTests(pool, folders, simulated.tests, {
    course: EDITION,
    progressed: (run) => events.progressed(shareDone(run)),
    finished: (run) => events.finished(resultOf(run)),
    explaining: (left) => events.shrinking(left),
    budget,
  });
  const seconds = (performance.now() - begun) / 1000;
  const { parts } = collect({
    selection: simulated,
    runs,
    remembered: [],
    wallSeconds: seconds,
    cpuBudgetSeconds: budget.seconds,
    interrupted: false,
    code,
    reportOf: () => null,
  });
  return {
    result: parts[0]!,
    failures: describeFailures(parts[0]!.tests, runs, code),
    order: orderOf(parts[0]!.tests),
    elsewhere: elsewhere(selection),
    sample: await samplePassedRun(pool, folders, runs),
    seconds,
  };
}

/**
 * The ids of the tests, in the order in which the student should work on them. Passed tests come last. They are
 * included because they can fail later, when the student reruns a single test.
 */
function orderOf(tests: readonly TestResult[]): readonly string[] {
  const failed = tests.filter(({ failure }) => failure !== undefined);
  const passed = tests.filter(({ failure }) => failure === undefined);
  return [...inOrderOfWork(failed, kindOf, EDITION), ...passed].map(({ id }) => id);
}

/** Returns a function that computes the progress: the fraction of all planned seeds that are done. */
function progressOf({ tests }: Selection): (run: TestRun) => number {
  const planned = tests.reduce((sum, { seeds }) => sum + seeds, 0);
  const done = new Map<string, number>();
  return (run) => {
    // A failed test skips its remaining seeds, so count them as done.
    done.set(
      run.test.id,
      run.smallestFailure === undefined ? Math.min(run.seedsDone, run.seedsPlanned) : run.seedsPlanned,
    );
    return [...done.values()].reduce((sum, seeds) => sum + seeds, 0) / planned;
  };
}

function elsewhere({ tests }: Selection): readonly ElsewhereTest[] {
  return tests
    .filter(({ test }) => test.kind === 'real')
    .map(({ test: { id, title: name, points } }) => ({ id, name, points }));
}

function describeFailures(
  tests: readonly TestResult[],
  runs: readonly TestRun[],
  code: GradedCode,
): GradeOutcome['failures'] {
  const details = reasonsOf(tests, code.course)
    .flat()
    .map((failed): readonly [string, FailureDetails] => {
      const run = runs.find(({ test }) => test.id === failed.id)!;
      const report = run.explanation && visibleTexts(reportData(run, run.explanation, seedOf(run), code));
      return [failed.id, { help: helpFor(failed, code), report, run: failedRun(run) }];
    });
  return Object.fromEntries(details);
}

function failedRun({ test, explanation }: TestRun): FailedRun | undefined {
  // If no virtual time has passed, the run had no events to debug.
  if (explanation === undefined || !explanation.part.events.some(({ at }) => at > 0)) return undefined;
  return { testId: test.id, seed: explanation.seed, variation: explanation.variation };
}

function helpFor(failed: TestResult, { course, solution }: GradedCode): FailureHelp {
  const part = course.suiteOfTest(failed.id)!;
  const { docs, section, stub } = nextStep(failed, Object.values(foldersFor(solution, [part], new Set())), EDITION);
  return {
    docs,
    heading: section === undefined ? 'the lesson' : sectionName(section),
    quote: section?.quote ?? '',
    hint: section?.hint,
    stub: stub && `${stub.name} in ${showPath(stub.file)}:${stub.line}`,
  };
}

/**
 * The run for the commands of a report. They name the seed, because the playground writes no replay file of the
 * run to disk. A command shrinks that seed's run, with the same result as for a grade's first failure.
 */
function seedOf({ test, smallestFailure }: TestRun): ReplayedRun {
  return { kind: 'seed', testId: test.id, seed: smallestFailure!.seed };
}
