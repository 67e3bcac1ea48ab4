/**
 * The work of `next --watch` after one save. It shows a failure as soon as that is confirmed. Everything else follows
 * and only adds to it: the guess, the slips, the type errors and the other tests. Last, the earlier tasks are graded
 * again. If the save has broken one, its failure replaces the first.
 */
import { dirname, join } from 'node:path';

import type { ShownFailure } from '#cli/grade/correction';
import { LastFailure } from '#cli/grade/last-failure';
import { guidedStubs, stubTexts } from '#cli/pack/stub-texts';
import { chooseGuidance } from '#cli/project/guidance';
import type { CoursePart } from '#grader/catalogue/course-part';
import { measureCosts } from '#grader/costs/measure-costs';
import { guesser } from '#grader/diagnosis/fault-localization/guesser';
import { SlipCheck } from '#grader/diagnosis/javascript-slips/slip-check';
import type { Explanation } from '#grader/output/failure-facts';
import { OldReports } from '#grader/output/old-reports';
import type { PrintOptions } from '#grader/output/print-results';
import { reportSource } from '#grader/output/report-source';
import { REPORTS, Reports, explanationOf } from '#grader/output/write-report';
import { runningCode } from '#grader/result-cache/running-code';
import { PROJECT_ROOT } from '#grader/root';
import { failedClause, testResult } from '#grader/run/collect';
import { encodingWarnings } from '#grader/run/encoding-warnings';
import { checkWholeSeed } from '#grader/run/explain/check-calls';
import type { PlannedRun } from '#grader/run/explain/planned-run';
import { EarlierParts } from '#grader/run/explain/earlier-parts';
import { optionalAsync, takeOmissions } from '#grader/run/explain/omissions';
import type { GradedCode } from '#grader/run/explain/replay-command';
import type { GradePool } from '#grader/run/make-pool';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import type { PlannedTest } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import type { PartCosts, TestResult } from '#grader/run/results';
import type { TestRun } from '#grader/run/test-run';
import { tryTypeCheck } from '#grader/run/type-check';
import { Witness, hasWitness } from '#grader/run/witness';
import type { PartFolders, SeenClauses } from '#grader/worker/task';

import type { CourseWalk, TaskGrader } from './course-walk';
import type * as DeletedStubFile from './deleted-stub';
import { FailureSearch } from './failure-search';
import { isMissedName } from './missed-name';
import type { Task } from './tasks';

export interface WatchedCourse extends GradedCode {
  /** The parts to work on, without the assumed ones. */
  readonly parts: readonly CoursePart[];
  readonly tests: readonly PlannedTest[];
  /** The value of `--course`. */
  readonly courseFile: string | undefined;
}

/** A task that fails, with all that is known so far. */
export interface Failing extends Pick<PrintOptions, 'typeErrors' | 'encodings' | 'slips'> {
  readonly task: Task;
  readonly test: TestResult;
  readonly explanation: Explanation | undefined;
  /** All clauses that the test's seed has broken. */
  readonly clauses?: SeenClauses | undefined;
  /** The results of the task's tests that have finished. */
  readonly results: readonly TestResult[];
  /** Why the report or the type check is missing. */
  readonly problems: readonly string[];
  /** The deleted code that may explain the failure. */
  readonly deleted?: DeletedStubFile.DeletedStub | undefined;
}

export function hasSyntaxError(failing: Failing | undefined): boolean {
  return failing?.test.failure!.cause?.kind === 'syntax error';
}

export interface RoundListener {
  /** See `Corrections.markedTest`. */
  readonly markedTest?: string | undefined;
  /** Tests of this task are about to run, and no result has been shown yet. */
  running(task: Task): void;
  /** This test seems to be in an endless loop; `undefined` if none does any more. */
  spinning(testId: string | undefined): void;
  /** A test has a result. */
  finished(result: TestResult): void;
  /** A slow test has failed. A more basic failure may replace this one, which has no report. */
  preview(failing: Failing): void;
  /**
   * @param failing `undefined` if all tests pass
   * @param completed the task that this save has completed
   */
  show(failing: Failing | undefined, completed: Task | undefined): void;
  /** More is known about the failure that was shown. */
  add(failing: Failing): void;
  /**
   * The contracts have checked the whole seed of the failure that was shown.
   * @param lastMarked the failure of `markedTest`, if that test still fails
   */
  checked(shown: ShownFailure, lastMarked: ShownFailure | undefined): void;
}

export class WatchRound {
  private readonly search: FailureSearch;
  private readonly oldReports: OldReports;
  /** One test id per worker that seems to be in an endless loop. */
  private readonly spins: string[] = [];
  private typeCheckWarning: string | undefined;
  private failing: Failing | undefined;

