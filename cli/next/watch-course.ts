/** `next --watch`: connects the saves, the grades, the screen and the keys. */
import { dirname, join } from 'node:path';
import { type Key as Keypress, emitKeypressEvents } from 'node:readline';

import type { CoursePart } from '#grader/catalogue/course-part';
import { failedTests, reasonsOf } from '#grader/output/failure-reasons';
import { canRedraw, styleFor } from '#grader/output/terminal';
import { partState } from '#grader/remembered/files-state';
import type { GradedCode } from '#grader/run/explain/replay-command';
import { PROJECT_ROOT } from '#grader/root';
import { makePool } from '#grader/run/make-pool';
import { foldersUpTo } from '#grader/run/plan/folders-up-to';
import type { PlannedTest, TestTexts } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { visibleText } from '#kit/visible-text';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { Grading } from '#cli/grade/grading';
import { guidedStubs, stubTexts } from '#cli/pack/stub-texts';
import { print } from '#cli/print';
import { hideProgress } from '#cli/progress/progress';
import { chooseGuidance } from '#cli/project/guidance';
import { SolutionWatch, clearScreen, explain, waitingFor } from '#cli/watch-solution';

import { CourseWalk, type Position, type Task, type TaskGrader, tasksOfCourse } from './course-walk';
import type * as DeletedStubFile from './deleted-stub';
import { findNext } from './find-next';
import { REPORTS, openDebugger, openLesson, openReport } from './open-help';
import { type NextTest, describeTest, printAllPass, printMatchingPass } from './print-next';
import { ShownHints } from './shown-hints';
import { KEYS, type Key, type Screen, printKeys, printScreen, whyUnavailable } from './watch-screen';

export interface WatchedCourse extends GradedCode {
  /** The parts to work on, without the assumed ones. */
  readonly parts: readonly CoursePart[];
  readonly tests: readonly PlannedTest[];
  /** The value of `--test`. */
  readonly text: TestTexts | undefined;
  readonly workers: number | undefined;
  /** The value of `--course`. */
  readonly courseFile: string | undefined;
  /** A text about the own labs of the course, for a student who has named no part. */
  readonly ownLabs: string;
}

/** Runs until the user quits. */
export function watchCourse(watched: WatchedCourse): Promise<ExitCode> {
  // Refuse a wrong `--assume` or `--solution` at once, as without `--watch`.
  foldersFor(watched.solution, watched.parts, watched.assumed);
  return new CourseWatch(watched).run();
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

  constructor(private readonly watched: WatchedCourse) {
    this.tasks = tasksOfCourse(watched.parts, watched.tests, watched.course);
    this.walk = new CourseWalk(
      this.tasks,
      taskGrader(watched, (activity) => this.announce(activity)),
    );
    this.watch = new SolutionWatch(watched.solution.folder, (text) => this.show({ text }));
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
      process.on('SIGCONT', () => this.resume());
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
    const screen = this.screenAt(await this.walk.advance(signal));
    const deleted = await deletedStubOf(screen, this.watched);
    if (!signal.aborted) this.show({ ...screen, deleted });
  }

  private show(screen: Screen): void {
    [this.screen, this.isGrading] = [screen, false];
    hideProgress();
    this.draw();
  }

  private screenAt(position: Position): Screen {
    const { course, parts, text, ownLabs } = this.watched;
    const { columns } = styleFor(process.stdout);
    if (position.failing === undefined) {
      const options = { parts: course.parts, code: this.watched, columns };
      return {
        ...position,
        text: text === undefined ? printAllPass(parts, options) + ownLabs : printMatchingPass(text),
      };
    }
    const { results, explanations } = position.failing.graded;
    const test = reasonsOf(failedTests(results), course)[0]![0]!;
    const next = describeTest(test, this.watched, columns, explanations.get(test.id));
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
    const withoutKeys = this.hasKeys ? undefined : visibleText(waitingFor(this.watched.solution.folder));
    clearScreen();
    stdout.write(
      printScreen(this.screen, this.tasks, {
        ...this.watched,
        ...styleFor(stdout),
        rows: stdout.rows || Infinity,
        withoutKeys,
      }),
    );
  }

  private press({ name = '', ctrl = false, meta = false }: Keypress): void {
    // In raw mode, the terminal sends Ctrl-C and Ctrl-Z as keys instead of signals.
    if (ctrl && name === 'c') return this.quit(EXIT.interrupted);
    if (ctrl && name === 'z' && process.platform !== 'win32') return this.suspend();
    if (name === 'q' || (ctrl && name === 'd')) return this.quit(EXIT.pass);
    if (ctrl || meta || !Object.hasOwn(KEYS, name)) return;
    if (name === 'r') return this.watch.restart();
    if (this.isGrading) return;
    const key = name as Key;
    const note = whyUnavailable(key, this.screen);
    if (note !== undefined) this.draw({ note });
    else if (key === 'h') this.showHint(this.screen.next!);
    else if (key === 's') this.restoreStub();
    else if (!this.opening.has(key)) void this.open(key, this.screen.next!);
  }

  /** Stops the whole process group, as the terminal would: the shell waits for `npx`, and not for this process. */
  private suspend(): void {
    hideProgress();
    process.stdin.setRawMode(false);
    process.kill(0, 'SIGTSTP');
    // The system ignores this signal if there is no shell that could resume the job.
    process.stdin.setRawMode(true);
  }

  /** The shell has changed the terminal's mode, but Node sets a mode only if it differs from the last one it set. */
  private resume(): void {
    if (this.ended.signal.aborted) return;
    process.stdin.setRawMode(false).setRawMode(true);
    this.draw();
  }

  private restoreStub(): void {
    try {
      this.screen.deleted!.restore();
      this.watch.restart();
    } catch (error) {
      this.draw({ note: explain(error) });
    }
  }

  /** Begins with the last hint that the student has seen. After the last hint comes the first one again. */
  private showHint({ test, hints }: NextTest): void {
    const shown = new ShownHints(this.watched.solution, test.id, hints);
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
        this.draw({
          note: await (key === 'l'
            ? openLesson(next, this.watched.course, signal)
            : openDebugger(next, this.watched, signal)),
        });
    } catch (error) {
      this.draw({ note: explain(error) });
    } finally {
      this.opening.delete(key);
    }
  }
}

