/** Searches a part for **cases**: a mutation, and a run that passes without it and violates a property with it. */
import type { ExamNote } from '#grader/diagnosis/contracts/contract';
import type { PlannedTest } from '#grader/run/plan/plan';
import type { ExplainedFailure } from '#grader/worker/task';

import type { Mutation } from './mutations';
import { type Scene, callScene } from './scene';
import { traceScene } from './trace-scene';
import type { PassedRun, Run, Trials } from './trials';

export interface Case {
  readonly part: string;
  readonly mutation: Mutation;
  readonly run: PassedRun;
  /** The failure of the shrunk run. */
  readonly failure: ExplainedFailure;
  /** The note of the first clause that this run breaks, if the unchanged code keeps all clauses in it. */
  readonly note: ExamNote | undefined;
  readonly scene: Scene;
  /** The number of tests that failed, up to `FAILURES_MAX`. If it is 1, the line serves the rule of that test. */
  readonly failures: number;
}

/** Longer runs make no short story. See `costSince` for the unit. */
const RUN_COST_MAX = { scripted: 450_000, simulation: 120_000 };
/** A crash seldom hits a write that is not synced, so a short test with crashes gets more seeds. */
const CRASH_SEEDS = 6;
/** The limit of all trials of one mutation. */
const MUTATION_COST_MAX = 550_000;
const SHRINK_EVENTS_MAX = { scripted: 3_000, simulation: 12_000 };
/** A mutation that fails this many tests breaks the main path of the code. */
export const FAILURES_MAX = 4;
/** A mutation that passes this many runs leaves the main path intact, so one case is enough. */
const PASSES_ENOUGH = 5;
/** The limit of the cases of one mutation. */
const CASES_MAX = 2;

/**
 * Runs the first seeds of each test on the unchanged code. Returns the short runs of the tests that pass, in the order
 * in which to try them.
 */
export async function passedRuns(trials: Trials, planned: readonly PlannedTest[]): Promise<PassedRun[]> {
  // An instructor's own tests may be secret, and an exploration has no single run.
  const runs = planned.flatMap(({ test, firstSeed: seed }): Run[] =>
    test.kind === 'simulated' && test.method !== 'exploration' && test.origin === undefined ? [{ test, seed }] : [],
  );
  let passed: PassedRun[] = [];
  // The loop also visits the runs that it adds.
  for (const run of runs) {
    const { outcome, cost, lines } = await trials.run(run, RUN_COST_MAX[methodOf(run)]);
    if (outcome === 'cut') continue;
    if (outcome !== 'pass') {
      passed = passed.filter(({ test }) => test !== run.test);
      continue;
    }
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

/** Tries the runs that reach a mutation, and confirms their failures. A mutation that crashes a run has no case. */
export async function casesOf(trials: Trials, mutation: Mutation, runs: readonly PassedRun[]): Promise<Case[]> {
  const cases: Omit<Case, 'failures'>[] = [];
  let [failures, passes] = [0, 0];
  // A value such as `sync: true` often shows only after a crash, and the runs with crashes come last.
  let left = mutation.kind === 'value' ? Infinity : MUTATION_COST_MAX;
  for (const run of runsThatReach(mutation, runs)) {
    if (failures === FAILURES_MAX || (failures > 0 && isRandom(run))) break;
    if (passes >= PASSES_ENOUGH && cases.length > 0) break;
    if (run.cost > left) continue;
    const { outcome, cost } = await trials.run(run, 2 * run.cost + 20_000, mutation);
    left -= cost;
    if (outcome === 'pass') {
      passes++;
      continue;
    }
    if (outcome !== 'violation' && outcome !== 'stuck') return [];
    failures++;
    const confirmed = cases.length < CASES_MAX ? await confirm(trials, mutation, run) : undefined;
    if (confirmed !== undefined) cases.push({ part: trials.part.name, mutation, run, ...confirmed });
  }
  return cases.map((found) => ({ ...found, failures }));
}

/** Whether a test draws its inputs. Its title then states no particular rule, and its runs have idle steps. */
export function isRandom({ test }: Run): boolean {
  return test.method !== 'scripted' || test.seeds >= 15;
}

/** Shrinks the failure, and repeats the shrunk run with the unchanged code. These runs have no probes. */
async function confirm(
  trials: Trials,
  mutation: Mutation,
  run: PassedRun,
): Promise<Pick<Case, 'failure' | 'note' | 'scene'> | undefined> {
  const failure = (await trials.explain(run, { maxEvents: SHRINK_EVENTS_MAX[methodOf(run)] }, mutation))?.explained;
  if (failure?.verdict !== 'violation' && failure?.verdict !== 'stuck') return undefined;
  const { seed, variation, checked } = failure;
  // A sheet states no settings, so a question must hold for the defaults.
  if (Object.keys(variation.settings ?? {}).length > 0) return undefined;
  const [shrunk, replay] = [
    { ...run, seed },
    { variation, compares: true, maxEvents: 0 },
  ];
  const [[clause], note] = [checked.clues, checked.examNote];
  if (note?.isPossible === false) return undefined;
  const passed = await trials.explain(shrunk, { ...replay, checksPassing: note !== undefined });
  if (passed === undefined || passed.explained !== undefined) return undefined;
  // If the unchanged code breaks a clause too, the mutation may not be the cause.
  if (clause?.kind === 'clause' && note !== undefined && passed.keepsClauses === true)
    return { failure, note, scene: callScene(clause, note) };
  const failed = await trials.explain(shrunk, replay, mutation);
  if (failed?.explained?.property !== failure.property) return undefined;
  const scene = traceScene(mutation, failure, passed.original, failed.original);
  return scene && { failure, note: undefined, scene };
}

function methodOf({ test }: Run): 'scripted' | 'simulation' {
  return test.method === 'scripted' ? 'scripted' : 'simulation';
}