  /** @param signal ends the round: its processes stop, it saves nothing more, and `run` may reject */
  constructor(
    private readonly watched: WatchedCourse,
    private readonly pool: GradePool,
    private readonly listener: RoundListener,
    private readonly signal: AbortSignal,
  ) {
    const { course, parts } = watched;
    signal.addEventListener('abort', () => pool.close());
    this.oldReports = new OldReports(REPORTS, watched);
    this.search = new FailureSearch(watched, parts, {
      takePool: () => pool,
      usesFailures: false,
      spinning: (testId, isSpinning) => this.noteSpin(testId, isSpinning),
      witness: hasWitness(watched) ? new Witness(course, () => pool) : undefined,
      running: (task) => (this.failing === undefined ? listener.running(task) : undefined),
      finished: (result) => (this.failing === undefined ? listener.finished(result) : this.add({})),
      previewed: (task, run) => this.preview(task, run),
    });
  }

  async run(walk: CourseWalk): Promise<void> {
    // Forget the omissions of the last round.
    takeOmissions();
    this.signal.throwIfAborted();
    const grader: TaskGrader = { fails: (each) => this.fails(each), fingerprint: (part) => this.fingerprint(part) };
    const { task, completed: left } = await walk.advance(grader);
    // The walk also leaves a task whose early checks fail. See `Task.prepares`.
    const completed =
      left && this.search.resultsOf(left.tests).every(({ verdict }) => verdict === 'pass') ? left : undefined;
    if (task === undefined) {
      this.throwIfEnded();
      return this.listener.show(undefined, completed);
    }
    await this.showFailure(task, completed);
    if (hasSyntaxError(this.failing)) return;
    const earlier = await walk.goBack(grader);
    if (earlier !== undefined) await this.showFailure(earlier, undefined);
  }

  /** The gains of a part that passes and the advice about its costs, if there are any. */
  async measure(part: CoursePart): Promise<PartCosts | undefined> {
    const { pool, watched: code } = this;
    const { remembered } = this.search;
    const folders = foldersFor(code.solution, [part], code.assumed);
    const costs = await measureCosts([part.name], { pool, folders, code, known: remembered, cache: remembered });
    this.throwIfEnded();
    return costs.get(part.name);
  }

  private async showFailure(task: Task, completed: Task | undefined): Promise<void> {
    const failed = this.search.runOf((await this.search.firstFailure(task))!.id)!;
    const folders = foldersFor(this.watched.solution, [task.part], this.watched.assumed);
    const earlierParts = new EarlierParts(this.pool, folders, this.watched, this.search.remembered);
    // If an earlier part fails, a marked line may be correct code. So the earlier parts are tested before the
    // failure is shown, unless a broken clause proves a mistake.
    if (failedClause(failed.run) === undefined) await earlierParts.blame([failed.run]);
    this.throwIfEnded();
    const results = this.search.resultsOf(task.tests);
    this.failing = {
      task,
      results,
      typeErrors: [],
      encodings: encodingWarnings(folders),
      ...this.report(failed),
    };
    this.listener.show(this.failing, completed);
    if (hasSyntaxError(this.failing)) return;
    this.search.remember();
    this.signal.throwIfAborted();
    await Promise.all([
      this.checkProgress(failed),
      this.addGuess(failed, earlierParts),
      optionalAsync('hints', () => this.addDeletedStub(this.failing!, folders)),
      this.addSlips(failed, folders),
      this.addTypeErrors(task, folders),
      this.search.complete(task),
    ]);
    this.throwIfEnded();
    this.remember(task);
  }

  /** A correction may let another failure come first, so the last screen's test is checked, too. */
  private async checkProgress(shown: PlannedRun): Promise<void> {
    const check = async (failed: PlannedRun): Promise<ShownFailure> => {
      failed.run.checked ??= await checkWholeSeed(this.pool, failed);
      const test = testResult(failed.run, { code: this.watched, reportOf: () => null });
      return { test, clauses: failed.run.seenClauses };
    };
    const { markedTest } = this.listener;
    const marked = markedTest === undefined ? undefined : this.search.runOf(markedTest);
    const now = await check(shown);
    if (now.clauses !== this.failing!.clauses) this.add({ clauses: now.clauses });
    const lastMarked = marked?.run.smallestFailure && (await check(marked));
    if (!this.signal.aborted) this.listener.checked(now, lastMarked);
  }

  private async fails(task: Task): Promise<boolean> {
    const fails = await this.search.fails(task);
    this.signal.throwIfAborted();
    if (!fails) this.remember(task);
    return fails;
  }

  private throwIfEnded(): void {
    // If TypeKV was replaced, the watch stops, which aborts the signal of this round.
    runningCode().abortIfReplaced();
    this.signal.throwIfAborted();
  }

