import { type DebuggerStop, compilerForDebugger } from '#cli/grade/debugged-code';
import type { NoStop, Stop } from '#cli/grade/last-failure';
import { print } from '#cli/print';
import { testById } from '#grader/catalogue/suites';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { courseOfTask, runTask, uncaughtException, unhandledRejection } from '#grader/worker/run-task';
import type { GradeTask, SeedsResult, SeedsTask, TaskResult } from '#grader/worker/task';
import type { compileModule } from '#harness/workers/loader/compile';
import { mapStacks } from '#harness/workers/loader/javascript';
import { lengthenStacks } from '#harness/workers/lockdown';
import type { TaskEnd } from '#harness/workers/pool/pool-worker';
import { TIME_ZONE } from '#harness/workers/pool/worker-environment';
import { assert } from '#kit/assert';

const WHY_NO_STOP: Readonly<Record<NoStop | Stop['kind'], string>> = {
  'symptom first': 'failures show the symptom first',
  'no clause': 'the failure names no wrong call and no line that threw',
  'changed files': 'your files have changed since the grade. Grade again to stop at the wrong call',
  call: 'the wrong call was not found in this run',
  throw: 'the statement that threw was not found in this run',
};

const STOPS_AT_THROW = {
  error: 'The debugger stops at the line that threw the error of the failure.',
  start: 'The debugger stops before the last execution of the line whose call fails later.',
};

/**
 * Runs tasks sequentially in this process, so that a debugger sees the solution's code. There is no watchdog, because
 * it would mistake a breakpoint for an endless loop.
 *
 * @param stop where the debugger stops in the last failure, or why not. Default: the run is not that failure
 */
export function inProcessPool(stop?: Stop | NoStop): GradePool {
  // Use the same stack depth as a worker, so that a failure names the same lines.
  lengthenStacks();
  mapStacks();
  process.env['TZ'] = TIME_ZONE;
  process.on('unhandledRejection', unhandledRejection).on('uncaughtException', uncaughtException);
  const runs = new DebuggedRuns(stop);
  let previous: Promise<unknown> = Promise.resolve();
  const run = (task: GradeTask): Promise<TaskEnd<TaskResult>> => {
    const end = previous.then(() => runs.run(task));
    previous = end;
    return end;
  };
  return {
    submit: (task) => ({ end: run(task), cancel: () => undefined }),
    runApart: run,
    runFresh: run,
    close: () => runs.close(),
    note: () => runs.noStop && `The debugger stops only at your breakpoints, because ${WHY_NO_STOP[runs.noStop]}.`,
  };
}

/** Runs each task once in this process. All searches run in a worker, where they hit no breakpoint. */
class DebuggedRuns {
  noStop: keyof typeof WHY_NO_STOP | undefined;
  private workers: GradePool | undefined;
  private compile: typeof compileModule | undefined;

  constructor(private readonly stop: Stop | NoStop | undefined) {}

  async run(task: GradeTask): Promise<TaskEnd<TaskResult>> {
    try {
      assert(task.kind === 'seeds', 'a failure under a debugger is not explained');
      const explored = await this.explore(task);
      const onlyPath = explored?.failingPath;
      if (onlyPath !== undefined) print('The exploration has found a failure. The debugger follows only its steps.');
      // Only the last failure has a stop, and it is a single task.
      const compile = (this.compile ??= compilerForDebugger(await this.chooseStop(task, onlyPath)));
      const control = { beats: new Int32Array(2), abandoned: () => false, report: () => undefined };
      const result = await runTask(task, control, { compile, onlyPath });
      // The hash of an exploration is that of its whole search.
      return { kind: 'done', result: onlyPath === undefined ? result : explored! };
    } catch (error) {
      return { kind: 'broken', message: error instanceof Error ? (error.stack ?? error.message) : String(error) };
    }
  }

  close(): void {
    this.workers?.close();
  }

  /** @returns `undefined` if the test is no exploration, or its worker has died */
  private async explore(task: SeedsTask): Promise<SeedsResult | undefined> {
    const test = testById(task.testId, courseOfTask(task));
    if (test.kind !== 'simulated' || test.method !== 'exploration') return undefined;
    const result = await this.runInWorker(task);
    return result?.kind === 'seeds' ? result : undefined;
  }

  /** Finds the throw or the wrong call, and tells the student about it. */
  private async chooseStop(task: SeedsTask, onlyPath: SeedsResult['failingPath']): Promise<DebuggerStop | undefined> {
    const { stop } = this;
    if (typeof stop !== 'object') {
      this.noStop = stop;
      return undefined;
    }
    const result = await this.runInWorker({ ...task, ...stop, onlyPath });
    if (result?.kind === 'throw' && result.found !== undefined) {
      print(STOPS_AT_THROW[result.found.at]);
      return result.found;
    }
    if (result?.kind === 'call' && result.found !== undefined) {
      const { call, clause } = result.found;
      print(`The debugger stops at the call in which ${clause.claim}. ${clause.given}`.trimEnd());
      return call;
    }
    this.noStop = stop.kind;
    return undefined;
  }

  private async runInWorker(task: GradeTask): Promise<TaskResult | undefined> {
    const end = await (this.workers ??= makePool(1)).submit(task).end;
    return end?.kind === 'done' ? end.result : undefined;
  }
}
