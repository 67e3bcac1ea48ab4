/** `next --watch`: connects the saves, the grades, the screen and the keys. */
import type { CoursePart } from '#grader/catalogue/course-part';
import { styleFor } from '#grader/output/terminal';
import { optional } from '#grader/run/explain/omissions';
import type { TestTexts } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import type { TestResult } from '#grader/run/results';
import { WarmPool } from '#grader/run/warm-pool';
import { visibleText } from '#kit/visible-text';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { Corrections, type ShownFailure } from '#cli/grade/correction';
import { printProblems } from '#cli/grade/problems';
import { print } from '#cli/print';
import { hideProgress } from '#cli/progress/progress';
import { SolutionWatch, WATCH_ENDED, explain, untilEnd, waitingFor } from '#cli/watch-solution';
import { describeSpin } from '#grader/output/progress';

import { CourseWalk } from './course-walk';
import { openDebugger, openLesson, openReport } from './open-help';
import { type NextTest, describeTest, printAllPass, printMatchingPass } from './print-next';
import { ShownHints } from './shown-hints';
import { type Task, tasksOfCourse } from './tasks';
import { WatchKeyboard } from './watch-keyboard';
import { WatchOutput } from './watch-output';
import { type Failing, type RoundListener, WatchRound, type WatchedCourse, hasSyntaxError } from './watch-round';
import { KEYS, type Key, type PrintedScreen, type Screen, printScreen, whyUnavailable } from './watch-screen';

export interface WatchOptions {
  /** The value of `--test`. */
  readonly text: TestTexts | undefined;
  readonly workers: number | undefined;
  /** A text about the own labs of the course, for a student who has named no part. */
  readonly ownLabs: string;
  /** Whether to print the places that an editor underlines. */
  readonly printsProblems: boolean;
}

/** Runs until the user quits. */
export function watchCourse(watched: WatchedCourse, options: WatchOptions): Promise<ExitCode> {
  // Refuse a wrong `--assume` or `--solution` at once, as without `--watch`.
  foldersFor(watched.solution, watched.parts, watched.assumed);
  const pool = new WarmPool(options.workers);
  return new CourseWatch(watched, options, pool).run().finally(() => pool.close());
}

/**
 * Each save starts a round of grading, which reports to the methods of `RoundListener`. `screen` describes what the
 * student sees. A new result or a problem replaces it; all other events change only some of its fields.
 */
class CourseWatch implements RoundListener {
  private readonly output = new WatchOutput();
  private readonly hasKeys = process.stdin.isTTY && process.stdout.isTTY;
  /** Whether text may be left out. It must then be possible to ask for it. */
  private readonly hasPages = this.hasKeys && this.output.redraws;
  private readonly walk: CourseWalk;
  private readonly watch: SolutionWatch;
  /** Ends the processes that write pages. */
  private readonly ended = new AbortController();
  /** The keys whose pages are being written. */
  private readonly opening = new Set<Key>();
  private screen: Screen = {};
  /** The task of the last failure that was shown in full. */
  private shownTask: Task | undefined;
  /** The part of the last completed task, until its costs are measured. */
  private unmeasured: CoursePart | undefined;
  private readonly corrections = new Corrections();
  /** Whether the last round has ended, so that nothing runs until the next save. */
  private isIdle = false;
  private exitCode: ExitCode = EXIT.pass;

  constructor(
    private readonly watched: WatchedCourse,
    private readonly options: WatchOptions,
    private readonly pool: WarmPool,
  ) {
    this.walk = new CourseWalk(tasksOfCourse(watched.parts, watched.tests, watched.course));
    this.watch = new SolutionWatch(watched.solution.folder, (text) => this.showProblem(text));
  }

  async run(): Promise<ExitCode> {
    hideProgress();
    if (this.output.redraws) process.stdout.on('resize', () => this.redraw());
    const keyboard = this.hasKeys ? this.readKeys() : undefined;
    await untilEnd(() => this.watch.run((signal) => this.grade(signal)), {
      interrupt: () => this.quit(EXIT.interrupted),
      end: () => {
        keyboard?.close();
        this.showEnd();
      },
    });
    return this.exitCode;
  }

  private readKeys(): WatchKeyboard {
    return new WatchKeyboard({
      press: (key) => this.runKey(key),
      quit: (exitCode) => this.quit(exitCode),
      suspend: () => this.output.leave(),
      resume: () => this.redraw(),
    });
  }

