import type { HelpLevel } from '#harness/report/report-data';
import { loadScript } from '#browser/host/load-script';
import { byId } from '#browser/report/element';
import type { TestResult } from '#grader/run/results';
import type { Part } from '#kit/parts';

import type { FailedRun, Files, GradeEvents, PlaygroundGrader, RunningGrade } from '../program/interface';
import type { TypeError } from '../types/messages';
import type { AssumedParts } from './assumed-parts';
import { ClickGuard } from './click-guard';
import type { MarkedLine, Place } from './linked-text';
import { openDebugger } from './open-debugger';
import { precompileSolution } from './precompile-solution';
import { ReportPane } from './report-pane';
import { ResultView } from './result-view';
import type { GradedWork } from './tasks/passed-tests';
import type { TypeChecker } from './type-checker';

export interface GradingOptions {
  readonly grader: Promise<PlaygroundGrader>;
  readonly compiler: () => Promise<TypeChecker>;
  readonly assumed: AssumedParts;
  /** The solution as it is now. */
  readonly files: () => Files;
  readonly typeErrors: (part: Part) => Promise<readonly TypeError[]>;
  /** Shows a source location of the solution in the editor. */
  readonly show: (place: Place) => void;
  /** Marks the line of a failure in the editor. `undefined` removes the mark. */
  readonly mark: (line: MarkedLine | undefined) => void;
  readonly started: () => void;
  /** Called at the end of a grade that was not stopped, with whether the graded code was edited since. */
  readonly graded: (tests: readonly TestResult[], work: GradedWork, isOutdated: boolean) => void;
}

/** One press of Run: what it grades, and the grade once it has started. */
interface Attempt extends GradedWork {
  running?: RunningGrade;
}

/** Grades the student's code, and makes sure that results are shown only for the part and the code that were graded. */
export class PlaygroundGrading {
  private part: Part | undefined;
  /** The attempt whose results are shown. Late results of earlier attempts are ignored. */
  private attempt: Attempt | undefined;
  private readonly clicks = new ClickGuard();
  private readonly report = new ReportPane(byId('report'), byId('outcome'));
  private readonly results = new ResultView(byId('outcome'), {
    show: (place) => this.options.show(place),
    run: (test) => this.start([test]),
    showTrace: (report, event, fault) => this.report.open({ report, event, fault }),
    debug: (run) => this.debug(run),
    selected: () => this.markLine(),
  });

  constructor(private readonly options: GradingOptions) {
    byId('stop').addEventListener('click', () => this.attempt?.running?.stop());
  }

  /** Switches to a part: replaces the previous part's grade and results with this part's introduction. */
  showPart(part: Part): void {
    if (part === this.part) return;
    this.part = part;
    this.replaceAttempt(undefined);
    this.results.showPart(part);
  }

  /** Marks the shown results as outdated. Call it after each change of the code. */
  markOutdated(): void {
    byId('outdated').hidden = !this.isOutdated();
  }

  /**
   * Grades the code as it is now. A grade that is running is stopped.
   * @param tests their ids, or `undefined` for all tests of the part
   */
  start(tests: readonly string[] | undefined): void {
    const attempt: Attempt = { files: this.options.files(), assumes: this.options.assumed.isChosen };
    const isSameCode = this.attempt !== undefined && !this.isOutdated();
    this.replaceAttempt(attempt);
    this.options.started();
    this.results.begin(tests, { isSameCode });
    this.run(attempt, this.part!, tests).catch((error: Error) => {
      if (this.attempt !== attempt) return;
      byId('stop').hidden = true;
      this.results.end(undefined);
      this.results.say(`The tests cannot run: ${error.message}`);
    });
  }

  private replaceAttempt(attempt: Attempt | undefined): void {
    this.attempt?.running?.stop();
    this.attempt = attempt;
    byId('stop').hidden = true;
    this.report.close();
    this.options.mark(undefined);
    this.markOutdated();
  }

  /** Marks the line of the failure that is shown, unless the code has changed since. */
  private markLine(): void {
    if (!this.isOutdated()) this.options.mark(this.results.markedLine());
  }

  private isOutdated(): boolean {
    const { attempt, options } = this;
    if (attempt === undefined) return false;
    if (attempt.assumes !== options.assumed.isChosen) return true;
    const files = options.files();
    return Object.keys({ ...files, ...attempt.files }).some((path) => files[path] !== attempt.files[path]);
  }

  private async run(attempt: Attempt, part: Part, tests: readonly string[] | undefined): Promise<void> {
    const [grader, assumed, precompiled] = await Promise.all([
      this.options.grader,
      this.options.assumed.of(part),
      precompileSolution(attempt.files, this.options.compiler),
    ]);
    if (this.attempt !== attempt) return;
    const request = {
      part: part.name,
      tests,
      solution: attempt.files,
      precompiled,
      reference: assumed.files,
      assumed: assumed.parts,
      help: TYPEKV_GRADER.help,
    };
    attempt.running = grader.grade(request, this.eventsOf(attempt, part));
    byId('stop').hidden = false;
    const outcome = await attempt.running.outcome;
    this.update(attempt, () => {
      byId('stop').hidden = true;
      this.results.end(outcome);
      if (outcome !== undefined) this.options.graded(outcome.result.tests, attempt, this.isOutdated());
      this.markLine();
    });
  }

  /** Changes the page for an event of a grade, unless another attempt has replaced it. */
  private update(attempt: Attempt, change: () => void): void {
    this.clicks.run(() => {
      if (this.attempt === attempt) change();
    });
  }

  private eventsOf(attempt: Attempt, part: Part): GradeEvents {
    const { results, options } = this;
    const update = (change: () => void): void => this.update(attempt, change);
    let finished = 0;
    return {
      progressed: (share) => update(() => results.advance(share)),
      finished: (result) => {
        update(() => results.finished(result));
        // Start the type check only now, so that it does not delay the first result.
        if (++finished === 1)
          void options.typeErrors(part).then((errors) => update(() => results.showTypeErrors(errors)));
      },
      looping: (place) => update(() => results.showLoop(place)),
      shrinking: (left) => update(() => results.say(`Explaining the failures: ${left} left …`)),
    };
  }

  private debug(run: FailedRun): void {
    const { files, assumed, compiler } = this.options;
    openDebugger(run, files(), assumed.of(this.part!), compiler).catch((error: Error) =>
      this.results.say(error.message),
    );
  }
}

declare global {
  /**
   * Set by `grader.js`. A page that was opened from disk may run scripts but not read them, so the program is a
   * function whose source text the page can get.
   */
  var TYPEKV_GRADER: {
    readonly program: () => void;
    readonly given: Files;
    readonly pages: Files;
    readonly help: HelpLevel;
  };
}

/** Loads the grader, which is larger than the page. */
export async function loadGrader(): Promise<PlaygroundGrader> {
  await loadScript('assets/playground/grader.js');
  const { program, given, pages } = TYPEKV_GRADER;
  program();
  return makePlaygroundGrader(`(${String(program)})()`, given, pages);
}
