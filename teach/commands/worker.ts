import { availableParallelism } from 'node:os';

import type { Command } from 'commander';

import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { positiveInteger, workersOption } from '#cli/options';
import { print, printError } from '#cli/print';
import { showInTerminal } from '#cli/progress/progress';
import { runningCode } from '#grader/result-cache/running-code';
import { quantity } from '#kit/quantity';
import { DEFAULT_LIMITS, missingLimits } from '#teach/class/jobs/grade-process';
import { loadQueueWorker } from '#teach/class/jobs/load-redis-queue';
import { LocalQueue } from '#teach/class/jobs/local-queue';
import { whileSameCode } from '#teach/class/jobs/same-code-queue';
import { chooseSandbox } from '#teach/class/jobs/sandbox';

interface WorkerFlags {
  readonly queue: string;
  readonly minutes: number;
  readonly workers?: number;
  readonly requireSandbox?: boolean;
}

export function define(command: Command): Action {
  command
    .requiredOption('--queue <url>', 'the Redis or Valkey server of the class: redis://host:6379')
    .option('--minutes <n>', 'the time that one job may take', positiveInteger, DEFAULT_LIMITS.minutes)
    .addOption(workersOption())
    .option('--require-sandbox', 'do not start if this machine has no sandbox');
  return work;
}

export const optionRules: OptionRules<WorkerFlags> = always('queue', 'minutes', 'workers', 'requireSandbox');

/** Takes jobs of `class` and `soak` from a queue, until it is interrupted or the server or this machine fails. */
async function work(flags: WorkerFlags): Promise<ExitCode> {
  const { queue, minutes, workers = availableParallelism(), requireSandbox = false } = flags;
  const code = runningCode();
  const { QueueWorker } = loadQueueWorker();
  const sandbox = chooseSandbox(requireSandbox, print);
  const missing = missingLimits();
  if (missing !== undefined) print(missing);
  const local = new LocalQueue(workers, { ...DEFAULT_LIMITS, minutes }, sandbox);
  let done = 0;
  const worker = await QueueWorker.start(queue, {
    local: whileSameCode(local, code),
    size: workers,
    hasSandbox: sandbox !== undefined,
    report: print,
    finished: () => print(`${quantity(++done, 'job')} done`),
  });
  print(`Waiting for jobs, ${workers} at once. Press Ctrl-C to stop: other workers continue the jobs.`);
  const interrupted = new Promise<undefined>((resolve) => {
    for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => resolve(undefined));
  });
  const failure = await Promise.race([interrupted, worker.failure, code.whenReplaced]);
  showInTerminal('Giving the jobs back');
  await worker.close();
  code.signal.throwIfAborted();
  if (failure === undefined) return EXIT.pass;
  printError(failure);
  return EXIT.internalError;
}
