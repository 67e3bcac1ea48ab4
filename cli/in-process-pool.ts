import type { GradePool } from '#grader/run/make-pool';
import { runTask, uncaughtException, unhandledRejection } from '#grader/worker/run-task';
import type { GradeTask, TaskResult } from '#grader/worker/task';
import { mapStacks } from '#harness/workers/loader/javascript';
import { lengthenStacks } from '#harness/workers/lockdown';
import type { TaskEnd } from '#harness/workers/pool/pool-worker';
import { TIME_ZONE } from '#harness/workers/pool/worker-environment';

/**
 * Runs tasks sequentially in this process, so that a debugger sees the solution's code. There is no watchdog, because
 * it would mistake a breakpoint for an endless loop.
 */
export function inProcessPool(): GradePool {
  // Use the same stack depth as a worker, so that a failure names the same lines.
  lengthenStacks();
  mapStacks();
  process.env['TZ'] = TIME_ZONE;
  process.on('unhandledRejection', unhandledRejection).on('uncaughtException', uncaughtException);
  let previous: Promise<unknown> = Promise.resolve();
  const run = (task: GradeTask): Promise<TaskEnd<TaskResult>> => {
    const end = previous.then(() => runHere(task));
    previous = end;
    return end;
  };
  return {
    submit: (task) => ({ end: run(task), cancel: () => undefined }),
    runApart: run,
    runFresh: run,
    close: () => undefined,
  };
}

async function runHere(task: GradeTask): Promise<TaskEnd<TaskResult>> {
  try {
    const result = await runTask(task, { beats: new Int32Array(2), abandoned: () => false, report: () => undefined });
    return { kind: 'done', result };
  } catch (error) {
    return { kind: 'broken', message: error instanceof Error ? (error.stack ?? error.message) : String(error) };
  }
}
