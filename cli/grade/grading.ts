import { EXIT, type ExitCode } from '#cli/exit-codes';
import { KnownResults, isForPerson } from '#cli/grade/known-results';
import { LastFailure } from '#cli/grade/last-failure';
import { hasOnlyStubFailures, printWhatNext } from '#cli/grade/print-what-next';
import { printProblems } from '#cli/grade/problems';
import { print, printError } from '#cli/print';
import { testsOf } from '#grader/catalogue/suites';
import { findPassedParts, measureCosts } from '#grader/costs/measure-costs';
import { guesser } from '#grader/diagnosis/fault-localization/guesser';
import { SlipCheck } from '#grader/diagnosis/javascript-slips/slip-check';
import type { Explanation } from '#grader/output/failure-facts';
import { failedTests, reasonsOf } from '#grader/output/failure-reasons';
import { OldReports } from '#grader/output/old-reports';
import { clausesByTest } from '#grader/output/other-failures';
import { printDifference } from '#grader/output/print-difference';
import { type PrintOptions, printResults } from '#grader/output/print-results';
import { printRun } from '#grader/output/print-run';
import { type GradeProgress, describeSpin, makeProgress } from '#grader/output/progress';
import { reportSource } from '#grader/output/report-source';
import { type TextStyle, styleFor } from '#grader/output/terminal';
import { Reports, explanationOf } from '#grader/output/write-report';
import { writeResults } from '#grader/output/write-results';
import { runningCode } from '#grader/result-cache/running-code';
import { gradeBudget } from '#grader/run/budgets';
import { collect, testResult } from '#grader/run/collect';
import { type GradeDifference, compareGrades } from '#grader/run/compare-grades';
import { encodingWarnings } from '#grader/run/encoding-warnings';
import { EarlierParts } from '#grader/run/explain/earlier-parts';
import { describeOmissions, optional, takeOmissions } from '#grader/run/explain/omissions';
import type { GradedCode } from '#grader/run/explain/replay-command';
import type { GradePool } from '#grader/run/make-pool';
import { type GradeOptions, choosesRuns } from '#grader/run/plan/grade-options';
import type { Selection } from '#grader/run/plan/plan';
import { type Solution, foldersFor } from '#grader/run/plan/solution';
import type { GradeResults, PartCosts } from '#grader/run/results';
import { runTests } from '#grader/run/run-tests';
import { SavedGrades } from '#grader/run/saved-grades';
import type { TestRun } from '#grader/run/test-run';
import { type TypeCheck, tryTypeCheck } from '#grader/run/type-check';
import { Witness, hasWitness } from '#grader/run/witness';
import type { PartFolders } from '#grader/worker/task';
import { wrap } from '#harness/report/text/wrap';
import type { CpuBudget } from '#harness/workers/pool/cpu-budget';
import { visibleText, visibleTexts } from '#kit/visible-text';

export interface GradeFlags extends GradeOptions {
  readonly solution: string;
  readonly partOf?: string;
  readonly course?: string;
  readonly file?: string;
  readonly seed?: number;
  readonly replay?: string;
  readonly lastFailure?: boolean;
  readonly json?: string;
  readonly junit?: string;
  readonly gradescope?: string;
  readonly problems?: boolean;
  readonly report: string;
  readonly watch?: boolean;
  readonly workers?: number;
  readonly inProcess?: boolean;
  readonly typeCheck: boolean;
  readonly fresh?: boolean;
}

/** The time budget for writing reports after an interrupt, so that the results appear within about a second. */
const REPORTS_AFTER_INTERRUPT_MS = 500;

/** The note that is printed below a failure with `--in-process --seed`. */
const NOT_SHRUNK = `This is the run of the seed itself. \
Without --in-process, the message is of a smaller run, which can have other values.
To debug the smaller run, replace --seed by --replay and the .replay.json file that is beside the report.
`;

/** The results of a grade, with everything that explains them. */
export interface Graded extends Omit<PrintOptions, keyof TextStyle | keyof GradedCode> {
  readonly results: GradeResults;
  readonly explanations: ReadonlyMap<string, Explanation>;
  /** Why the folder of the reports cannot be written. */
  readonly problems: readonly string[];
}

