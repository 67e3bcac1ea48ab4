/**
 * Finds the failure that `next` shows for a task, with as little work as possible. The task's scripted tests run first,
 * because they find most mistakes in a fraction of the time. Its other tests run only if these pass, and only the
 * failure that is shown is confirmed and shrunk. Each test has all its seeds, so a task passes exactly if it does in a
 * grade.
 */
import type { CoursePart } from '#grader/catalogue/course-part';
import { reasonsOf } from '#grader/output/failure-reasons';
import { FailedSeeds } from '#grader/remembered/failed-seeds';
import { RememberedResults } from '#grader/remembered/remembered-results';
import { testResult } from '#grader/run/collect';
import { type PlannedRun, confirmFailure, isExplainable } from '#grader/run/explain/confirm';
import type { GradedCode } from '#grader/run/explain/replay-command';
import type { GradePool } from '#grader/run/make-pool';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import type { PlannedTest } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import type { TestResult } from '#grader/run/results';
import { type RunTestsOptions, runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';

import type { Task } from './tasks';

export interface SearchOptions extends Pick<RunTestsOptions, 'witness'> {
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

/** What happens to a failure while other tests still run. */
interface Stage extends Pick<RunTestsOptions, 'previewed'> {
  /**
   * Whether to confirm at once the first test that failed last time, if it fails again. It will probably be shown, and
   * its confirmation uses only one core. The choice of the failure does not depend on this. Default: false.
   */
  readonly confirmsEarly?: boolean;
}

/** One search in the files as they are now. Create it before a worker gets a task, as `RememberedResults` requires. */
export class FailureSearch {
  readonly remembered: RememberedResults;
  private readonly failedSeeds: FailedSeeds;
  private readonly results = new Map<string, TestResult>();
  private readonly runs = new Map<string, PlannedRun>();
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
    return this.runMissing(task, task.tests);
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
    const firstOf = (tests: readonly PlannedTest[]): TestResult | undefined =>
      reasonsOf(this.resultsOf(tests), this.code.course)[0]?.[0];
    await this.runMissing(task, scripted, { confirmsEarly: true });
    if (firstOf(scripted) !== undefined) return firstOf(scripted);
    const { previewed } = this.options;
    await this.runMissing(task, task.tests, { previewed: previewed && ((run) => previewed(task, run)) });
    return firstOf(task.tests);
  }

  private async runMissing(task: Task, tests: readonly PlannedTest[], stage?: Stage): Promise<void> {
    for (const plan of tests.filter(({ test }) => !this.results.has(test.id))) {
      const known = this.options.usesFailures ? this.remembered.of(plan) : this.remembered.passed(plan);
      if (known !== undefined) this.add(known);
    }
    const waiting = tests.filter(({ test }) => !this.results.has(test.id));
    if (waiting.length > 0) await this.run(task, waiting, stage);
  }

  private async run(task: Task, plans: readonly PlannedTest[], stage: Stage = {}): Promise<void> {
    const { course, solution, assumed } = this.code;
    const { confirmsEarly = false, previewed } = stage;
    const { takePool, running, witness } = this.options;
    const folders = foldersFor(solution, [task.part], assumed);
    const ordered = plans.map((plan) => ({ ...plan, failedSeed: this.failedSeeds.of(plan.test.id) }));
    const likely = confirmsEarly ? ordered.find(({ failedSeed }) => failedSeed !== undefined) : undefined;
    let confirmed: Promise<void> | undefined;
    const finished = (run: TestRun): void => {
      const plan = plans.find(({ test }) => test === run.test)!;
      this.runs.set(run.test.id, { course, plan, folders: foldersUpTo(run.test.part, folders, course), run });
      const result = this.resultOf(run);
      this.add(isExplainable(run) ? { ...result, failure: { ...result.failure!, unshrunk: true } } : result, plan);
      if (run.test === likely?.test && isExplainable(run)) confirmed = this.confirm(this.runs.get(run.test.id)!);
    };
    running(task);
    await runTests(takePool(), folders, ordered, { course, confirm: false, witness, finished, previewed });
    await confirmed;
  }

  private async confirm(failed: PlannedRun): Promise<void> {
    await confirmFailure(this.options.takePool(), failed, 'full');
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
