import { type RunOptions, type RunResult, runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';
import type { TraceEvent } from '#harness/trace/trace';

/** A run with more events is not repeated, because that would take seconds. */
const EVENTS_MAX = 30_000;

/** How many of a run's last events get their lines. Reading a stack costs as much as several events. */
const LAST_EVENTS = 3_000;

/**
 * Repeats a run whose events were kept, and returns its trace with the lines of the solution. In a long run,
 * only the first and the last events have lines.
 *
 * Verdicts never depend on this run. If the solution has noticed that it is watched, and behaves differently, the
 * result is the original trace.
 */
export async function traceWithLines(
  scenario: Scenario,
  run: RunResult,
  options: Pick<RunOptions, 'code' | 'variation' | 'onStart' | 'beats'>,
): Promise<readonly TraceEvent[]> {
  if (run.trace.length > EVENTS_MAX) return run.trace;
  const linesFrom = Math.max(0, run.trace.length - LAST_EVENTS);
  const again = await runScenario(scenario, { ...options, seed: run.seed, keepEvents: true, linesFrom });
  return again.traceHash === run.traceHash ? again.trace : run.trace;
}