  /** Also removes the editor's marks, because no save would update them. */
  private showEnd(): void {
    this.ended.abort();
    this.underline(undefined);
    if (!this.output.redraws) return print(WATCH_ENDED);
    this.screen = { ...this.screen, hasEnded: true, page: undefined, note: undefined };
    // The last row is for the cursor. Otherwise, the verdict would scroll out of the terminal.
    this.output.draw(this.render(1), true);
    this.output.leave();
  }

  private quit(exitCode: ExitCode): void {
    this.exitCode = exitCode;
    this.watch.stop();
  }

  private async grade(signal: AbortSignal): Promise<void> {
    this.screen = { ...this.screen, passesNow: false, spinning: undefined };
    this.isIdle = false;
    const round = new WatchRound(this.watched, this.pool.nextRound(), this, signal);
    await round.run(this.walk);
    if (!signal.aborted) await this.addCosts(round);
    if (signal.aborted) return;
    this.isIdle = true;
    this.draw();
  }

  /** This is the last work of a round, so it delays no result. If a save interrupts it, the next round repeats it. */
  private async addCosts(round: WatchRound): Promise<void> {
    const part = this.unmeasured;
    const isPartial = this.options.text !== undefined;
    if (part === undefined || isPartial || !this.walk.isBeyond(part)) return;
    if (hasSyntaxError(this.screen.syntaxError ?? this.screen.failing)) return;
    const costs = await round.measure(part);
    this.unmeasured = undefined;
    if (costs !== undefined) this.update({ costs: { part: part.name, ...costs } });
  }

  get markedTest(): string | undefined {
    return this.corrections.markedTest;
  }

  running({ title }: Task): void {
    const activity = `Grading ${title}`;
    if (!this.output.redraws && activity !== this.screen.activity) print(`${activity} …`);
    this.update({ activity, isPreview: false, page: undefined, note: undefined });
  }

  spinning(testId: string | undefined): void {
    if (testId === this.screen.spinning) return;
    if (!this.output.redraws && testId !== undefined) print(describeSpin(testId));
    this.update({ spinning: testId });
  }

  /** The mark of a corrected mistake goes at once, although the simulations of the task may run much longer. */
  finished({ id, verdict }: TestResult): void {
    if (verdict !== 'pass' || id !== this.screen.failing?.test.id) return;
    this.underline(undefined);
    if (this.output.redraws) this.update({ passesNow: true });
  }

  preview(failing: Failing): void {
    if (!this.output.redraws) return;
    this.screen = { ...this.failureFields(failing), isPreview: true };
    this.underline(failing);
    this.draw();
  }

  show(failing: Failing | undefined, passed: Task | undefined): void {
    this.underline(failing);
    // An editor may save while the student types, and marks syntax errors itself. So the old screen stays.
    if (this.hasPages && hasSyntaxError(failing)) return this.update({ syntaxError: failing, activity: undefined });

    // A syntax error leads the walk to a task that the student has never seen fail. That task is not reported.
    const completed = passed === this.shownTask ? passed : undefined;
    if (completed !== undefined) this.unmeasured = completed.part;
    if (failing === undefined) this.corrections.next(undefined, this.watched.course.help);
    if (failing === undefined) this.screen = { completed, text: this.allPass() };
    else this.screen = { completed, ...this.failureFields(failing), note: this.noteAbout(failing.task) };
    this.shownTask = failing?.task;
    if (!this.output.redraws) this.output.invalidate();
    this.draw();
  }

  checked(shown: ShownFailure, lastMarked: ShownFailure | undefined): void {
    const correction = this.corrections.next(shown, this.watched.course.help, lastMarked);
    if (correction !== undefined) this.update({ correction });
  }

  add(failing: Failing): void {
    this.underline(failing);
    this.update(this.failureFields(failing));
  }

  private noteAbout(task: Task): string | undefined {
    const { tasks } = this.walk;
    const isEarlier = this.shownTask !== undefined && tasks.indexOf(task) < tasks.indexOf(this.shownTask);
    if (isEarlier) return 'An earlier task fails now. Correct it first.';
    // Only the first screen names the own labs, because a screen has few lines.
    const { ownLabs } = this.options;
    const isFirstScreen = this.screen.next === undefined;
    if (!isFirstScreen || ownLabs === '') return undefined;
    return ownLabs.trim();
  }

  private showProblem(text: string): void {
    this.screen = { text };
    this.isIdle = true;
    this.output.invalidate();
    this.underline(undefined);
    this.draw();
  }

  private allPass(): string {
    const { course, parts } = this.watched;
    const { text, ownLabs } = this.options;
    if (text !== undefined) return printMatchingPass(text);
    const { columns } = styleFor(process.stdout);
    return printAllPass(parts, { parts: course.parts, code: this.watched, columns }) + ownLabs;
  }

