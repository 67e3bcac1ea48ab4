/** Decides on which machines a class is graded. */
import { availableParallelism } from 'node:os';

import { print } from '#cli/print';

import { DEFAULT_LIMITS, missingLimits } from './jobs/grade-process';
import type { JobQueue } from './jobs/job';
import { loadSharedQueue } from './jobs/load-redis-queue';
import { LocalQueue } from './jobs/local-queue';
import { type Sandbox, chooseSandbox } from './jobs/sandbox';

export interface QueueFlags {
  readonly minutes: number;
  readonly workers?: number;
  readonly queue?: string;
  readonly requireSandbox?: boolean;
}

/** @returns the queue for the grades, and the sandbox of this machine */
export async function openQueue(flags: QueueFlags): Promise<{ queue: JobQueue; sandbox: Sandbox | undefined }> {
  const requiresSandbox = flags.requireSandbox === true;
  // This machine needs the sandbox also with a shared queue, because it runs the type check.
  const sandbox = chooseSandbox(requiresSandbox, print);
  const queue =
    flags.queue === undefined ? localQueue(flags, sandbox) : await connectQueue(flags.queue, requiresSandbox);
  return { queue, sandbox };
}

function localQueue({ workers = availableParallelism(), minutes }: QueueFlags, sandbox: Sandbox | undefined): JobQueue {
  const missing = missingLimits();
  if (missing !== undefined) print(missing);
  return new LocalQueue(workers, { ...DEFAULT_LIMITS, minutes }, sandbox);
}

/** Connects to a shared queue, whose workers can run on any number of machines. */
function connectQueue(url: string, requiresSandbox: boolean): Promise<JobQueue> {
  const { SharedQueue } = loadSharedQueue();
  return SharedQueue.connect(url, { requiresSandbox, report: print });
}
