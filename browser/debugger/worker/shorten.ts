import { type RunOptions, type RunResult, runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';
import { minimize } from '#harness/shrinking/minimize';
import { isSameFailure } from '#harness/shrinking/same-failure';
import type { Decision, DecisionAt } from '#harness/simulation/decisions/decision';

/**
 * The maximum number of runs for finding out which decisions a failure needs. A user makes few decisions, so this is
 * enough to try removing each of them.
 */
const RUNS_MAX = 60;

/**
 * The kinds of decisions that take the place of the next event. Every other kind inserts an additional event into the
 * run.
 */
const INSTEAD: ReadonlySet<Decision['do']> = new Set(['run', 'drop']);

/**
 * Leaves out the decisions that a failure does not need, as shrinking does with faults.
 * @param failed the run with all decisions
 */
export async function shorten(
  scenario: Scenario,
  options: Omit<RunOptions, 'keepEvents'>,
  decisions: readonly DecisionAt[],
  failed: Pick<RunResult, 'failure'>,
): Promise<readonly DecisionAt[]> {
  let best = decisions;
  let runs = 0;
  await minimize(decisions, async (kept) => {
    if (++runs > RUNS_MAX) return false;
    const moved = withoutGaps(decisions, kept);
    const { failure } = await runScenario(scenario, {
      ...options,
      keepEvents: false,
      variation: { ...options.variation, decisions: moved },
    });
    if (!isSameFailure(failure, failed.failure)) return false;
    best = moved;
    return true;
  });
  return best;
}

/**
 * Renumbers the kept decisions: removing a decision that added an event, such as a crash, shifts all later steps down.
 */
function withoutGaps(all: readonly DecisionAt[], kept: readonly DecisionAt[]): readonly DecisionAt[] {
  const removed = all.filter((decision) => !kept.includes(decision) && !INSTEAD.has(decision.do));
  return kept.map((decision) => ({
    ...decision,
    step: decision.step - removed.filter(({ step }) => step < decision.step).length,
  }));
}
