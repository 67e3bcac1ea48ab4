import { availableParallelism } from 'node:os';
import { join } from 'node:path';

import type { Command } from 'commander';

import { ClassFolder } from '#teach/class/class-folder';
import { gradeClass } from '#teach/class/grade-class';
import { DEFAULT_LIMITS, missingLimits } from '#teach/class/jobs/grade-process';
import { LocalQueue } from '#teach/class/jobs/local-queue';
import type { JobQueue } from '#teach/class/jobs/job';
import { type Sandbox, findSandbox, withoutSandbox } from '#teach/class/jobs/sandbox';
import type * as SharedQueueFile from '#teach/class/jobs/shared-queue';
import type { ClassResults } from '#teach/class/results';
import { typeErrorsOf } from '#teach/class/type-errors';
import { type Submission, checkArguments, readSubmissions } from '#teach/class/submissions/read-submissions';
import { readClassResults } from '#teach/class/read-results';
import { writeViews } from '#teach/class/write-views';
import { type Selection, type TestTexts, select } from '#grader/run/plan/plan';
import { quantity } from '#kit/quantity';
import { PARTS } from '#kit/parts';
import { ClassProgress } from '#teach/class/class-progress';
import type { Action } from '#cli/commands';
import { endCommand } from '#cli/end-command';
import { EXIT, type ExitCode } from '#cli/exit-codes';
import { assumeOption, integer, listOption, positiveInteger, testOption, workersOption } from '#cli/options';
import { stubTexts } from '#cli/pack/stub-texts';
import { print } from '#cli/print';

interface ClassFlags {
  readonly out: string;
  readonly parts?: string;
  readonly since?: string;
  readonly assume?: string;
  readonly test?: TestTexts;
  readonly seeds?: number;
  readonly seedBase: number;
  readonly minutes: number;
  readonly workers?: number;
  readonly queue?: string;
}

export function define(command: Command): Action {
  command
    .argument('<submissions...>', 'folders, .zip and .tar.gz files, git repositories; one may contain many submissions')
    .requiredOption('--out <dir>', 'folder for the results; run the same command again to continue an interrupted run')
    .addOption(listOption('--parts <parts>', 'labs or parts (comma-separated; default: all but optional ones)'))
    .option('--since <file>', 'the class.json of an earlier run: show what has changed')
    .addOption(assumeOption())
    .addOption(testOption())
    .option('--seeds <n>', 'number of seeds per test (default: from the catalogue)', positiveInteger)
    .option('--seed-base <n>', 'the first seed', integer, 1)
    .option(
      '--minutes <n>',
      'the time that the grade of one submission may take',
      positiveInteger,
      DEFAULT_LIMITS.minutes,
    )
    .addOption(workersOption())
    .option('--queue <url>', 'grade on the workers of this Redis or Valkey server: redis://host:6379');
  return gradeAll;
}

/** Grades all submissions of a class. */
async function gradeAll(paths: readonly string[], flags: ClassFlags): Promise<ExitCode> {
  const { parts = '', assume, test, seeds, seedBase } = flags;
  const selection = select({ parts: parts.split(',').filter((name) => name !== ''), assume, test, seeds, seedBase });
  const earlier = flags.since === undefined ? undefined : readClassResults('--since', flags.since);
  checkArguments(paths);
  const folder = new ClassFolder(flags.out);
  const { sandbox, problem } = findSandbox();
  const queue = flags.queue === undefined ? localQueue(flags, sandbox) : await connectQueue(flags.queue);
  if (flags.queue === undefined && problem !== undefined) print(withoutSandbox(problem));
  const submissions = await readAll(paths, selection);
  const progress = new ClassProgress(submissions.length);
  const interrupt = (): void => {
    print(`Interrupted: ${progress.done} of ${submissions.length} are done. Run the same command again to continue.`);
    void queue.close().then(() => endCommand(EXIT.interrupted));
  };
  process.once('SIGINT', interrupt).once('SIGTERM', interrupt);
  const results = await gradeClass(submissions, {
    ...{ selection, folder, queue },
    checkTypes: (files) => typeErrorsOf(files, { selection, sandbox }),
    seeds: { seeds: seeds ?? null, seedBase, test },
    finished: (submission, isKnown) => progress.finished(submission, isKnown),
  });
  await queue.close();
  writeViews(flags.out, results, { stubs: await stubTexts(), earlier });
  return summarize(results, flags.out);
}

function localQueue({ workers = availableParallelism(), minutes }: ClassFlags, sandbox: Sandbox | undefined): JobQueue {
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

async function readAll(paths: readonly string[], { parts, assumed }: Selection): Promise<readonly Submission[]> {
  const last = Math.max(...parts.map((part) => PARTS.indexOf(part)));
  const needed = new Set(PARTS.slice(0, last + 1).flatMap(({ name, folder }) => (assumed.has(name) ? [] : [folder])));
  const submissions: Submission[] = [];
  for (const path of paths)
    for await (const submission of readSubmissions(path, [...needed])) submissions.push(submission);
  print(`Found ${quantity(submissions.length, 'submission')}.`);
  return submissions;
}

function summarize({ submissions }: ClassResults, out: string): ExitCode {
  const count = (state: string): number => submissions.filter((submission) => submission.state === state).length;
  const [unreadable, open] = [count('unreadable'), count('no verdict')];
  print(`Graded ${quantity(count('graded'), 'submission')}. Open ${join(out, 'index.html')}.`);
  if (unreadable > 0) print(`${quantity(unreadable, 'submission')} cannot be read. The reasons are in the results.`);
  if (open > 0) print(`${quantity(open, 'submission')} without a verdict. Run the same command again to grade them.`);
  return open > 0 ? EXIT.internalError : EXIT.pass;
}
