import type { End, Searched } from '#cli/debug/messages';
import { type RunResult, runScenario } from '#harness/scenario/run-scenario';
import { actorName } from '#harness/simulation/address';
import { type DecidedEvents, actorOf } from '#harness/simulation/decisions/decided-events';
import type { DecisionAt } from '#harness/simulation/decisions/decision';
import { type FaultKind, survives } from '#harness/simulation/faults/kinds';
import type { RunVariation, ScenarioContext } from '#harness/scenario/context';

import { type DebuggedTest, allowedIn } from './allowed-faults';
import type { SteppedRunOptions } from './stepped-run';

/**
 * The search tries alternative decisions only in this many steps after its starting point. After that, events run in
 * their normal order until the run ends.
 */
const WINDOW = 80;

/**
 * How long the search may postpone an event by running another event first, in virtual microseconds. Tests with delay
 * faults allow more.
 */
const LATENESS_MAX = { withDelays: 100_000, without: 3_000 };

export interface SearchOptions extends Pick<SteppedRunOptions, 'code' | 'seed' | 'onStart' | 'beats' | 'decisions'> {
  readonly test: DebuggedTest;
  readonly variation: RunVariation;
  readonly endOf: (run: RunResult, decisions: readonly DecisionAt[]) => End;
  /** The search makes decisions only after this step. */
  readonly step: number;
  readonly maxRuns: number;
  /** Called after each run. */
  readonly progressed: (runs: number) => void;
  readonly isInterrupted: () => boolean;
}

/**
 * Searches for the smallest number of decisions after which a property is violated: first all runs with one more
 * decision, then those with two.
 *
 * Only the order of two events at the same store can make a difference, so a decision swaps only such events
 * (partial-order reduction; Flanagan & Godefroid 2005). A decision can also drop a message, or crash and restart a
 * store, if the test has such faults.
 */
export async function search(options: SearchOptions): Promise<Searched> {
  const { decisions, maxRuns, progressed, isInterrupted } = options;
  const hashes = new Set<string>();
  let round: readonly (readonly DecisionAt[])[] = [decisions];
  let runs = 0;
  let depth = 0;
  for (; round.length > 0; depth++) {
    const next: (readonly DecisionAt[])[] = [];
    for (const candidate of round) {
      if (runs >= maxRuns || isInterrupted())
        return { kind: 'searched', runs, states: hashes.size, depth: Math.max(0, depth - 1) };
      const { result, ways } = await runOnce(options, candidate);
      progressed(++runs);
      const { failure, traceHash, events } = result;
      // Ignore a lack of progress: unfair decisions can prevent progress even in a correct solution.
      if (failure !== undefined && failure.property !== 'liveness')
        return {
          kind: 'searched',
          runs,
          states: hashes.size + 1,
          depth,
          found: { decisions: candidate, step: events, end: options.endOf(result, candidate) },
        };
      if (!hashes.has(traceHash)) next.push(...ways);
      hashes.add(traceHash);
    }
    round = next;
  }
  return { kind: 'searched', runs, states: hashes.size, depth: depth - 1, isExhaustive: true };
}

/**
 * Runs the test to its end with `decisions`. Also returns the decision lists to try next, each of which extends
 * `decisions` by one alternative at a later step.
 */
async function runOnce(
  { test, code, seed, variation, onStart, beats, step }: SearchOptions,
  decisions: readonly DecisionAt[],
): Promise<{ readonly result: RunResult; readonly ways: readonly (readonly DecisionAt[])[] }> {
  const ways: (readonly DecisionAt[])[] = [];
  const first = Math.max(step, decisions.at(-1)?.step ?? 0) + 1;
  let watched: { readonly context: ScenarioContext; readonly decided: DecidedEvents };
  const pace = (): undefined => {
    const next = watched.context.simulation.events + 1;
    if (next < first || next > step + WINDOW || !allowedIn(test, watched.context).decisions.has('run')) return;
    for (const more of otherDecisions(watched.decided, next, test.faults)) ways.push([...decisions, ...more]);
  };
  const watch = (context: ScenarioContext, decided: DecidedEvents): void => void (watched = { context, decided });
  const options = {
    seed,
    code,
    onStart,
    beats,
    variation: { ...variation, decisions },
    keepEvents: false,
    pace,
    watch,
  };
  return { result: await runScenario(test, options), ways };
}

/** The decisions that could change the outcome if they were made at `step`, instead of running the next event. */
function otherDecisions(
  decided: DecidedEvents,
  step: number,
  faults: readonly FaultKind[],
): readonly (readonly DecisionAt[])[] {
  const next = decided.next();
  if (next?.subject === undefined || decided.staleSteps() > 0) return [];
  const { subject } = next;
  const actor = actorOf(subject);
  const latest = next.at + (survives(faults, 'delays') ? LATENESS_MAX.withDelays : LATENESS_MAX.without);
  const rivals = decided
    .channels()
    .filter(({ subject: other, events }) => actorOf(other) === actor && events[0] !== next && events[0]!.at <= latest);
  const ways: (readonly DecisionAt[])[] = rivals.map(({ name }) => [{ step, do: 'run', event: name }]);
  if (subject.kind === 'message' && faults.includes('loss'))
    ways.push([{ step, do: 'drop', event: `${actorName(subject.link.from)} → ${actor}` }]);
  const store = /^store (\d+)$/.exec(actor)?.[1];
  if (store !== undefined && faults.includes('crash'))
    ways.push([
      { step, do: 'crash', store: Number(store), unsynced: 'lost' },
      { step: step + 1, do: 'restart', store: Number(store) },
    ]);
  return ways;
}
