/**
 * Finds the failure that `next` shows for a task, with as little work as possible. The task's scripted tests run first,
 * because they find most mistakes in a fraction of the time. Its other tests run only if these pass, and only the
 * failure that is shown is confirmed and shrunk. A test passes only with all its seeds, so a task passes exactly if it
 * does in a grade.
 */
import type { CoursePart } from '#grader/catalogue/course-part';
import { kindOf, reasonsOf } from '#grader/output/failure-reasons';
import { FailedSeeds } from '#grader/result-cache/failed-seeds';
import { RememberedResults } from '#grader/result-cache/remembered-results';
import { testResult } from '#grader/run/collect';
import { confirmFailure } from '#grader/run/explain/confirm';
import { type PlannedRun, isExplainable } from '#grader/run/explain/planned-run';
import { mayComeBefore } from '#grader/run/explain/order-of-work';
import type { GradedCode } from '#grader/run/explain/replay-command';
import type { GradePool } from '#grader/run/make-pool';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import type { PlannedTest } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import type { TestResult } from '#grader/run/results';
import { type RunTestsOptions, runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import type { PartFolders } from '#grader/worker/task';

import type { Task } from './tasks';

export interface SearchOptions extends Pick<RunTestsOptions, 'witness' | 'spinning'> {
  /** Is called only if a test has to run. */
  readonly takePool: () => GradePool;
  /** Whether remembered failures count. They have no story, and no run from which a report could be made. */
  readonly usesFailures: boolean;
  /** Is called before tests of a task run. */
  readonly running: (task: Task) => void;
  /** Is called with the result of each test, as soon as it is known. */
  readonly finished?: (result: TestResult) => void;
  /** Gets the first failure that the task's slow tests find, while the others still run. See `previewFailure`. */
  readonly previewed?: (task: Task, run: TestRun) => void;
}

type Listeners = Pick<RunTestsOptions, 'finished' | 'previewed'>;

/** One search in the files as they are now. Create it before a worker gets a task, as `RememberedResults` requires. */
export class FailureSearch {
  readonly remembered: RememberedResults;
  private readonly failedSeeds: FailedSeeds;
  private readonly results = new Map<string, TestResult>();
  private readonly runs = new Map<string, PlannedRun>();
  /** The tests whose first seed has run. */
  private readonly tried = new Set<string>();
  /** The tests whose results have changed since `remember` was called. */
  private readonly unsaved = new Set<PlannedTest>();

  constructor(
    private readonly code: GradedCode,
    parts: readonly CoursePart[],
    private readonly options: SearchOptions,
  ) {
    const { course, solution, assumed } = code;
    this.remembered = new RememberedResults(solution, foldersFor(solution, parts, assumed), course);
    this.failedSeeds = new FailedSeeds(solution);
  }

  /** Whether the student has to work on this task. */
  async fails(task: Task): Promise<boolean> {
    if ((await this.firstFailed(task)) === undefined) return false;
    return task.prepares === undefined || this.fails(task.prepares);
  }

  /** The confirmed failure that comes first in the order of work. `undefined` if the task has none. */
  async firstFailure(task: Task): Promise<TestResult | undefined> {
    // A confirmation can replace a failure, and so another one can come first.
    for (;;) {
      const first = await this.firstFailed(task);
      if (first?.failure!.unshrunk !== true) return first;
      const plan = task.tests.find(({ test }) => test.id === first.id)!;
      if (this.runs.has(first.id)) await this.confirm(this.runs.get(first.id)!);
      else await this.run(task, [plan]);
    }
  }

  /** Runs those tests of a task that have no result yet. */
  complete(task: Task): Promise<void> {
    return this.run(task, this.withoutResult(task.tests));
  }

  /** The results that are known so far. */
  resultsOf(tests: readonly PlannedTest[]): readonly TestResult[] {
    return tests.flatMap(({ test }) => this.results.get(test.id) ?? []);
  }

  /** `undefined` if the test has not run in this search. */
  runOf(testId: string): PlannedRun | undefined {
    return this.runs.get(testId);
  }

  /** Saves the new results for later searches and grades. */
  remember(): void {
    const plans = [...this.unsaved];
    this.unsaved.clear();
    if (plans.length === 0) return;
    this.remembered.save(plans, this.resultsOf(plans));
    this.failedSeeds.save(this.resultsOf(plans));
  }

  private async firstFailed(task: Task): Promise<TestResult | undefined> {
    const scripted = task.tests.filter(({ test }) => test.kind === 'simulated' && test.method === 'scripted');
    const first = await this.firstOfScripted(task, scripted);
    if (first !== undefined) return first;
    const { previewed } = this.options;
    await this.run(task, this.withoutResult(task.tests), previewed && ((run) => previewed(task, run)));
    return this.firstOf(task.tests);
  }

  /**
   * Runs the first seed of each test, and then all seeds of the tests that can still come first. So a failure does not
   * wait for the long tests at the end of a task.
   */
  private async firstOfScripted(task: Task, tests: readonly PlannedTest[]): Promise<TestResult | undefined> {
    await this.tryFirstSeeds(task, this.withoutResult(tests));
    for (;;) {
      const first = this.firstOf(tests);
      const waiting = this.withoutResult(tests).filter(
        ({ test }) => first === undefined || mayComeBefore(test, kindOf(first), this.code.course),
      );
      if (waiting.length === 0) return first;
      // This failure will probably stay the first, and its confirmation uses only one core.
      const likely = first?.failure!.unshrunk === true ? this.runs.get(first.id) : undefined;
      await Promise.all([likely && this.confirm(likely), this.run(task, waiting)]);
    }
  }

  /** If the first seed of a test fails, the test has its result, because the smallest failing seed counts. */
  private async tryFirstSeeds(task: Task, plans: readonly PlannedTest[]): Promise<void> {
    const untried = plans.filter(({ test }) => !this.tried.has(test.id));
    for (const { test } of untried) this.tried.add(test.id);
    const [whole, divisible] = [untried.filter((plan) => !isDivisible(plan)), untried.filter(isDivisible)];
    const failed = (run: TestRun): void => {
      if (run.verdict() !== 'pass') this.take(task, run);
    };
    const firstSeeds = divisible.map((plan) => ({ ...plan, seeds: 1 }));
    await Promise.all([this.runTests(task, firstSeeds, { finished: failed }), this.run(task, whole)]);
  }

  private firstOf(tests: readonly PlannedTest[]): TestResult | undefined {
    return reasonsOf(this.resultsOf(tests), this.code.course)[0]?.[0];
  }

  /** Takes the remembered results of the tests, and returns the tests that have to run. */
  private withoutResult(tests: readonly PlannedTest[]): readonly PlannedTest[] {
    for (const plan of tests.filter(({ test }) => !this.results.has(test.id))) {
      const known = this.options.usesFailures ? this.remembered.of(plan) : this.remembered.passed(plan);
      if (known !== undefined) this.add(known);
    }
    return tests.filter(({ test }) => !this.results.has(test.id));
  }

  private run(task: Task, plans: readonly PlannedTest[], previewed?: Listeners['previewed']): Promise<void> {
    const ordered = plans.map((plan) => ({ ...plan, failedSeed: this.failedSeeds.of(plan.test.id) }));
    return this.runTests(task, ordered, { finished: (run) => this.take(task, run), previewed });
  }

  private async runTests(task: Task, plans: readonly PlannedTest[], listeners: Listeners): Promise<void> {
    if (plans.length === 0) return;
    const { takePool, running, witness, spinning } = this.options;
    running(task);
    await runTests(takePool(), this.foldersOf(task), plans, {
      ...listeners,
      course: this.code.course,
      confirm: false,
      witness,
      spinning,
    });
  }

  private foldersOf({ part }: Task): PartFolders {
    return foldersFor(this.code.solution, [part], this.code.assumed);
  }

  /** Takes the result of a test that has finished. A failure is not confirmed yet. */
  private take(task: Task, run: TestRun): void {
    const { course } = this.code;
    const plan = task.tests.find(({ test }) => test === run.test)!;
    const folders = foldersUpTo(run.test.part, this.foldersOf(task), course);
    this.runs.set(run.test.id, { course, plan, folders, run });
    const result = this.resultOf(run);
    this.add(isExplainable(run) ? { ...result, failure: { ...result.failure!, unshrunk: true } } : result, plan);
  }

  private async confirm(failed: PlannedRun): Promise<void> {
    failed.run.addConfirmation(await confirmFailure(this.options.takePool(), failed, 'full'));
    this.add(this.resultOf(failed.run), failed.plan);
  }

  private resultOf(run: TestRun): TestResult {
    return testResult(run, { code: this.code, reportOf: () => null });
  }

  /** @param plan is given if the test has run now, so that `remember` saves its result */
  private add(result: TestResult, plan?: PlannedTest): void {
    this.results.set(result.id, result);
    if (plan !== undefined) this.unsaved.add(plan);
    this.options.finished?.(result);
  }
}

/** Whether a seed can run alone. An instructor's test has no verdict if the instructor's solution fails any seed. */
function isDivisible({ test, seeds }: PlannedTest): boolean {
  return seeds > 1 && test.origin === undefined;
}
