import { existsSync } from 'node:fs';
import { resolve } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import { reasonsOf } from '#grader/output/failure-reasons';
import { partState } from '#grader/result-cache/files-state';
import { SolutionCache } from '#grader/result-cache/solution-cache';
import type { PartHashes } from '#grader/result-cache/test-inputs';
import { commandFor } from '#grader/run/explain/replay-command';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import { type Solution, foldersFor } from '#grader/run/plan/solution';
import type { TestFailure, TestResult } from '#grader/run/results';
import { UsageError } from '#grader/usage-error';
import { throwingFrame } from '#harness/verdict/cause';

/** The options of `grade` that repeat a failing run. */
export interface FailingRun {
  /** The test's id. */
  readonly test: string;
  readonly seed?: number;
  /** The replay file of the shrunk run. */
  readonly replay?: string;
  readonly assume: string;
  readonly course?: string;
  readonly file?: string;
}

/** What was graded, and how. */
export interface FailedGrade {
  readonly assumed: ReadonlySet<string>;
  /** The value of `--course`. */
  readonly course?: string | undefined;
  /** The value of `--file`. */
  readonly file?: string | undefined;
  /** The files as they were before the tests started. Default: as they are now. */
  readonly files?: PartHashes;
  /** Whether the run came from a replay file, and so need not be the run of its seed. Default: false. */
  readonly isReplay?: boolean;
}

/** The report that a grade has written for a failing seed. */
export interface ShownReport {
  readonly seed: number;
  /** The absolute path of the replay file beside it. */
  readonly replay: string;
  /** Whether the grade has left out the shrinking, because it shows another failure first. */
  readonly isUnshrunk: boolean;
}

interface SavedRun extends FailingRun {
  /** The text of the marked clause, and the files that the test could load. */
  readonly clause?: { readonly text: string; readonly files: PartHashes };
  /** Whether the failure marks a line that threw. */
  readonly marksThrow?: boolean;
}

/** Where a debugger stops. */
export type Stop = { readonly kind: 'throw' } | { readonly kind: 'call'; readonly clause: string };

/** Why a debugger does not stop. */
export type NoStop = 'symptom first' | 'no clause' | 'changed files';

/** If another function broke a clause, the failure names that call, because the error is probably its consequence. */
function marksThrow(failure: TestFailure): boolean {
  const { clause } = failure;
  const frame = throwingFrame(failure);
  if (frame === undefined) return false;
  return clause === undefined || (clause.file === frame.file && clause.function === frame.method);
}

function hashPart(folder: string): string {
  return partState(folder)?.hash ?? '';
}

/** The absolute path of the replay file beside a report; `undefined` if there is none. */
export function findReplayFile(report: string | null): string | undefined {
  const file = report?.replace(/\.html$/, '.replay.json');
  return file !== undefined && existsSync(file) ? resolve(file) : undefined;
}

/** Remembers the failures that were last shown for a solution, so that a debugger can repeat them without questions. */
export class LastFailure {
  private readonly cache: SolutionCache<SavedRun>;
  /** By the id of the test. */
  private readonly reports: SolutionCache<ShownReport | undefined>;

  constructor(
    private readonly solution: Solution,
    private readonly course: Course,
  ) {
    this.cache = new SolutionCache('last-failure', solution);
    this.reports = new SolutionCache('shown-reports', solution);
  }

  /** Remembers the failure that a grade with these results shows first. Does nothing if there is none. */
  save(results: readonly TestResult[], { assumed, course, file, files = {}, isReplay }: FailedGrade): void {
    const first = reasonsOf(results, this.course)[0]?.[0];
    if (first === undefined) return;
    if (isReplay !== true) this.saveReports(results);
    const { seed, report, clause } = first.failure!;
    const run: SavedRun = {
      test: first.id,
      seed: seed ?? undefined,
      replay: findReplayFile(report),
      assume: [...assumed].join(','),
      course: course && resolve(course),
      file: file && resolve(file),
      clause: clause && { text: clause.text, files: this.filesOfTest(first.id, assumed, files) },
      // With the symptom first, only a crash shows its line.
      marksThrow: marksThrow(first.failure!) && (this.course.help === 'full' || first.verdict === 'crash'),
    };
    this.cache.write({ run });
  }

  private saveReports(results: readonly TestResult[]): void {
    const reports = this.reports.read();
    for (const { id, failure } of results) {
      if (failure?.seed == null) continue;
      const replay = findReplayFile(failure.report);
      if (replay === undefined) delete reports[id];
      else reports[id] = { seed: failure.seed, replay, isUnshrunk: failure.unshrunk === true };
    }
    this.reports.write(reports);
  }

  /** The report of the last failure of this test, if it is about this seed, and still exists. */
  reportOf(testId: string, seed: number): ShownReport | undefined {
    const report = this.reports.read()[testId];
    return report?.seed === seed && existsSync(report.replay) ? report : undefined;
  }

  /** The id of the test whose failure was shown last. */
  get testId(): string | undefined {
    return this.cache.read()['run']?.test;
  }

  private filesOfTest(id: string, assumed: ReadonlySet<string>, graded: PartHashes): PartHashes {
    const part = this.course.suiteOfTest(id)!;
    const folders = foldersUpTo(part.name, foldersFor(this.solution, [part], assumed), this.course);
    return Object.fromEntries(Object.values(folders).map((folder) => [folder, graded[folder] ?? hashPart(folder)]));
  }

  /** Where a debugger stops, or why it does not. A throw is a fact of the new run, so the files may have changed. */
  stop(): Stop | NoStop {
    const { run } = this.cache.read();
    if (run?.marksThrow === true) return { kind: 'throw' };
    if (this.course.help === 'symptom-first') return 'symptom first';
    if (run?.clause === undefined) return 'no clause';
    const isUnchanged = Object.entries(run.clause.files).every(([folder, hash]) => hashPart(folder) === hash);
    return isUnchanged ? { kind: 'call', clause: run.clause.text } : 'changed files';
  }

  /** Forgets the failure if its test is among these results, and passes. */
  forgetIfPassed(results: readonly TestResult[]): void {
    const { run } = this.cache.read();
    if (results.some(({ id, verdict }) => id === run?.test && verdict === 'pass')) this.cache.write({});
  }

  /**
   * Returns the shrunk run, or the whole seed if there is no replay file.
   * @throws UsageError if no failure is remembered
   */
  read(): FailingRun {
    const { run } = this.cache.read();
    if (run === undefined)
      throw new UsageError(
        'There is no failure to repeat: no test has failed, or the last one passes now.\n' +
          'Grade your code first, with Run Build Task in VS Code or with ' +
          commandFor(['next'], { course: this.course, solution: this.solution, assumed: new Set() }),
      );
    const hasReplay = run.replay !== undefined && existsSync(run.replay);
    return hasReplay ? { ...run, seed: undefined } : { ...run, replay: undefined };
  }
}
