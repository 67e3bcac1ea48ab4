/** `next --watch`: connects the saves, the grades, the screen and the keys. */
import { type Key as Keypress, emitKeypressEvents } from 'node:readline';

import { describeFileError, isFileError } from '#grader/file-error';
import { failedTests, reasonsOf } from '#grader/output/failure-reasons';
import { canRedraw, styleFor } from '#grader/output/terminal';
import { partState } from '#grader/remembered/files-state';
import type { GradedCode } from '#grader/run/explain/replay-command';
import { makePool } from '#grader/run/make-pool';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import type { PlannedTest, TestTexts } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { UsageError } from '#grader/usage-error';
import { PARTS, type Part } from '#kit/parts';
import { visibleText } from '#kit/visible-text';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type Graded, Grading } from '#cli/grade/grading';
import { print } from '#cli/print';
import { hideProgress } from '#cli/progress/progress';
import { SolutionWatch, clearScreen, waitingFor } from '#cli/watch-solution';

import { CourseWalk, type Position, type Task, type TaskGrader, tasksOfCourse } from './course-walk';
import { findNext } from './find-next';
import { REPORTS, openDebugger, openLesson, openReport } from './open-help';
import { type NextTest, describeTest, printAllPass, printMatchingPass } from './print-next';
import { ShownHints } from './shown-hints';
import { KEYS, type Key, type Screen, printKeys, printScreen, whyUnavailable } from './watch-screen';

export interface WatchedCourse extends GradedCode {
  /** The parts to work on, without the assumed ones. */
  readonly parts: readonly Part[];
  readonly tests: readonly PlannedTest[];
  /** The value of `--test`. */
  readonly text: TestTexts | undefined;
  readonly workers: number | undefined;
  /** The value of `--course`. */
  readonly course: string | undefined;
  /** A text about the own labs of the course, for a student who has named no part. */
  readonly ownLabs: string;
}

/** Runs until the user quits. */
export function watchCourse(course: WatchedCourse): Promise<ExitCode> {
  // Refuse a wrong `--assume` or `--solution` at once, as without `--watch`.
  foldersFor(course.solution, course.parts, course.assumed);
  return new CourseWatch(course).run();
}

class CourseWatch {
  private readonly hasKeys = process.stdin.isTTY && process.stdout.isTTY;
  private readonly tasks: readonly Task[];
  private readonly walk: CourseWalk;
  private readonly watch: SolutionWatch;
  /** Ends the processes that write pages. */
  private readonly ended = new AbortController();
  /** The keys whose pages are being written. */
  private readonly opening = new Set<Key>();
  private screen: Screen = {};
  /** While tests run, their progress has the terminal. */
  private isGrading = true;
  private code: ExitCode = EXIT.pass;

  constructor(private readonly course: WatchedCourse) {
    this.tasks = tasksOfCourse(course.parts, course.tests);
    this.walk = new CourseWalk(
      this.tasks,
      taskGrader(course, (activity) => this.announce(activity)),
    );
    this.watch = new SolutionWatch(course.solution.folder);
  }

  async run(): Promise<ExitCode> {
    const { stdin, stdout } = process;
    const interrupt = (): void => this.quit(EXIT.interrupted);
    process.on('SIGINT', interrupt).on('SIGTERM', interrupt).on('SIGHUP', interrupt);
    if (canRedraw(stdout)) stdout.on('resize', () => this.draw());
    if (this.hasKeys) {
      emitKeypressEvents(stdin);
      stdin.setRawMode(true).on('keypress', (_, key: Keypress) => this.press(key));
      stdin.on('end', interrupt).on('error', interrupt);
    }
    try {
      await this.watch.run((signal) => this.grade(signal));
      return this.code;
    } finally {
      this.ended.abort();
      if (this.hasKeys) stdin.setRawMode(false).pause();
    }
  }

  private quit(code: ExitCode): void {
    this.code = code;
    this.watch.stop();
  }

  private async grade(signal: AbortSignal): Promise<void> {
    this.isGrading = true;
    const screen = await this.walk
      .advance(signal)
      .then((position) => this.screenAt(position))
      .catch((error: unknown): Screen => ({ text: explain(error) }));
    if (signal.aborted) return;
    [this.screen, this.isGrading] = [screen, false];
    hideProgress();
    this.draw();
  }

