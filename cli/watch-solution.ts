import { once } from 'node:events';
import { existsSync } from 'node:fs';

import { describeFileError, isFileError } from '#grader/file-error';
import { canRedraw } from '#grader/output/terminal';
import { runningCode } from '#grader/result-cache/running-code';
import { UsageError } from '#grader/usage-error';
import { watchFiles } from '#server/system/watch-files';

import { EXIT, type ExitCode } from './exit-codes';
import { print } from './print';
import { hideProgress } from './progress/progress';

/** Runs work in rounds. A change in the solution ends a round, even if its work is not done, and starts the next. */
export class SolutionWatch {
  private round = new AbortController();
  private isStopped = false;

  /** @param showProblem shows why a round has no result, if the student can correct it. The watch then continues */
  constructor(
    private readonly folder: string,
    private readonly showProblem: (message: string) => void,
    private readonly code = runningCode(),
  ) {
    code.signal.addEventListener('abort', () => this.stop());
  }

  /**
   * Returns after `stop`, or when the output is closed and the work of the round is done.
   * @param work gets a signal that is aborted at the end of its round. After that, the watch does not wait for the
   *   work, and ignores its rejection
   * @throws UsageError if TypeKV was replaced. The work calls `abortIfReplaced` before it shows or saves a result
   */
  async run(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
    const unread = once(process.stdout, 'error');
    while (!this.isStopped) {
      this.round = new AbortController();
      const { signal } = this.round;
      // Watch before the work starts, so that a save during the work counts.
      const changed = watchFiles(this.folder, /\.ts$/i)(signal);
      try {
        await Promise.race([changed, Promise.all([unread, this.attempt(work, signal)]).then(() => this.stop())]);
      } catch (error) {
        // `changed` rejects when `restart` or `stop` ends the round.
        if (!signal.aborted) throw error;
      } finally {
        this.round.abort();
      }
    }
    this.code.signal.throwIfAborted();
  }

  private async attempt(work: (signal: AbortSignal) => Promise<void>, signal: AbortSignal): Promise<void> {
    if (!existsSync(this.folder))
      return this.showProblem(`The folder ${this.folder} is missing. The watch continues when it is back.`);
    try {
      await work(signal);
    } catch (error) {
      // A replacement of TypeKV can cause any error.
      if (!signal.aborted) this.code.compare();
      if (signal.aborted) return;
      // The folder may vanish at any step of the work.
      if (existsSync(this.folder)) this.showProblem(explain(error));
      else this.restart();
    }
  }

  /** Ends the round, as a change does. */
  restart(): void {
    this.round.abort();
  }

  stop(): void {
    this.isStopped = true;
    this.round.abort();
  }
}

/** The message of an error that the student can correct, such as a renamed folder. Other errors are thrown again. */
export function explain(error: unknown): string {
  if (error instanceof UsageError) return error.message;
  if (isFileError(error)) return describeFileError(error);
  throw error;
}

export const CLEAR_SCREEN = '\x1b[2J\x1b[H';

function clearScreen(): void {
  if (canRedraw(process.stdout)) process.stdout.write(CLEAR_SCREEN);
}

export function waitingFor(folder: string): string {
  return `Waiting for a change in ${folder}. Press Ctrl-C to stop.`;
}

export const WATCH_ENDED = 'The watch has ended. Your saves are no longer graded.';

/** The signals that end a watch. */
const END_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

export interface EndListener {
  /** A signal asks the watch to stop. Ctrl-C arrives twice, from the terminal and from npm. */
  readonly interrupt: (signal: NodeJS.Signals) => void;
  /** Is called once, even after an uncaught exception. An editor's task shows no prompt, so it must tell the user. */
  readonly end: () => void;
}

/** Runs a watch, and reports every way in which it ends. */
export async function untilEnd(watch: () => Promise<void>, { interrupt, end }: EndListener): Promise<void> {
  for (const signal of END_SIGNALS) process.on(signal, interrupt);
  process.on('exit', end);
  try {
    await watch();
  } finally {
    process.off('exit', end);
    end();
  }
}

/**
 * Runs `grade`, and reruns it after each change in `folder`, until the process is interrupted or its output is closed.
 */
export async function watchSolution(
  folder: string,
  grade: (signal: AbortSignal) => Promise<ExitCode>,
): Promise<ExitCode> {
  let code: ExitCode = EXIT.pass;
  let rounds = 0;
  let isGrading = false;
  let isInterrupted = false;
  const watch = new SolutionWatch(folder, (message) => {
    isGrading = false;
    hideProgress();
    clearScreen();
    print(`${message}\n\n${waitingFor(folder)}`);
  });
  const work = async (signal: AbortSignal): Promise<void> => {
    if (rounds++ > 0) clearScreen();
    isGrading = true;
    const graded = await grade(signal);
    if (signal.aborted) return;
    if (isInterrupted) return watch.stop();
    isGrading = false;
    code = graded;
    hideProgress();
    print(`\n${waitingFor(folder)}`);
  };
  await untilEnd(() => watch.run(work), {
    interrupt(signal) {
      isInterrupted = true;
      // A grade handles these two itself, and prints the results so far.
      const waitsForGrade = isGrading && (signal === 'SIGINT' || signal === 'SIGTERM');
      if (!waitsForGrade) watch.stop();
    },
    end() {
      hideProgress();
      print(WATCH_ENDED);
    },
  });
  return isInterrupted ? EXIT.interrupted : code;
}
