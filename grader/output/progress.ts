import { wrapCell } from '#harness/report/text/wrap';
import { quantity } from '#kit/quantity';
import { visibleText } from '#kit/visible-text';
import type { WriteStream } from 'node:tty';
import { stripVTControlCharacters } from 'node:util';

import { createColors } from 'picocolors';

import { type GatedResult, applyGates } from '#grader/run/gates';
import type { Selection } from '#grader/run/plan/plan';
import type { TestResult } from '#grader/run/results';
import type { TestRun } from '#grader/run/test-run';

import type { Explanation } from './failure-facts';
import { SCREEN_LINES, printPreview } from './print-failure';
import { canRedraw, styleFor } from './terminal';

/**
 * Shows the progress of a grade, and the first failure at once. A terminal erases that failure, because it is often
 * not the most basic one, which the results explain.
 */
export interface GradeProgress {
  update(run: TestRun): void;
  finished(run: TestRun): void;
  /** Shows the story of a failure until the results replace it. Only a terminal has this method. */
  preview?(test: TestResult, explanation: Explanation): void;
  /** Reports how many failures are being explained. */
  shrinking(failures: number): void;
  /** Prints lines that stay. */
  print(text: string): void;
  /** @param keepsPreview whether the results will lack stories, as after an interrupt */
  stop(keepsPreview?: boolean): void;
}

/** The tests that will run. */
export interface ProgressPlan extends Pick<Selection, 'course' | 'tests'> {
  /** The results of the tests that passed before and need not run again. */
  readonly remembered: readonly GatedResult[];
  /**
   * Whether a test's failure is shown as soon as any seed fails, although smaller seeds may still be running.
   */
  readonly showsFailuresAtOnce: boolean;
  /** A debugged run has no status line, because it would stand still at each pause. Default: false. */
  readonly isDebugged?: boolean | undefined;
}

export function makeProgress(plan: ProgressPlan, out: NodeJS.WriteStream): GradeProgress {
  return canRedraw(out) && plan.isDebugged !== true ? new TerminalProgress(plan, out) : new PlainProgress(plan, out);
}

export function describeSpin(testId: string): string {
  return `Still running: ${visibleText(testId)}. An endless loop?`;
}

/** A test that calls a stub has not found a mistake: the student has not written that function yet. */
function hasMistake(run: TestRun): boolean {
  return run.verdict() !== 'pass' && run.smallestFailure?.failure.property !== 'not implemented';
}

class PlainProgress implements GradeProgress {
  private hasFailed = false;

  constructor(
    private readonly plan: ProgressPlan,
    private readonly out: NodeJS.WriteStream,
  ) {}

  update(run: TestRun): void {
    if (this.plan.showsFailuresAtOnce) this.showFailure(run);
  }

  finished(run: TestRun): void {
    this.showFailure(run);
  }

  private showFailure(run: TestRun): void {
    // The result of a single test follows at once.
    if (!hasMistake(run) || this.hasFailed || this.plan.tests.length === 1) return;
    this.hasFailed = true;
    this.out.write(`${visibleText(run.test.id)} has failed. The results follow when all tests have run.\n`);
  }

  shrinking(): void {
    // Nothing to print: the results follow.
  }

  print(text: string): void {
    this.out.write(text);
  }

  stop(): void {
    this.out.write('\n');
  }
}

const REFRESH_MS = 100;

const ERASE_LINE = '\x1b[2K';
const CURSOR_UP = '\x1b[A';

const [COLUMNS_UNKNOWN, ROWS_UNKNOWN] = [80, 24];

const ABOUT_PREVIEW = 'The first failure that was found. The results may begin with a simpler one.';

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
  /** The lines about the first failure, which are drawn above the status line. */
  private failureLines: readonly string[] = [];
  /** The lines above the status line that are on the screen. */
  private drawn: readonly string[] = [];
  private hasPreview = false;
  private isStopped = false;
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

  preview(test: TestResult, explanation: Explanation): void {
    const colors = createColors(styleFor(this.out).color);
    // Lines that have scrolled out of the screen could not be erased.
    const room = Math.min((this.out.rows || ROWS_UNKNOWN) - 3, SCREEN_LINES);
    const lines = printPreview(test, explanation, room, { course: this.plan.course, colors, columns: this.columns });
    this.failureLines = [colors.dim(ABOUT_PREVIEW), ...lines, ''].map((line) => this.cut(line));
    this.hasPreview = true;
    this.draw();
  }

  shrinking(failures: number): void {
    this.failuresLeft = failures;
    this.draw();
  }

  print(text: string): void {
    this.clear();
    this.out.write(text);
  }

  stop(keepsPreview = false): void {
    clearInterval(this.timer);
    this.isStopped = true;
    if (keepsPreview && this.hasPreview) this.drawn = [];
    this.clear();
    this.out.write('\n');
  }

  private showFailure(run: TestRun): void {
    if (!hasMistake(run) || this.failed.has(run.test.id)) return;
    this.failed.add(run.test.id);
    if (this.failed.size > 1 || this.hasPreview) return;
    const { red } = createColors(styleFor(this.out).color);
    const [message] = run.smallestFailure!.failure.message.split('\n', 1);
    this.failureLines = [
      red(`failed: ${run.test.id}`.slice(0, this.columns)),
      `  ${wrapCell(visibleText(message!), this.columns - '  '.length, 1).join('')}`,
    ];
    this.draw();
  }

  /**
   * The width of the redrawn lines, which must not wrap because they could not be erased then. Some terminals report 0
   * columns.
   */
  private get columns(): number {
    return (this.out.columns || COLUMNS_UNKNOWN) - 1;
  }

  private cut(line: string): string {
    const plain = stripVTControlCharacters(line);
    return plain.length <= this.columns ? line : plain.slice(0, this.columns);
  }

  private clear(): void {
    this.out.write(`\r${ERASE_LINE}${`${CURSOR_UP}${ERASE_LINE}`.repeat(this.drawn.length)}`);
    this.drawn = [];
  }

  /** Draws the lines about the failure only when they change, so that they do not flicker and can be selected. */
  private draw(): void {
    if (this.isStopped) return;
    const text = this.failuresLeft > 0 ? this.shrinkingText() : this.seedsText();
    if (this.drawn !== this.failureLines) {
      this.clear();
      this.out.write(this.failureLines.map((line) => `${line}\n`).join(''));
      this.drawn = this.failureLines;
    }
    this.out.write(`\r${ERASE_LINE}${text.slice(0, this.columns)}`);
  }

  private shrinkingText(): string {
    return `explaining ${quantity(this.failuresLeft, 'failure')}${this.pointsText()}`;
  }

  private pointsText(): string {
    const earned = applyGates(this.results).reduce((sum, result) => sum + result.earned, 0);
    return this.plan.tests.some(({ test }) => this.plan.course.isWithoutPoints(test.part))
      ? ''
      : `, ${quantity(earned, 'point')}`;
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
