import { availableParallelism } from 'node:os';

import type { Command } from 'commander';

import { DEFAULT_LIMITS, missingLimits } from '#teach/class/jobs/grade-process';
import { LocalQueue } from '#teach/class/jobs/local-queue';
import { QueueWorker } from '#teach/class/jobs/queue-worker';
import { findSandbox, withoutSandbox } from '#teach/class/jobs/sandbox';
import { quantity } from '#kit/quantity';
import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { positiveInteger, workersOption } from '#cli/options';
import { print } from '#cli/print';

interface WorkerFlags {
  readonly queue: string;
  readonly minutes: number;
  readonly workers?: number;
}

export function define(command: Command): Action {
  command
    .requiredOption('--queue <url>', 'the Redis or Valkey server of the class: redis://host:6379')
    .option('--minutes <n>', 'the time that one job may take', positiveInteger, DEFAULT_LIMITS.minutes)
    .addOption(workersOption());
  return work;
}

/** Takes jobs of `class` and `soak` from a queue, until it is interrupted. */
async function work({ queue, minutes, workers = availableParallelism() }: WorkerFlags): Promise<ExitCode> {
  const { sandbox, problem } = findSandbox();
  if (problem !== undefined) print(withoutSandbox(problem));
  const missing = missingLimits();
  if (missing !== undefined) print(missing);
  const local = new LocalQueue(workers, { ...DEFAULT_LIMITS, minutes }, sandbox);
  let done = 0;
  const worker = await QueueWorker.start(queue, {
    local,
    size: workers,
    finished: () => print(`${quantity(++done, 'job')} done`),
  });
  print(`Waiting for jobs, ${workers} at once. Press Ctrl-C to stop: other workers continue the jobs.`);
  await new Promise((resolve) => process.once('SIGINT', resolve).once('SIGTERM', resolve));
  await worker.close();
  return EXIT.pass;
}
