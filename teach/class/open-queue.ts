/** Decides on which machines a class is graded. */
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';

import { print } from '#cli/print';
import { type QueueAddressFlags, addressWithPassword } from '#cli/queue-options';
import type { SandboxFlags } from '#cli/sandbox-options';

import { DEFAULT_LIMITS, missingLimits } from './jobs/grade-process';
import type { JobQueue } from './jobs/job';
import { loadSharedQueue } from './jobs/load-redis-queue';
import { LocalQueue } from './jobs/local-queue';
import { type FoundSandbox, type Sandbox, chooseSandbox, findSandbox } from './jobs/sandbox';

export interface QueueFlags extends QueueAddressFlags, SandboxFlags {
  readonly minutes: number;
  readonly workers?: number;
}

/** The probe starts two processes, so a command runs it at most once. */
let probed: FoundSandbox | undefined;
const probeSandbox = (): FoundSandbox => (probed ??= findSandbox());

/** Refuses the first run into a folder before it creates the folder. `marker` is the first path that a run writes. */
export function checkFirstRun(marker: string, flags: SandboxFlags): void {
  const { refusal } = existsSync(marker) ? {} : chooseSandbox(flags, () => undefined, probeSandbox());
  if (refusal !== undefined) throw refusal;
}

/**
 * @param needsSandbox whether this machine runs jobs or type checks
 * @returns the queue, and the sandbox of this machine. With a `refusal`, the queue rejects every job
 */
export async function openQueue(
  flags: QueueFlags,
  needsSandbox = true,
): Promise<{ queue: JobQueue; sandbox?: Sandbox; refusal?: Error }> {
  const { sandbox, refusal } = needsSandbox ? chooseSandbox(flags, print, probeSandbox()) : {};
  if (refusal !== undefined) return { queue: { run: () => Promise.reject(refusal), close: async () => {} }, refusal };
  if (flags.queue === undefined) return { queue: localQueue(flags, sandbox), sandbox };
  const url = addressWithPassword(flags.queue, flags.queuePasswordFile);
  const options = { requiresSandbox: flags.allowNoSandbox !== true, report: print };
  return { queue: await loadSharedQueue().SharedQueue.connect(url, options), sandbox };
}

export function localQueue({ workers = availableParallelism(), minutes }: QueueFlags, sandbox?: Sandbox): JobQueue {
  const missing = missingLimits();
  if (missing !== undefined) print(missing);
  return new LocalQueue(workers, { ...DEFAULT_LIMITS, minutes }, sandbox);
}