/** One grade, from the first test to the final table of points. */
export class Grading {
  private readonly begun = process.hrtime.bigint();
  private readonly code: GradedCode;
  private readonly folders: PartFolders;
  /**
   * The background type check. `undefined` with `--no-type-check`, and under a debugger, which would attach to that
   * process, too.
   */
  private types: TypeCheck | undefined;
  /** `undefined` in the same cases as `types`. */
  private readonly slips: SlipCheck | undefined;
  private readonly progress: GradeProgress;
  private readonly finished: TestRun[] = [];
  private readonly reports: Reports;
  private readonly oldReports: OldReports;
  private readonly budget: CpuBudget;
  private readonly saved: SavedGrades;
  private readonly known: KnownResults;
  /** Missing under a debugger, which would stop in its run, too. */
  private readonly witness: Witness | undefined;
  private costs: ReadonlyMap<string, PartCosts> | undefined;
  private state: 'running' | 'complete' | 'interrupted' = 'running';
  private hasSpun = false;
  /** Ends the wait for the tests. */
  private stopWaiting = (): void => undefined;
  /** The deadline for starting another report, as a value of `performance.now()`. */
  private reportsEndAt = Infinity;

  constructor(
    private readonly selection: Selection,
    private readonly solution: Solution,
    private readonly flags: GradeFlags,
    private readonly pool: GradePool,
  ) {
    const { course } = selection;
    this.code = { course, solution, assumed: selection.assumed };
    this.folders = foldersFor(solution, selection.parts, selection.assumed);
    if (flags.typeCheck && flags.inProcess !== true) this.slips = new SlipCheck(solution.folder, this.folders);
    this.known = new KnownResults(solution, this.folders, selection, flags);
    if (hasWitness(this.code) && flags.inProcess !== true) this.witness = new Witness(course, () => pool, flags.fresh);
    this.saved = new SavedGrades(solution, selection.assumed);
    this.reports = new Reports(flags.report, this.code, { isReplay: flags.replay !== undefined });
    this.oldReports = new OldReports(flags.report, this.code);
    this.budget = gradeBudget(selection.tests);
    const { plans: tests, results: remembered } = this.known;
    this.progress = makeProgress(
      { course, tests, remembered, showsFailuresAtOnce: isForPerson(flags), isDebugged: flags.inProcess },
      process.stdout,
    );
  }

  /** @param signal abandons the grade: its processes end, it saves nothing more, and the promise rejects */
  async run(signal?: AbortSignal): Promise<Graded> {
    signal?.addEventListener('abort', () => this.abandon());
    signal?.throwIfAborted();
    // Forget the omissions of a watch's last round.
    takeOmissions();
    const tests = runTests(this.pool, this.folders, this.known.plans, {
      course: this.code.course,
      progressed: (run) => this.progress.update(run),
      finished: (run) => this.testFinished(run),
      spinning: (testId) => this.printFirstSpin(testId),
      previewed: this.showsPreview ? (run) => this.preview(run) : undefined,
      // With `--in-process`, do not rerun a failing seed to confirm the failure: under a debugger, the second run would
      // stop at every breakpoint again.
      confirm: this.flags.inProcess !== true,
      explaining: (left) => this.progress.shrinking(left),
      guess: guesser(this.pool, this.code.course),
      earlierParts: new EarlierParts(this.pool, this.folders, this.code, this.known.usable),
      witness: this.witness,
      keepsOutput: this.printsRuns,
      budget: this.budget,
    });
    const measured = tests.then(() => this.measure());
    // If the start of the type check throws, nothing awaits the tests, and they reject when a watch ends the round.
    measured.catch(() => undefined);
    // Start the type check after the first tests are queued, so that it does not delay them.
    this.startTypeCheck();
    await Promise.race([measured, new Promise<void>((resolve) => (this.stopWaiting = resolve))]);
    this.throwIfEnded(signal);
    if (this.state === 'running') this.state = 'complete';
    return this.finish(signal);
  }

  private throwIfEnded(signal: AbortSignal | undefined): void {
    this.stopWatchIfReplaced();
    if (signal?.aborted === true || this.isOutdated()) throw signal?.reason;
  }

  /** If TypeKV was replaced, this check stops the watch, which abandons the grade. */
  private stopWatchIfReplaced(): void {
    if (this.flags.watch === true) runningCode().abortIfReplaced();
  }

  private isOutdated(): boolean {
    return this.flags.watch === true && runningCode().signal.aborted;
  }

  /** Measures the parts that have passed. A watch skips this, because its reader waits for the next failure. */
  private async measure(): Promise<void> {
    const { pool, folders, code, known, flags } = this;
    const isPartial = (flags.test ?? flags.file ?? flags.seed ?? flags.replay) !== undefined;
    if (isPartial || flags.watch === true || this.state !== 'running') return;
    const parts = findPassedParts(this.selection, this.finished, known.ids);
    this.costs = await measureCosts(parts, { pool, folders, code, known: known.usable, cache: known.cache });
  }

