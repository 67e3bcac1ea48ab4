import type { RunningCode } from '#grader/result-cache/running-code';

import type { JobQueue } from './job';

/**
 * Withholds the results of the jobs that end after TypeKV was replaced, because they would count as results of the old
 * version. The caller closes the queue when `code.signal` is aborted.
 */
export function whileSameCode(queue: JobQueue, code: Pick<RunningCode, 'compare' | 'signal'>): JobQueue {
  return {
    async run(job) {
      const end = await queue.run(job);
      code.compare();
      return code.signal.aborted ? new Promise<never>(() => undefined) : end;
    },
    close: () => queue.close(),
  };
}
