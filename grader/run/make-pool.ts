import { availableParallelism } from 'node:os';
import { join } from 'node:path';

import { PROJECT_ROOT, TYPESCRIPT_HOOK } from '#grader/root';
import type { GradeTask, TaskResult } from '#grader/worker/task';
import { WorkerPool } from '#harness/workers/pool/worker-pool';
import { type WorkerOptions, WorkerProcess } from '#harness/workers/pool/worker-process';

import { isTaskResult, isSeedCount } from './check-answer';
import { CPU_SECONDS_PER_TASK, MAX_MEMORY_MEGABYTES } from './worker-limits';

/** The worker processes, or one process for a debugger. */
export type GradePool = Pick<
  WorkerPool<GradeTask, number, TaskResult>,
  'submit' | 'runApart' | 'runFresh' | 'close'
> & {
  /** A sentence about how the tasks have run. It is printed after the results, so that a small terminal shows it. */
  readonly note?: () => string | undefined;
};

/** @param size the number of workers; default: one per core, if the memory suffices */
export function makePool(
  size: number = defaultPoolSize(availableParallelism(), process.constrainedMemory()),
): WorkerPool<GradeTask, number, TaskResult> {
  const options: WorkerOptions<GradeTask, number, TaskResult> = {
    script: join(PROJECT_ROOT, 'grader', 'worker', 'worker.ts'),
    execArgv: ['-r', TYPESCRIPT_HOOK, '--disallow-code-generation-from-strings'],
    maxMemoryMegabytes: MAX_MEMORY_MEGABYTES,
    cpuSecondsPerTask: CPU_SECONDS_PER_TASK,
    isProgress: isSeedCount,
    isResult: isTaskResult,
  };
  return new WorkerPool(() => new WorkerProcess(options), size);
}

/** The typical memory use of one worker, and the combined memory use of this process and the type check. */
const [WORKER_MEGABYTES, OTHER_MEGABYTES] = [400, 300];

/**
 * Returns one worker per core, or fewer if memory is short: in a small container, the system would otherwise kill
 * workers.
 *
 * @param bytes the container's memory limit; 0 or a huge number if there is none
 */
export function defaultPoolSize(cores: number, bytes: number): number {
  const fitting = Math.floor((bytes / 1024 ** 2 - OTHER_MEGABYTES) / WORKER_MEGABYTES);
  return bytes === 0 ? cores : Math.max(1, Math.min(cores, fitting));
}