  private startTypeCheck(): void {
    const { selection, flags } = this;
    // A test suite that is not a part of the course has no student code of its own. For such a suite, type-check the
    // parts that it loads.
    const parts = selection.parts.flatMap((suite) =>
      suite.loads === undefined ? [suite] : selection.course.parts.filter(({ folder }) => folder in this.folders),
    );
    const graded = parts.filter((part) => !selection.assumed.has(part.name));
    if (flags.inProcess === true || !flags.typeCheck || this.known.hasNoTypeErrors) return;
    this.types = tryTypeCheck(this.folders, graded, printError);
  }

  /** A single run is explained in full at once. */
  private get showsPreview(): boolean {
    return this.progress.preview !== undefined && isForPerson(this.flags) && !this.printsRuns;
  }

  private preview(run: TestRun): void {
    this.stopWatchIfReplaced();
    if (this.isOutdated()) return;
    const { code } = this;
    const source = reportSource(this.flags.report, run, code);
    if (source === undefined) return;
    this.progress.preview!(visibleTexts(testResult(run, { code, reportOf: () => null })), explanationOf(source));
  }

  /** One loop usually stops many tests, so a watch names only the first. */
  private printFirstSpin(testId: string): void {
    if (this.flags.watch !== true || this.hasSpun || this.state !== 'running') return;
    this.hasSpun = true;
    this.progress.print(`${describeSpin(testId)}\n`);
  }

  private testFinished(run: TestRun): void {
    if (run.smallestFailure !== undefined) {
      this.stopWatchIfReplaced();
      if (this.isOutdated()) return;
    }
    this.finished.push(run);
    this.slips?.testFinished(run);
    this.progress.finished(run);
    if (this.printsRuns) this.progress.print(printRun(run));
  }

  /**
   * Whether to print the output of each run. This is done only with `--seed` or `--replay`: with more than one run per
   * test, the output would be unreadable.
   */
  private get printsRuns(): boolean {
    return this.flags.seed !== undefined || this.flags.replay !== undefined;
  }

  /**
   * Handles Ctrl-C, and keeps the results of the finished tests. If all tests have already finished, it only cancels
   * the type check and sets a short deadline for writing the remaining reports.
   */
  interrupt(): void {
    this.types?.cancel();
    this.slips?.cancel();
    this.reportsEndAt = Math.min(this.reportsEndAt, performance.now() + REPORTS_AFTER_INTERRUPT_MS);
    if (this.state !== 'running') return;
    this.state = 'interrupted';
    this.stopWaiting();
  }

  private abandon(): void {
    if (this.state === 'running') this.progress.stop();
    this.state = 'interrupted';
    this.interrupt();
    this.reportsEndAt = 0;
    this.pool.close();
  }

  private async finish(signal: AbortSignal | undefined): Promise<Graded> {
    this.progress.stop(this.state === 'interrupted');
    this.pool.close();
    await this.reports.writeAll([...this.finished], () => performance.now() > this.reportsEndAt);
    const results = this.results();
    const typeErrors = results.interrupted ? [] : ((await this.types?.errors()) ?? []);
    const slips = results.interrupted ? {} : await this.slips?.findings();
    this.throwIfEnded(signal);
    this.remember(results);
    // The cache has looked at all files again, and may have found that TypeKV was replaced.
    signal?.throwIfAborted();
    const omitsReasons = this.isWhole && !results.interrupted && hasOnlyStubFailures(results);
    return {
      results,
      problems: this.reports.problems,
      encodings: encodingWarnings(this.folders),
      typeErrors,
      ...slips,
      remembered: this.known.ids,
      omitsReasons,
      explanations: this.reports.explanations,
      clauses: clausesByTest(this.finished),
    };
  }

  /** Prints the results as `grade` does, and writes the files that its options ask for. */
  print({ results, problems: ofReports, ...options }: Graded): ExitCode {
    if (this.witness?.hasFailed === true) print(`${this.witness.describe().join('\n').trimEnd()}\n`);
    process.stdout.write(printResults(results, { ...this.code, ...options, ...styleFor(process.stdout) }));
    process.stdout.write(printSkippedGates(this.selection, results, styleFor(process.stdout).columns));
    if (this.flags.inProcess === true && this.flags.seed !== undefined && hasFailure(results))
      process.stdout.write(NOT_SHRUNK);
    process.stdout.write(printDifference(this.difference(results), styleFor(process.stdout).columns));
    const { folders, isWhole } = this;
    const { columns } = styleFor(process.stdout);
    if (this.flags.file === undefined)
      optional('hints', () =>
        process.stdout.write(printWhatNext(results, { ...this.code, folders, isWhole, columns })),
      );
    if (this.flags.problems === true) {
      const { course } = this.code;
      optional('marks', () =>
        process.stdout.write(printProblems(reasonsOf(failedTests(results), course)[0]?.[0], folders, options, course)),
      );
    }
    process.stdout.write(printReloaded(this.finished, columns));
    const note = this.pool.note?.();
    if (note !== undefined) print(note);
    const problems = [...ofReports, ...writeResults(results, this.flags)];
    for (const line of describeOmissions()) print(line);
    for (const problem of problems) printError(problem);
    return problems.length > 0 && !results.interrupted ? EXIT.internalError : exitCode(results);
  }

