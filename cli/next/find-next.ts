import type { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { isEarlyCheck, testsOf } from '#grader/catalogue/suites';
import { guesser } from '#grader/guess/guesser';
import { taskOfTest } from '#grader/next/task-order';
import type { Explanation } from '#grader/output/failure-facts';
import { reasonsOf } from '#grader/output/failure-reasons';
import { reportData } from '#grader/output/report-data';
import { explanationOf } from '#grader/output/write-report';
import { RememberedResults } from '#grader/remembered/remembered-results';
import { testResult } from '#grader/run/collect';
import { EarlierParts } from '#grader/run/explain/earlier-parts';
import type { GradedCode } from '#grader/run/explain/replay-command';
import { type GradePool, makePool } from '#grader/run/make-pool';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import { runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import { type Solution, foldersFor } from '#grader/run/plan/solution';
import type { Part } from '#kit/parts';
import { showInTerminal } from '#cli/progress/progress';

export interface FindNextOptions {
  readonly course: Course;
  /** The tests to look at. */
  readonly tests: readonly PlannedTest[];
  /** Parts that are taken from the reference. Default: none. */
  readonly assumed?: ReadonlySet<string>;
  readonly workers: number | undefined;
  /** Called before a part is graded. */
  readonly grading: (part: Part) => void;
  /** Abandons the search: the workers end, and `findNext` may never return. */
  readonly signal?: AbortSignal;
}

/**
 * Finds the failure to work on now: the most basic one of the first task that has a failing test. The search ends at
 * that task, and a test is not rerun if its inputs are unchanged.
 *
 * @returns `undefined` if all tests pass
 */
export async function findNext(
  solution: Solution,
  parts: readonly CoursePart[],
  options: FindNextOptions,
): Promise<TestResult | undefined> {
  const folders = foldersFor(solution, parts, options.assumed ?? new Set());
  const remembered = new RememberedResults(solution, folders, options.course);
  for (const part of parts) {
    const grading = new PartGrading(solution, part, remembered, options);
    const close = (): void => grading.close();
    options.signal?.addEventListener('abort', close);
    const next = await grading.firstFailure().finally(close);
    options.signal?.removeEventListener('abort', close);
    if (next !== undefined) return next;
  }
  return undefined;
}

/** Runs a failing test again, because its result has neither the story nor the marked line. */
export async function explainAgain(
  plan: PlannedTest,
  code: GradedCode,
  workers: number | undefined,
): Promise<Explanation | undefined> {
  const { course, solution, assumed } = code;
  const folders = foldersFor(solution, [course.suiteOfTest(plan.test.id)!], assumed);
  const pool = makePool(workers);
  const earlierParts = new EarlierParts(pool, folders, code, new RememberedResults(solution, folders, course));
  showInTerminal(`Running ${plan.test.id}`);
  const options = { course, guess: guesser(pool, course), earlierParts };
  const [run] = await runTests(pool, folders, [plan], options).finally(() => pool.close());
  return run!.explanation && explanationOf({ report: reportData(run!, run!.explanation, undefined, code) });
}

/** The tests of a part in the groups in which they run: those of each task, and then those on real sockets. */
export function stepsOf(tests: readonly PlannedTest[], course: Course): readonly (readonly PlannedTest[])[] {
  const real = tests.filter(({ test }) => test.kind === 'real');
  const simulated = tests.filter(({ test }) => test.kind === 'simulated');
  return [...tasksOf(simulated, course), ...(real.length === 0 ? [] : [real])];
}

/** Groups the tests of a part by the task of the lab's instructions that they check, in the order of these tasks. */
function tasksOf(tests: readonly PlannedTest[], course: Course): readonly (readonly PlannedTest[])[] {
  const numbers = tests.map(({ test }) => taskOfTest(test.id, course));
  return [...new Set(numbers)]
    .sort((left, right) => left - right)
    .map((number) => tests.filter((_, i) => numbers[i] === number));
}

class PartGrading {
  /** The worker pool. It is created when the first test has to run. */
  private pool: GradePool | undefined;

  constructor(
    private readonly solution: Solution,
    private readonly part: CoursePart,
    private readonly remembered: RememberedResults,
    private readonly options: FindNextOptions,
  ) {}

  async firstFailure(): Promise<TestResult | undefined> {
    const tests = this.options.tests.filter(({ test }) => test.part === this.part.name);
    const steps = stepsOf(tests, this.options.course);
    for (const [i, task] of steps.entries()) {
      const failure = await this.mostBasicFailure(task);
      if (failure !== undefined && !(await this.canSkip(task, steps[i + 1]))) return this.shrunk(failure, task);
    }
    return undefined;
  }

  close(): void {
    this.pool?.close();
  }

  private async mostBasicFailure(task: readonly PlannedTest[]): Promise<TestResult | undefined> {
    return reasonsOf(await this.resultsOf(task), this.options.course)[0]?.[0];
  }

  /**
   * Early checks only prepare the following task. If that passes, the solution does their work in another function.
   * Tests that the user has chosen with `--test` are not skipped.
   */
  private async canSkip(task: readonly PlannedTest[], following: readonly PlannedTest[] | undefined): Promise<boolean> {
    const { course, tests } = this.options;
    if (following === undefined || !task.every(({ test }) => isEarlyCheck(test, course))) return false;
    const selected = new Set(tests.map(({ test }) => test.id));
    const isWholePart = testsOf(this.part, course).every(({ id, kind }) => kind === 'real' || selected.has(id));
    return isWholePart && (await this.mostBasicFailure(following)) === undefined;
  }

  /** A failure that came after another one in its grade was not shrunk, so its test runs again, alone. */
  private async shrunk(result: TestResult, tests: readonly PlannedTest[]): Promise<TestResult> {
    if (result.failure!.unshrunk !== true) return result;
    const [again] = await this.run(tests.filter(({ test }) => test.id === result.id));
    return again!.failure === undefined ? result : again!;
  }

  private async resultsOf(tests: readonly PlannedTest[]): Promise<readonly TestResult[]> {
    const known = tests.flatMap((plan) => this.remembered.of(plan) ?? []);
    const waiting = tests.filter(({ test }) => known.every(({ id }) => id !== test.id));
    return waiting.length === 0 ? known : [...known, ...(await this.run(waiting))];
  }

  private async run(waiting: readonly PlannedTest[]): Promise<readonly TestResult[]> {
    if (this.pool === undefined) this.options.grading(this.part);
    this.pool ??= makePool(this.options.workers);
    const { course, assumed = new Set<string>() } = this.options;
    showInTerminal(`Running the tests of ${this.part.name}`);
    const progressed = ({ test }: TestRun): void => showInTerminal(`Running ${test.id}`);
    const runs = await runTests(this.pool, foldersFor(this.solution, [this.part], assumed), waiting, {
      course,
      progressed,
    });
    const code = { course, solution: this.solution, assumed };
    const results = runs.map((run) => testResult(run, { code, reportOf: () => null }));
    this.remembered.save(waiting, results);
    return results;
  }
}