  private screenAt(position: Position): Screen {
    const { parts, text, ownLabs } = this.course;
    const { columns } = styleFor(process.stdout);
    if (position.failing === undefined) {
      const options = { course: PARTS, code: this.course, columns };
      return {
        ...position,
        text: text === undefined ? printAllPass(parts, options) + ownLabs : printMatchingPass(text),
      };
    }
    const next = describeTest(reasonsOf(failedTests(position.failing.graded.results))[0]![0]!, this.course, columns);
    // A hint stays on the screen while the student works on the failure that it is about.
    const { next: before, hint } = this.screen;
    const isSame = hint !== undefined && before!.hints[hint - 1] === next.hints[hint - 1];
    // Only the first screen names the own labs, because a screen has few lines.
    const note = before === undefined && ownLabs !== '' ? ownLabs.trim() : undefined;
    return { ...position, next, hint: isSame ? hint : undefined, note };
  }

  private announce(activity: string): void {
    hideProgress();
    clearScreen();
    print(`${activity} …`);
    if (this.hasKeys) process.stdout.write(`${printKeys(['r', 'q'], styleFor(process.stdout)).join('\n')}\n`);
  }

  private draw(changes: Screen = {}): void {
    this.screen = { ...this.screen, ...changes };
    if (this.isGrading || this.ended.signal.aborted) return;
    const { stdout } = process;
    const withoutKeys = this.hasKeys ? undefined : visibleText(waitingFor(this.course.solution.folder));
    clearScreen();
    stdout.write(
      printScreen(this.screen, this.tasks, { ...styleFor(stdout), rows: stdout.rows || Infinity, withoutKeys }),
    );
  }

  private press({ name = '', ctrl = false, meta = false }: Keypress): void {
    // In raw mode, the terminal sends Ctrl-C as a key instead of a signal.
    if (ctrl && name === 'c') return this.quit(EXIT.interrupted);
    if (name === 'q' || (ctrl && name === 'd')) return this.quit(EXIT.pass);
    if (ctrl || meta || !Object.hasOwn(KEYS, name)) return;
    if (name === 'r') return this.watch.restart();
    if (this.isGrading) return;
    const key = name as Key;
    const note = whyUnavailable(key, this.screen);
    if (note !== undefined) this.draw({ note });
    else if (key === 'h') this.showHint(this.screen.next!);
    else if (!this.opening.has(key)) void this.open(key, this.screen.next!);
  }

  /** Begins with the last hint that the student has seen. After the last hint comes the first one again. */
  private showHint({ test, hints }: NextTest): void {
    const shown = new ShownHints(this.course.solution, test.id, hints);
    const { hint: before } = this.screen;
    const hint = before === undefined ? Math.min(shown.count || 1, hints.length) : (before % hints.length) + 1;
    shown.save(hint);
    this.draw({ hint, note: undefined });
  }

  private async open(key: Key, next: NextTest): Promise<void> {
    const { signal } = this.ended;
    this.opening.add(key);
    this.draw({ note: `Opening the ${KEYS[key]} …` });
    try {
      if (key === 'o') this.draw({ note: openReport(next) });
      else
        this.draw({ note: await (key === 'l' ? openLesson(next, signal) : openDebugger(next, this.course, signal)) });
    } catch (error) {
      this.draw({ note: explain(error) });
    } finally {
      this.opening.delete(key);
    }
  }
}

/** The message of an error that the student can correct, such as a renamed folder. Other errors are thrown again. */
function explain(error: unknown): string {
  if (error instanceof UsageError) return error.message;
  if (isFileError(error)) return describeFileError(error);
  throw error;
}

/** Grades with the code of `grade` and `next`. */
function taskGrader(course: WatchedCourse, announce: (activity: string) => void): TaskGrader {
  const { solution, assumed, workers } = course;
  return {
    grade({ part, title, tests }, signal) {
      announce(`Grading ${title}`);
      const flags = { solution: solution.name, course: course.course, report: REPORTS, typeCheck: true };
      const pool = makePool(workers);
      return new Promise<Graded>((receive, fail) => {
        new Grading({ parts: [part], assumed, tests }, solution, flags, pool, { signal, receive }).run().catch(fail);
      }).finally(() => pool.close());
    },
    async findNext(parts, signal) {
      announce('Looking for your next task');
      return (await findNext(solution, parts, { ...course, signal, grading: () => undefined }))?.id;
    },
    fingerprints() {
      const folders = foldersFor(solution, course.parts, assumed);
      const hashes = new Map(Object.values(folders).map((folder) => [folder, partState(folder)?.hash]));
      return new Map(
        course.parts.map((part) => {
          const loaded = Object.values(foldersUpTo(part.name, folders)).map((folder) => hashes.get(folder));
          return [part, loaded.includes(undefined) ? undefined : loaded.join()];
        }),
      );
    },
  };
}