  private remember(results: GradeResults): void {
    this.known.save(results, this.types);
    const tests = results.parts.flatMap((part) => part.tests);
    const last = new LastFailure(this.solution, this.code.course);
    if (this.hasDefaultSeeds) last.forgetIfPassed(tests);
    // A run under a debugger has no report, so it must not replace the shrunk run.
    if (this.flags.inProcess === true) return;
    this.oldReports.update(tests, this.selection.tests);
    if (results.interrupted) return;
    const { course, file, replay } = this.flags;
    const { assumed } = this.selection;
    last.save(tests, { assumed, course, file, files: this.known.files, isReplay: replay !== undefined });
  }

  /** Whether all tests of the parts run, with their default seeds. */
  private get isWhole(): boolean {
    return (this.flags.test ?? this.flags.file) === undefined && this.hasDefaultSeeds;
  }

  private get hasDefaultSeeds(): boolean {
    return (this.flags.seed ?? this.flags.replay) === undefined && !choosesRuns(this.flags);
  }

  /**
   * Compares this grade with the best earlier grade of the same folder, and saves this grade if it is at least as good.
   * Skipped if the grade ran only some tests, or non-default seeds.
   */
  private difference(results: GradeResults): readonly GradeDifference[] {
    if (results.interrupted || !this.isWhole) return [];
    const differences = results.parts.flatMap((part) => {
      const best = part.assumed ? undefined : this.saved.best(part.part);
      // Do not report an improvement over a grade of 0 points, or that nothing has changed in tests without a verdict.
      const isUndecided = part.tests.some(({ verdict }) => verdict === 'unknown');
      return best === undefined || best.earned === 0 || isUndecided ? [] : [compareGrades(best, part)];
    });
    this.saved.save(results);
    return differences;
  }

  private results(): GradeResults {
    const { selection, code, flags } = this;
    return collect({
      selection,
      runs: this.finished,
      remembered: this.known.results,
      costs: this.costs,
      wallSeconds: Number(process.hrtime.bigint() - this.begun) / 1e9,
      cpuBudgetSeconds: this.budget.seconds,
      interrupted: this.state === 'interrupted',
      code,
      replayed: flags.replay,
      reportOf: (run) => this.reports.pathOf(run),
    });
  }
}

function exitCode(results: GradeResults): ExitCode {
  if (results.interrupted) return EXIT.interrupted;
  const verdicts = results.parts.flatMap((part) => part.tests.map((test) => test.verdict));
  if (verdicts.includes('unknown')) return EXIT.internalError;
  return hasFailure(results) ? EXIT.pointsLost : EXIT.pass;
}

/** Whether any test failed, including tests of suites without points. */
function hasFailure({ earned, possible, parts }: GradeResults): boolean {
  return earned < possible || parts.some(({ tests }) => tests.some(({ verdict }) => verdict !== 'pass'));
}

/** Names the code that has made the explorations slow. */
function printReloaded(runs: readonly TestRun[], columns: number): string {
  const [first] = runs.flatMap(({ reloaded }) => reloaded ?? []).sort((a, b) => (a.place < b.place ? -1 : 1));
  if (first === undefined) return '';
  const line = `Slow: ${first.place} makes explorations reload your code, because of ${first.what}.`;
  return `${wrap(visibleText(line), columns).join('\n')}\n`;
}

/** Warns if a grade of some tests shows points that a gate, which has not run, may still withhold. */
function printSkippedGates({ course }: Selection, results: GradeResults, columns: number): string {
  const skipped = results.parts.flatMap(({ part, earned, tests }) => {
    const gates = earned === 0 ? [] : testsOf({ name: part }, course).filter(({ gate }) => gate);
    return gates.map(({ id }) => id).filter((id) => tests.every((test) => test.id !== id));
  });
  if (skipped.length === 0) return '';
  const warning = `These points count only if the gates pass, too. They have not run: ${skipped.join(', ')}.`;
  return `${wrap(warning, columns).join('\n')}\n`;
}
