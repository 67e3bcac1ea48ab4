/** Runs a failing seed again in another process before it is reported, and shrinks it there. */
import type { GradePool } from '#grader/run/make-pool';
import type { Confirmation, Repetition, TestRun } from '#grader/run/test-run';
import type { Effort, ExplainResult, ExplainTask } from '#grader/worker/task';
import { firstDifference } from '#harness/trace/text';
import type { Failure } from '#harness/verdict/verdict';

import { omit, optionalAsync } from './omissions';
import { type PlannedRun, explainTask } from './planned-run';

/**
 * The budget for shrinking a failure: about ten seconds of one core. It counts events and not time, so that a report is
 * the same on every machine.
 */
const SHRINK_EVENTS_MAX = 300_000;

/**
 * Repeats the smallest failing seed. Pass the result to `TestRun.addConfirmation`.
 *
 * @param effort concerns only the explanation. The confirmation is the same
 * @param share the part of the budget for shrinking that this failure gets. Default: all of it
 */
export async function confirmFailure(
  pool: GradePool,
  failed: PlannedRun,
  effort: Effort,
  share = 1,
): Promise<Confirmation> {
  const { budget } = failed.run;
  const usedBefore = budget.usedSeconds;
  const repetition = await optionalAsync('confirmation', () => repeatSeed(pool, failed, effort, share));
  return { repetition, cpuSeconds: budget.usedSeconds - usedBefore };
}

async function repeatSeed(
  pool: GradePool,
  failed: PlannedRun,
  effort: Effort,
  share: number,
): Promise<Repetition | undefined> {
  const { run } = failed;
  const task = explainTask(failed, effort === 'full' ? Math.floor(share * SHRINK_EVENTS_MAX) : 0);
  const result = await runApart(pool, { ...task, effort }, run);
  if (result === undefined) return undefined;

  if (result.traceHash === run.runOf(task.seed)!.traceHash)
    return { kind: 'same', effort, explanation: result.explained, checked: result.checked };

  const difference = await findDifference(pool, task);
  return { kind: 'different', failure: nondeterminism(run, result.traceHash, difference) };
}

/** Runs the task in another process, and notes what is omitted. Returns `undefined` if the process gives no answer. */
async function runApart(
  pool: GradePool,
  task: ExplainTask,
  { test, budget }: TestRun,
): Promise<ExplainResult | undefined> {
  const end = await pool.runApart(task, budget);
  if (end.kind === 'broken') omit({ stage: 'confirmation', reason: `${test.id}: ${end.message}` });
  if (end.kind === 'died') {
    const reason = `${test.id}: the process that repeats the run has ended: ${end.death.kind}`;
    omit({ stage: 'confirmation', reason, isAtLimit: true });
  }
  if (end.kind !== 'done' || end.result.kind !== 'explain') return undefined;

  const { omissions = [] } = end.result;
  omit(...omissions);
  return end.result;
}

/** Runs the seed twice more, in a used process and in a new one, and describes the first event that differs. */
async function findDifference(pool: GradePool, task: ExplainTask): Promise<string> {
  const comparing = { ...task, maxEvents: 0, compares: true };
  const ends = await Promise.all([pool.submit(comparing).end, pool.runFresh(comparing)]);
  const [inUsed, inFresh] = ends.map((end) =>
    end?.kind === 'done' && end.result.kind === 'explain' ? end.result.original : [],
  );
  const difference = firstDifference(inUsed!, inFresh!);
  return difference ?? 'Two more runs of the seed were equal, so the first differing event is not known.';
}

/** This failure is reported instead of the first one, which a replay might not show. */
function nondeterminism(run: TestRun, secondHash: string, difference: string): Failure {
  const { seed, failure } = run.smallestFailure!;
  const firstHash = run.runOf(seed)!.traceHash;
  const message =
    `Seed ${seed} gave different runs in two processes: trace hashes ${firstHash} and ${secondHash}. ` +
    `Something in the solution is not a function of its inputs.\n${difference}\n` +
    `The first run failed with: ${failure.message}`;
  return { verdict: 'crash', property: 'determinism', message };
}
