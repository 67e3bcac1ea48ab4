import { availableParallelism } from 'node:os';

import type { Command } from 'commander';

import type { Action } from '#cli/commands';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { type OptionRules, always } from '#cli/option-rules';
import { positiveInteger, workersOption } from '#cli/options';
import { print, printError } from '#cli/print';
import { showInTerminal } from '#cli/progress/progress';
import { QUEUE_RULES, addressWithPassword, queueOption, queuePasswordOption } from '#cli/queue-options';
import { SANDBOX_RULES, allowNoSandboxOption } from '#cli/sandbox-options';
import { runningCode } from '#grader/result-cache/running-code';
import { quantity } from '#kit/quantity';
import { DEFAULT_LIMITS } from '#teach/class/jobs/grade-process';
import { loadQueueWorker } from '#teach/class/jobs/load-redis-queue';
import { whileSameCode } from '#teach/class/jobs/same-code-queue';
import { chooseSandbox } from '#teach/class/jobs/sandbox';
import { type QueueFlags, localQueue } from '#teach/class/open-queue';

type WorkerFlags = QueueFlags & { readonly queue: string };

export function define(command: Command): Action {
  command
    .addOption(queueOption('take jobs from this').makeOptionMandatory())
    .addOption(queuePasswordOption())
    .option('--minutes <n>', 'the time that one job may take', positiveInteger, DEFAULT_LIMITS.minutes)
    .addOption(workersOption())
    .addOption(allowNoSandboxOption())
    .option('--require-sandbox', 'do not start if this machine has no sandbox. This is the default');
  return work;
}

export const optionRules: OptionRules<WorkerFlags> = {
  ...QUEUE_RULES,
  ...SANDBOX_RULES,
  ...always('minutes', 'workers'),
};

/** Takes jobs of `class` and `soak` from a queue, until it is interrupted or the server or this machine fails. */
async function work(flags: WorkerFlags): Promise<ExitCode> {
  const { queue, queuePasswordFile, workers = availableParallelism() } = flags;
  const code = runningCode();
  const { QueueWorker } = loadQueueWorker();
  const { sandbox, refusal } = chooseSandbox(flags, print);
  if (refusal !== undefined) throw refusal;
  let done = 0;
  const worker = await QueueWorker.start(addressWithPassword(queue, queuePasswordFile), {
    local: whileSameCode(localQueue(flags, sandbox), code),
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
