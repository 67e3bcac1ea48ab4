/** Decides on which machines a class is graded. */
import { availableParallelism } from 'node:os';

import { print } from '#cli/print';

import { DEFAULT_LIMITS, missingLimits } from './jobs/grade-process';
import type { JobQueue } from './jobs/job';
import { LocalQueue } from './jobs/local-queue';
import { type Sandbox, findSandbox, withoutSandbox } from './jobs/sandbox';
import type * as SharedQueueFile from './jobs/shared-queue';

export interface QueueFlags {
  readonly minutes: number;
  readonly workers?: number;
  readonly queue?: string;
}

/** @returns the queue for the grades, and the sandbox of this machine */
export async function openQueue(flags: QueueFlags): Promise<{ queue: JobQueue; sandbox: Sandbox | undefined }> {
  const { sandbox, problem } = findSandbox();
  const queue = flags.queue === undefined ? localQueue(flags, sandbox) : await connectQueue(flags.queue);
  if (flags.queue === undefined && problem !== undefined) print(withoutSandbox(problem));
  return { queue, sandbox };
}

function localQueue({ workers = availableParallelism(), minutes }: QueueFlags, sandbox: Sandbox | undefined): JobQueue {
  const missing = missingLimits();
  if (missing !== undefined) print(missing);
  return new LocalQueue(workers, { ...DEFAULT_LIMITS, minutes }, sandbox);
}

/** Connects to a shared queue, whose workers can run on any number of machines. */
async function connectQueue(url: string): Promise<JobQueue> {
  // Loaded only here: most classes need one machine.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const { SharedQueue } = require('#teach/class/jobs/shared-queue') as typeof SharedQueueFile;
  const queue = await SharedQueue.connect(url);
  if ((await queue.workers()) === 0)
    print(
      'No worker with this version of TypeKV waits for jobs yet. Start one on each machine: ' +
        'npx typekv worker --queue URL',
    );
  return queue;
}