  /** The fields of the screen that show this failure. If its result is shown already, its help needs no update. */
  private failureFields(failing: Failing): Screen {
    if (failing.test === this.screen.failing?.test) return { failing };
    const { columns } = styleFor(process.stdout);
    const next = describeTest(failing.test, this.watched, columns, failing.explanation);
    return { failing, next, hint: this.hintToKeep(next) };
  }

  /** A hint stays on the screen while the student works on the failure that it is about. */
  private hintToKeep(next: NextTest): number | undefined {
    const { hint, next: shown } = this.screen;
    if (hint === undefined) return undefined;
    const isSameText = shown!.hints[hint - 1] === next.hints[hint - 1];
    return isSameText ? hint : undefined;
  }

  /** The editor marks type errors itself. */
  private underline(failing: Failing | undefined): void {
    if (!this.options.printsProblems) return;
    if (failing === undefined) return this.output.underline('');
    const { course, solution, assumed } = this.watched;
    const { task, test, explanation, slips } = failing;
    const explanations = new Map(explanation === undefined ? [] : [[test.id, explanation]]);
    const folders = foldersFor(solution, [task.part], assumed);
    const sources = { typeErrors: [], slips, explanations };
    this.output.underline(optional('marks', () => printProblems(test, folders, sources, course)) ?? '');
  }

  private redraw(): void {
    this.output.invalidate();
    this.draw();
  }

  /** Changes these fields of the screen, keeps the others, and draws it. */
  private update(changes: Screen): void {
    this.screen = { ...this.screen, ...changes };
    this.draw();
  }

  private draw(): void {
    if (this.ended.signal.aborted) return;
    // While tests run, the screen has the old result. Output that is not redrawn, such as a log, has that already.
    const isRepetition = !this.output.redraws && this.screen.activity !== undefined;
    if (isRepetition) return;
    this.output.draw(this.render(), this.isIdle);
  }

  private render(freeRows = 0): PrintedScreen {
    const { stdout } = process;
    const style = styleFor(stdout);
    // A terminal that does not know its size reports 0 rows and 0 columns.
    const terminalRows = stdout.rows || Infinity;
    return printScreen(this.screen, this.walk.tasks, {
      ...this.watched,
      ...style,
      rows: this.hasPages ? terminalRows - freeRows : Infinity,
      width: stdout.columns || style.columns,
      isLog: !this.output.redraws,
      withoutKeys: this.hasKeys ? undefined : visibleText(waitingFor(this.watched.solution.folder)),
    });
  }

  private runKey(key: Key): void {
    if (key === 'r') return this.watch.restart();
    if (key === 'm') return this.showMore();
    const reason = whyUnavailable(key, this.screen);
    if (reason !== undefined) return this.update({ note: reason, page: undefined });
    // The key is available, so the screen has the failure that the key needs.
    if (key === 'h') return this.showHint(this.screen.next!);
    if (key === 's') return this.restoreStub();
    if (!this.opening.has(key)) void this.open(key, this.screen.next!);
  }

  /** After the last page comes the first screen again. */
  private showMore(): void {
    const page = (this.screen.page ?? 0) + 1;
    if (page <= this.render().pages) this.update({ page });
    else this.update({ page: undefined, note: undefined });
  }

  private restoreStub(): void {
    try {
      this.screen.failing!.deleted!.restore();
      this.watch.restart();
    } catch (error) {
      this.update({ note: explain(error) });
    }
  }

  private showHint({ test, hints }: NextTest): void {
    const shown = new ShownHints(this.watched.solution, test.id, hints);
    const hint = nextHint(this.screen.hint, shown, hints.length);
    shown.save(hint);
    this.update({ hint, page: undefined, note: undefined });
  }

  private async open(key: Key, next: NextTest): Promise<void> {
    const { signal } = this.ended;
    this.opening.add(key);
    this.update({ note: `Opening the ${KEYS[key]} …`, page: undefined });
    try {
      let note: string;
      if (key === 'o') note = openReport(next);
      else if (key === 'l') note = await openLesson(next, this.watched.course, signal);
      else note = await openDebugger(next, this.watched, signal);
      this.update({ note });
    } catch (error) {
      this.update({ note: explain(error) });
    } finally {
      this.opening.delete(key);
    }
  }
}

/**
 * The 1-based number of the hint that the key `h` shows. It begins with the last hint that the student has seen. After
 * the last hint comes the first one again.
 */
function nextHint(onScreen: number | undefined, shown: ShownHints, hintCount: number): number {
  if (onScreen !== undefined) return (onScreen % hintCount) + 1;
  const lastSeen = shown.count || 1;
  return Math.min(lastSeen, hintCount);
}
