import type { Course } from '#grader/catalogue/course';
import { type PlannedRun, isExplainable } from '#grader/run/explain/planned-run';
import { failedInOrder } from '#grader/run/explain/explain-failures';
import { urgently } from '#grader/run/budgets';
import { omit, optionalAsync } from '#grader/run/explain/omissions';
import type { GradePool } from '#grader/run/make-pool';
import type { RunTestsOptions } from '#grader/run/run-tests';
import type { GuessTask } from '#grader/worker/task';
import { COURSE_PARTS } from '#kit/parts';

/** These failures name their cause exactly, or are not about one run. */
const WITHOUT_GUESS: ReadonlySet<string> = new Set(['not implemented', 'forbidden call', 'determinism']);

/**
 * Creates the option `guess` of `runTests`. It sets `TestRun.guess` of the failure that a grade prints first, if there
 * is a good guess. The search runs in a shared worker, while other processes confirm and shrink the failures.
 */
export function guesser(pool: GradePool, course: Course): RunTestsOptions['guess'] {
  if (!course.hasGuesses) return undefined;
  return (runs, explained) => optionalAsync('guess', () => guessFirstFailure(pool, runs, explained, course));
}

async function guessFirstFailure(
  pool: GradePool,
  runs: readonly PlannedRun[],
  explained: Promise<void>,
  course: Course,
): Promise<void> {
  const [first] = failedInOrder(runs, course);
  const task = first && guessTask(first);
  if (first === undefined || task === undefined) return;
  const options = urgently();
  const end = await pool.submit(task, options).end;
  if (end?.kind === 'broken') omit({ stage: 'guess', reason: end.message });
  const { run } = first;
  run.guessSeconds = options.budget.usedSeconds;
  await explained;
  // The confirmation may have replaced the failure.
  if (failedInOrder(runs, course)[0] !== first || WITHOUT_GUESS.has(run.smallestFailure!.failure.property)) return;
  if (run.smallestFailure!.failure.cause?.kind === 'endless wait') return;
  // The guess searches only the test's own part.
  if (run.earlierTest === undefined && end?.kind === 'done' && end.result.kind === 'guess')
    run.guess = end.result.guess;
}

/** `undefined` if the failure gets no guess. */
function guessTask({ course, plan, folders, run }: PlannedRun): GuessTask | undefined {
  const { test, variation } = plan;
  const { seed, failure } = run.smallestFailure!;
  // The weights of the guess are measured only for the required parts.
  const isRequired = COURSE_PARTS.some(({ name }) => name === test.part);
  if (!isRequired || test.kind === 'real' || test.method === 'exploration') return undefined;
  if (!isExplainable(run) || failure.verdict === 'unknown' || WITHOUT_GUESS.has(failure.property)) return undefined;
  return {
    kind: 'guess',
    testId: test.id,
    extraTests: course.files,
    folders,
    seed,
    variation,
    traceHash: run.runOf(seed)!.traceHash,
    stack: failure.stack,
  };
}