  private noteSpin(testId: string, isSpinning: boolean): void {
    if (isSpinning) this.spins.push(testId);
    else this.spins.splice(this.spins.indexOf(testId), 1);
    if (!this.signal.aborted) this.listener.spinning(this.spins[0]);
  }

  private preview(task: Task, run: TestRun): void {
    if (this.failing !== undefined) return;
    runningCode().abortIfReplaced();
    if (this.signal.aborted) return;
    const test = testResult(run, { code: this.watched, reportOf: () => null });
    const source = reportSource(REPORTS, run, this.watched);
    const explanation = source && explanationOf(source);
    const results = this.search.resultsOf(task.tests);
    this.listener.preview({ task, test, explanation, results, typeErrors: [], problems: [] });
  }

  private fingerprint(part: CoursePart): string | undefined {
    const { course, solution, assumed } = this.watched;
    const loaded = Object.values(foldersUpTo(part.name, foldersFor(solution, [part], assumed), course));
    const files = this.search.remembered.partHashes;
    const hashes = loaded.map((folder) => files[folder] ?? '');
    return hashes.includes('') ? undefined : hashes.join();
  }

  /** Saves the results of a task, and removes what is left of earlier failures. */
  private remember(task: Task): void {
    const { course, solution } = this.watched;
    const results = this.search.resultsOf(task.tests);
    this.search.remember();
    this.signal.throwIfAborted();
    this.oldReports.update(results, task.tests);
    if (task.tests.every(({ test }) => this.search.runOf(test.id) === undefined)) return;
    new LastFailure(solution, course).forgetIfPassed(results);
  }

  /** Writes the report of the failure, and leaves the failure for the editor's debugger. */
  private report({ run, plan }: PlannedRun): Pick<Failing, 'test' | 'explanation' | 'clauses' | 'problems'> {
    const { course, solution, assumed, courseFile } = this.watched;
    const reports = new Reports(REPORTS, this.watched);
    reports.write(run);
    const test = testResult(run, { code: this.watched, reportOf: () => reports.pathOf(run) });
    this.oldReports.update([test], [plan]);
    const files = this.search.remembered.partHashes;
    new LastFailure(solution, course).save([test], { assumed, course: courseFile, files });
    const problems = reports.problems.concat(this.typeCheckWarning ?? []);
    return { test, explanation: reports.explanations.get(test.id), clauses: run.seenClauses, problems };
  }

  private add(known: Partial<Failing>): void {
    if (this.signal.aborted) return;
    const results = this.search.resultsOf(this.failing!.task.tests);
    this.listener.add((this.failing = { ...this.failing!, ...known, results }));
  }

  private async addGuess(failed: PlannedRun, earlierParts: EarlierParts): Promise<void> {
    const blamed = earlierParts.blame([failed.run]);
    await Promise.all([blamed, guesser(this.pool, this.watched.course)?.([failed], blamed)]);
    const { guess, earlierTest } = failed.run;
    const hasNews = guess !== undefined || earlierTest !== this.failing!.test.failure!.earlierTest;
    if (!hasNews) return;
    runningCode().abortIfReplaced();
    if (!this.signal.aborted) this.add(this.report(failed));
  }

  private async addSlips({ run }: PlannedRun, folders: PartFolders): Promise<void> {
    const check = new SlipCheck(this.watched.solution.folder, folders);
    this.signal.addEventListener('abort', () => check.cancel());
    check.testFinished(run);
    this.add(await check.findings());
  }

  private async addTypeErrors({ part }: Task, folders: PartFolders): Promise<void> {
    const check = tryTypeCheck(folders, [part], (warning) => {
      this.typeCheckWarning = warning;
      this.add({ problems: [...this.failing!.problems, warning] });
    });
    if (check === undefined) return;
    this.signal.addEventListener('abort', () => check.cancel());
    this.add({ typeErrors: await check.errors() });
  }

  private async addDeletedStub({ test: { failure } }: Failing, folders: PartFolders): Promise<void> {
    const { course, solution } = this.watched;
    const { cause } = failure!;
    // Looking for deleted code loads the compiler, which would delay the next save.
    if (!isMissedName(cause)) return;
    // The stubs of a checkout are made from its reference, which is not possible while that is broken.
    if (solution.folder === join(PROJECT_ROOT, 'reference')) return;
    const own = Object.fromEntries(Object.entries(folders).filter(([, folder]) => dirname(folder) === solution.folder));
    const isGuided = chooseGuidance(dirname(solution.folder), undefined) === true;
    const stubs = await (isGuided ? guidedStubs(course) : stubTexts(course));
    // Loaded lazily, because it imports the compiler.
    // eslint-disable-next-line @typescript-eslint/no-require-imports
    const { findDeletedStub } = require('./deleted-stub') as typeof DeletedStubFile;
    this.add({ deleted: findDeletedStub(stubs, own, cause) });
  }
}
