import { wrapCell } from '#harness/report/text/wrap';
import { quantity } from '#kit/quantity';
import type { WriteStream } from 'node:tty';

import { createColors } from 'picocolors';

import { isWithoutPoints } from '#grader/catalogue/suite-list';
import { type GatedResult, applyGates } from '#grader/run/gates';
import type { Selection } from '#grader/run/plan/plan';
import type { TestRun } from '#grader/run/test-run';

import { canRedraw, styleFor } from './terminal';

/**
 * Shows the progress of a grade: a status line that is redrawn on a terminal, and permanent lines for the first failing
 * tests.
 */
export interface GradeProgress {
  update(run: TestRun): void;
  finished(run: TestRun): void;
  /** Reports how many failures are being shrunk. */
  shrinking(failures: number): void;
  stop(): void;
}

/** The tests that will run. */
export interface ProgressPlan extends Pick<Selection, 'tests'> {
  /** The results of the tests that passed before and need not run again. */
  readonly remembered: readonly GatedResult[];
  /**
   * Whether a terminal shows a test's failure as soon as any seed fails, although smaller seeds may still be running.
   */
  readonly showsFailuresAtOnce: boolean;
}

export function makeProgress(plan: ProgressPlan, out: NodeJS.WriteStream): GradeProgress {
  return canRedraw(out) ? new TerminalProgress(plan, out) : new PlainProgress(out);
}

/**
 * The maximum number of failures shown while the tests run. One mistake often fails many tests, and the results list
 * them all.
 */
const FAILURES_SHOWN_MAX = 2;

function failureLine(run: TestRun, out: NodeJS.WriteStream): string {
  const pc = createColors(styleFor(out).color);
  return `${pc.red(`failed (${run.verdict()})`)}  ${run.test.id}\n`;
}

class PlainProgress implements GradeProgress {
  private failed = 0;

  constructor(private readonly out: NodeJS.WriteStream) {}

  update(): void {
    // A log file has no status line to update.
  }

  finished(run: TestRun): void {
    if (run.verdict() !== 'pass' && ++this.failed <= FAILURES_SHOWN_MAX) this.out.write(failureLine(run, this.out));
  }

  shrinking(): void {
    // Nothing to print: the results follow.
  }

  stop(): void {
    this.out.write('\n');
  }
}

const REFRESH_MS = 100;

const COLUMNS_UNKNOWN = 80;

/**
 * The fraction of all seeds that must be done before the remaining time is estimated. An earlier estimate would be
 * unreliable.
 */
const ESTIMATE_SHARE_MIN = 0.02;

class TerminalProgress implements GradeProgress {
  private readonly startedAt = process.hrtime.bigint();
  private readonly seedsDone = new Map<string, number>();
  private readonly seedsPlanned: number;
  private readonly timer: NodeJS.Timeout;
  /** The ids of the tests that have failed. */
  private readonly failed = new Set<string>();
  /** The beginnings of messages that are on the screen. */
  private readonly shown = new Set<string>();
  private readonly results: GatedResult[];
  private testsDone = 0;
  private failuresLeft = 0;

  constructor(
    private readonly plan: ProgressPlan,
    private readonly out: WriteStream,
  ) {
    this.results = [...plan.remembered];
    this.seedsPlanned = plan.tests.reduce((total, { seeds }) => total + seeds, 0);
    this.timer = setInterval(() => this.draw(), REFRESH_MS);
    this.draw();
  }

  update(run: TestRun): void {
    this.seedsDone.set(run.test.id, run.seedsDone);
    if (this.plan.showsFailuresAtOnce) this.showFailure(run);
  }

  finished(run: TestRun): void {
    // A test that failed early needs no more seeds.
    this.seedsDone.set(run.test.id, run.seedsPlanned);
    this.testsDone++;
    const [{ id, points, gate }, verdict] = [run.test, run.verdict()];
    this.results.push({ id, verdict, earned: verdict === 'pass' ? points : 0, ...(gate === true && { gate }) });
    this.showFailure(run);
    this.draw();
  }

  shrinking(failures: number): void {
    this.failuresLeft = failures;
    this.draw();
  }

  stop(): void {
    clearInterval(this.timer);
    this.clear();
    this.out.write('\n');
  }

  /** Prints a test's failure once, above the status line. */
  private showFailure(run: TestRun): void {
    if (run.verdict() === 'pass' || this.failed.has(run.test.id)) return;
    this.failed.add(run.test.id);
    if (this.failed.size > FAILURES_SHOWN_MAX) return;
    this.clear();
    this.out.write(failureLine(run, this.out) + (this.plan.showsFailuresAtOnce ? this.messageLine(run) : ''));
    this.draw();
  }

  /**
   * Returns the beginning of the failure message, unless it was shown already: one mistake often fails many tests with
   * the same message.
   */
  private messageLine(run: TestRun): string {
    const [first] = run.smallestFailure!.failure.message.split('\n', 1);
    if (this.shown.has(first!)) return '';
    this.shown.add(first!);
    return `  ${wrapCell(first!, this.columns - '  '.length, 1).join('')}\n`;
  }

  /**
   * The width of the status line, which must not wrap because it could not be erased then. Some terminals report 0
   * columns.
   */
  private get columns(): number {
    return (this.out.columns || COLUMNS_UNKNOWN) - 1;
  }

  private clear(): void {
    this.out.write('\r\x1b[2K');
  }

  private draw(): void {
    const text = this.failuresLeft > 0 ? this.shrinkingText() : this.seedsText();
    this.clear();
    this.out.write(text.slice(0, this.columns));
  }

  private shrinkingText(): string {
    return `shrinking ${quantity(this.failuresLeft, 'failure')}${this.pointsText()}`;
  }

  private pointsText(): string {
    const earned = applyGates(this.results).reduce((sum, result) => sum + result.earned, 0);
    return this.plan.tests.some(({ test }) => isWithoutPoints(test.part)) ? '' : `, ${quantity(earned, 'point')}`;
  }

  private seedsText(): string {
    const done = [...this.seedsDone.values()].reduce((total, seeds) => total + seeds, 0);
    const seconds = Number(process.hrtime.bigint() - this.startedAt) / 1e9;
    const share = this.seedsPlanned === 0 ? 1 : done / this.seedsPlanned;
    const left = share > ESTIMATE_SHARE_MIN ? `, ${Math.ceil((seconds / share) * (1 - share))} s left` : '';
    const failed = this.failed.size === 0 ? '' : ` (${this.failed.size} failed)`;
    const tests = `${this.testsDone}/${this.plan.tests.length} tests${failed}`;
    return `${bar(share)} ${tests}, ${done}/${this.seedsPlanned} seeds${this.pointsText()}${left}`;
  }
}

function bar(share: number): string {
  const width = 15;
  const full = Math.round(share * width);
  return `[${'='.repeat(full)}${' '.repeat(width - full)}]`;
}