/** Deleted code makes a test crash, or keeps the solution from loading. */
async function deletedStubOf(
  { failing, next }: Screen,
  { course, solution, assumed }: GradedCode,
): Promise<DeletedStubFile.DeletedStub | undefined> {
  if (failing === undefined || next!.test.verdict !== 'crash' || next!.stub !== undefined) return undefined;
  // The stubs of a checkout are made from its reference, which is not possible while that is broken.
  if (solution.folder === join(PROJECT_ROOT, 'reference')) return undefined;
  const loaded = Object.entries(foldersFor(solution, [failing.task.part], assumed));
  const own = Object.fromEntries(loaded.filter(([, folder]) => dirname(folder) === solution.folder));
  const stubs = await (chooseGuidance(dirname(solution.folder), undefined) === true
    ? guidedStubs(course)
    : stubTexts(course));
  // Loaded lazily, because it imports the compiler.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { findDeletedStub } = require('./deleted-stub') as typeof DeletedStubFile;
  return findDeletedStub(stubs, own, next!.test.failure!.cause);
}

/** Grades with the code of `grade` and `next`. */
function taskGrader(watched: WatchedCourse, announce: (activity: string) => void): TaskGrader {
  const { course, solution, assumed, workers } = watched;
  return {
    grade({ part, title, tests }, signal) {
      announce(`Grading ${title}`);
      const flags = { solution: solution.name, course: watched.courseFile, report: REPORTS, typeCheck: true };
      const pool = makePool(workers);
      const grading = new Grading({ course, parts: [part], assumed, tests }, solution, flags, pool);
      return grading.run(signal).finally(() => pool.close());
    },
    async findNext(parts, signal) {
      announce('Looking for your next task');
      return (await findNext(solution, parts, { ...watched, signal, grading: () => undefined }))?.id;
    },
    fingerprints() {
      const folders = foldersFor(solution, watched.parts, assumed);
      const hashes = new Map(Object.values(folders).map((folder) => [folder, partState(folder)?.hash]));
      return new Map(
        watched.parts.map((part) => {
          const loaded = Object.values(foldersUpTo(part.name, folders, course)).map((folder) => hashes.get(folder));
          return [part, loaded.includes(undefined) ? undefined : loaded.join()];
        }),
      );
    },
  };
}
