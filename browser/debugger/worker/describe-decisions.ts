import type { NodeNames } from '#harness/trace/renamed';
import { type Decision, type DecisionAt, describeDecision } from '#harness/simulation/decisions/decision';
import { MICROSECONDS_PER_MILLISECOND } from '#harness/simulation/simulation';

import { pendingEvents } from './offers';
import type { SteppedRun } from './stepped-run';

/**
 * Runs until the end, and says in one line what each decision did: `383.250 ms: store 1 → store 2, append request:
 * entry 4, is lost`.
 */
export async function describeDecisions(
  run: SteppedRun,
  decisions: readonly DecisionAt[],
  names: NodeNames,
): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const decision of decisions) {
    await run.runWhile(() => run.step < decision.step - 1);
    const time = (run.context.simulation.now / MICROSECONDS_PER_MILLISECOND).toFixed(3);
    lines.push(
      `${time} ms: ${run.result === undefined ? describeNow(decision, run, names) : 'the run has ended before'}`,
    );
  }
  await run.runWhile(() => true);
  return lines;
}

/** What a decision does if it is made now. */
export function describeNow(decision: Decision, run: SteppedRun, names: NodeNames): string {
  const event = 'event' in decision ? pendingEvents(run.decided).find(({ id }) => id === decision.event) : undefined;
  return describeDecision(decision, names, event?.summary ?? 'which does not wait');
}
