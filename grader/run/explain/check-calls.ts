/** Repeats a failing seed with the contracts, to find the calls of the solution that break a clause. */
import { checkedFolders } from '#grader/catalogue/contracts';
import { urgently } from '#grader/run/budgets';
import type { GradePool } from '#grader/run/make-pool';
import type { TestRun } from '#grader/run/test-run';
import type { CheckedCalls, ExplainTask } from '#grader/worker/task';

import { omit, optionalAsync } from './omissions';
import { type PlannedRun, explainTask, isCheap, isExplainable } from './planned-run';

/** Returns `undefined` if the worker gives no answer. */
export async function checkCalls(
  pool: GradePool,
  run: Omit<ExplainTask, 'kind' | 'maxEvents' | 'effort'>,
): Promise<CheckedCalls | undefined> {
  const end = await pool.submit({ ...run, kind: 'explain', maxEvents: 0, effort: 'clause' }, urgently()).end;
  if (end?.kind !== 'done' || end.result.kind !== 'explain') return undefined;
  const { checked, omissions = [] } = end.result;
  omit(...omissions);
  return checked;
}

/**
 * Checks the unshrunk run of the failing seed, for `TestRun.checked`.
 *
 * @returns `undefined` if the seed cannot be repeated, or if its explanation already has the same clauses
 */
export async function checkWholeSeed(pool: GradePool, failed: PlannedRun): Promise<CheckedCalls | undefined> {
  if (!isExplainable(failed.run) || !mayLackClauses(failed.run)) return undefined;
  return optionalAsync('contracts', () => checkCalls(pool, explainTask(failed, 0)));
}

function mayLackClauses(run: TestRun): boolean {
  const { test, explanation } = run;
  if (explanation === undefined) return true;
  // The contracts of a scripted test continue after a broken clause, and shrinking removes the calls that show the
  // other mistakes. These are only listed, so they are not worth the repetition of a large run.
  const isScripted = test.kind === 'simulated' && test.method === 'scripted';
  const hasContracts = checkedFolders(test.part).length > 0;
  return explanation.isShrunk === true && isScripted && hasContracts && isCheap(run);
}
