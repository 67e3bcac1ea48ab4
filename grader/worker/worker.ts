/** The entry point of the grader's worker processes. */
import type * as CallFile from '#grader/diagnosis/contracts/find-call';
import type * as GuessFile from '#grader/diagnosis/fault-localization/guess';
import type * as TrialFile from '#grader/exam/run-trial';
import { lockDown } from '#harness/workers/lockdown';
import { serveTasks } from '#harness/workers/pool/child';

import type * as ThrowFile from './find-throw';
import { abandonTask, beginTask, runTask, uncaughtException, unhandledRejection } from './run-task';
import type { GradeTask, TaskResult } from './task';

lockDown();
process.on('unhandledRejection', unhandledRejection);
process.on('uncaughtException', uncaughtException);
serveTasks<GradeTask, number, TaskResult>((task, control) => {
  beginTask(task);
  if (task.kind === 'trial') return loadTrial().runTrial(task, control.beats);
  if (task.kind === 'call') return loadFindCall().findCall(task, control.beats);
  if (task.kind === 'throw') return loadFindThrow().findThrow(task, control.beats);
  return task.kind === 'guess' ? loadGuess().guess(task, control.beats) : runTask(task, control);
}, abandonTask);

/** Loads the guess lazily, because a passing grade does not need it. */
function loadGuess(): typeof GuessFile {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return require('#grader/diagnosis/fault-localization/guess') as typeof GuessFile;
}

function loadFindCall(): typeof CallFile {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return require('#grader/diagnosis/contracts/find-call') as typeof CallFile;
}

function loadFindThrow(): typeof ThrowFile {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return require('#grader/worker/find-throw') as typeof ThrowFile;
}

function loadTrial(): typeof TrialFile {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return require('#grader/exam/run-trial') as typeof TrialFile;
}
