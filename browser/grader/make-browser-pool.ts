import type { GradePool } from '#grader/run/make-pool';
import type { GradeTask, TaskResult } from '#grader/worker/task';
import { WorkerPool } from '#harness/workers/pool/worker-pool';

import { WebWorker } from './web-worker';

/**
 * A pool of web workers that grade in the same way as the command line's worker processes.
 *
 * @param script the address of the program of `browser/worker/worker.ts`
 * @param files the solution and the given code, by path
 */
export function makeBrowserPool(
  script: string,
  files: Readonly<Record<string, string>>,
  size = navigator.hardwareConcurrency,
): GradePool {
  return new WorkerPool<GradeTask, number, TaskResult>(() => new WebWorker(() => new Worker(script), files), size);
}
