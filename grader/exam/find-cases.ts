/** Searches a part for **cases**: a mutation, and a run that passes without it and violates a property with it. */
import { isExtraTest } from '#grader/catalogue/extra-tests';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { ExplainedFailure } from '#grader/worker/task';
import type { TraceEvent } from '#harness/trace/trace';

import type { Mutation } from './mutations';
import type { PassedRun, Run, Trials } from './trials';

export interface Case {
  readonly part: string;
  readonly mutation: Mutation;
  readonly run: PassedRun;
  /** The failure of the shrunk run. */
  readonly failure: ExplainedFailure;
  /** The events of the shrunk run, with the unchanged and with the changed code. */
  readonly traces: { readonly passed: readonly TraceEvent[]; readonly failed: readonly TraceEvent[] };
  /** The number of tests that failed, up to `FAILURES_MAX`. If it is 1, the line serves the rule of that test. */
  readonly failures: number;
}

/** Longer runs make no short story. See `costSince` for the unit. */
const RUN_COST_MAX = { scripted: 450_000, simulation: 120_000 };
/** A crash seldom hits a write that is not synced, so a short test with crashes gets more seeds. */
const CRASH_SEEDS = 6;
/** The limit of all trials of one mutation. */
const MUTATION_COST_MAX = 800_000;
const SHRINK_EVENTS_MAX = { scripted: 3_000, simulation: 12_000 };
/** A mutation that fails this many tests breaks the main path of the code. */
export const FAILURES_MAX = 4;

/**
 * Runs the first seeds of each test on the unchanged code. Returns the short runs, in the order in which to try them.
 * @returns `undefined` if a run fails
 */
export async function passedRuns(trials: Trials, planned: readonly PlannedTest[]): Promise<PassedRun[] | undefined> {
  // An instructor's own tests may be secret, and an exploration has no single run.
  const runs = planned.flatMap(({ test, firstSeed: seed }): Run[] =>
    test.kind === 'simulated' && test.method !== 'exploration' && !isExtraTest(test.id) ? [{ test, seed }] : [],
  );
  const passed: PassedRun[] = [];
  // The loop also visits the runs that it adds.
  for (const run of runs) {
    const { outcome, cost, lines } = await trials.run(run, RUN_COST_MAX[methodOf(run)]);
    if (outcome === 'cut') continue;
    if (outcome !== 'pass') return undefined;
    passed.push({ ...run, cost, lines: new Set(lines) });
    const seeds = passed.filter(({ test }) => test === run.test).length;
    const isWorthAnother = run.test.faults.includes('crash') && cost < RUN_COST_MAX.simulation / 2;
    if (isWorthAnother && seeds < CRASH_SEEDS) runs.push({ ...run, seed: run.seed + 1 });
  }
  const rank = (run: PassedRun): number => (isRandom(run) ? RUN_COST_MAX.scripted + run.seed : run.cost);
  return passed.sort((left, right) => rank(left) - rank(right));
}

export function runsThatReach({ source, statement }: Mutation, runs: readonly PassedRun[]): PassedRun[] {
  const { first, last } = statement;
  const lines = Array.from({ length: last - first + 1 }, (_, i) => `${source.shownPath}:${first + i}`);
  return runs.filter((run) => lines.some((line) => run.lines.has(line)));
}

/**
 * Tries the runs that reach a mutation, and confirms their failures. A mutation that crashes a run has no case.
 * @param isChoosy whether a mutation that breaks the main path has none either
 */
export async function casesOf(
  trials: Trials,
  mutation: Mutation,
  runs: readonly PassedRun[],
  isChoosy: boolean,
): Promise<Case[]> {
  const failed: PassedRun[] = [];
  let left = MUTATION_COST_MAX;
  for (const run of runsThatReach(mutation, runs)) {
    if (failed.length === FAILURES_MAX || (failed.length > 0 && isRandom(run))) break;
    if (run.cost > left) continue;
    const { outcome, cost } = await trials.run(run, 2 * run.cost + 20_000, mutation);
    left -= cost;
    if (outcome === 'violation' || outcome === 'stuck') failed.push(run);
    else if (outcome !== 'pass') return [];
  }
  const cases: Case[] = [];
  for (const run of failed.length < FAILURES_MAX ? failed : failed.slice(0, isChoosy ? 0 : 2)) {
    const confirmed = await confirm(trials, mutation, run);
    if (confirmed !== undefined)
      cases.push({ part: trials.part.name, mutation, run, failures: failed.length, ...confirmed });
  }
  return cases;
}

/** Whether a test draws its inputs. Its title then states no particular rule, and its runs have idle steps. */
export function isRandom({ test }: Run): boolean {
  return test.method !== 'scripted' || test.seeds >= 15;
}

/** Shrinks the failure. Then it runs the shrunk run without probes, both with and without the mutation. */
async function confirm(
  trials: Trials,
  mutation: Mutation,
  run: PassedRun,
): Promise<Pick<Case, 'failure' | 'traces'> | undefined> {
  const shrunk = (await trials.explain(run, { maxEvents: SHRINK_EVENTS_MAX[methodOf(run)] }, mutation))?.explained;
  if (shrunk === undefined) return undefined;
  const replay = { variation: shrunk.variation, compares: true, maxEvents: 0 };
  const failed = await trials.explain({ ...run, seed: shrunk.seed }, replay, mutation);
  const failure = failed?.explained;
  if (failure?.verdict !== 'violation' && failure?.verdict !== 'stuck') return undefined;
  // A test that expects an error reports a crash of the solution as a wrong error.
  if (/\b(?:Type|Reference)Error\b/.test(failure.message)) return undefined;
  const passed = await trials.explain({ ...run, seed: shrunk.seed }, replay);
  if (passed === undefined || passed.explained !== undefined) return undefined;
  return {
    failure: { ...failure, variation: shrunk.variation },
    traces: { passed: passed.original, failed: failed!.original },
  };
}

function methodOf({ test }: Run): 'scripted' | 'simulation' {
  return test.method === 'scripted' ? 'scripted' : 'simulation';
}
