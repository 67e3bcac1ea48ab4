import { showInTerminal } from '#cli/progress/progress';
import type { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { guesser } from '#grader/diagnosis/fault-localization/guesser';
import type { Explanation } from '#grader/output/failure-facts';
import { reportData } from '#grader/output/report-data';
import { explanationOf } from '#grader/output/write-report';
import { RememberedResults } from '#grader/result-cache/remembered-results';
import type { PartHashes } from '#grader/result-cache/test-inputs';
import { EarlierParts } from '#grader/run/explain/earlier-parts';
import { optional } from '#grader/run/explain/omissions';
import type { GradedCode } from '#grader/run/explain/replay-command';
import { type GradePool, makePool } from '#grader/run/make-pool';
import type { PlannedTest } from '#grader/run/plan/plan';
import { type Solution, foldersFor } from '#grader/run/plan/solution';
import type { TestResult } from '#grader/run/results';
import { runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import type { Part } from '#kit/parts';

import { FailureSearch } from './failure-search';
import { tasksOfCourse } from './tasks';

export interface FindNextOptions {
  readonly course: Course;
  /** The tests to look at. */
  readonly tests: readonly PlannedTest[];
  /** Parts that are taken from the reference. Default: none. */
  readonly assumed?: ReadonlySet<string>;
  readonly workers: number | undefined;
  /** Called before a part is graded. */
  readonly grading: (part: Part) => void;
  /** Gets the results of each task's tests. */
  readonly graded?: (results: readonly TestResult[]) => void;
  /** Gets the failure, with the files as they were before the tests started. */
  readonly found?: (failure: TestResult, files: PartHashes) => void;
}

/**
 * Finds the failure to work on now, in the first task that has a failing test. The search ends at that task, and a test
 * is not rerun if its inputs are unchanged.
 *
 * @returns `undefined` if all tests pass
 */
export async function findNext(
  solution: Solution,
  parts: readonly CoursePart[],
  { course, tests, assumed = new Set(), workers, grading, graded, found }: FindNextOptions,
): Promise<TestResult | undefined> {
  let pool: GradePool | undefined;
  let current: Part | undefined;
  const search = new FailureSearch({ course, solution, assumed }, parts, {
    takePool: () => (pool ??= makePool(workers)),
    usesFailures: true,
    running({ part, title }) {
      if (part !== current) grading((current = part));
      showInTerminal(`Running the tests of ${title}`);
    },
  });
  try {
    for (const part of parts)
      for (const task of tasksOfCourse([part], tests, course)) {
        const failure = (await search.fails(task)) ? await search.firstFailure(task) : undefined;
        // Ctrl-C must not lose the tasks that have passed.
        search.remember();
        graded?.(search.resultsOf(task.tests));
        if (failure === undefined) continue;
        found?.(failure, search.remembered.partHashes);
        return failure;
      }
    return undefined;
  } finally {
    pool?.close();
  }
}

/** Runs a failing test again, because its result has neither the story nor the marked line. */
export async function explainAgain(
  plan: PlannedTest,
  code: GradedCode,
  workers: number | undefined,
): Promise<Explanation | undefined> {
  const run = await runAlone(plan, code, workers);
  return optional(
    'story',
    () => run.explanation && explanationOf({ report: reportData(run, run.explanation, undefined, code) }),
  );
}

/** Runs one test, and explains its failure as fully as a grade explains its first one. */
export async function runAlone(plan: PlannedTest, code: GradedCode, workers?: number): Promise<TestRun> {
  const { course, solution, assumed } = code;
  const folders = foldersFor(solution, [course.suiteOfTest(plan.test.id)!], assumed);
  const pool = makePool(workers);
  const earlierParts = new EarlierParts(pool, folders, code, new RememberedResults(solution, folders, course));
  showInTerminal(`Running ${plan.test.id}`);
  const options = { course, guess: guesser(pool, course), earlierParts };
  const [run] = await runTests(pool, folders, [plan], options).finally(() => pool.close());
  return run!;
}
