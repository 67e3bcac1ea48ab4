import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { suiteOf } from '#grader/catalogue/suites';
import type { Part } from '#kit/parts';

import type { ProbedRun, ProbedSolution, RunInput } from './probed-solution';

/** The cost limits of the three phases. See `costSince` for the unit. */
const COVERAGE_COST_MAX = 500_000;
const SWITCHES_COST_MAX = 350_000;
const CROSS_CHECKS_COST_MAX = 250_000;

/** How many other failing and passing runs check a switch that cures the failure. */
const [OTHER_FAILURES_MAX, OTHER_PASSES_MAX] = [2, 4];

/**
 * How much the switch of a probe helps:
 *
 * - `helps`: the failing run passes more checks, or it passes if only the last hit is switched;
 * - `cures`: the failing run passes;
 * - `curesAll`: so do the other failing and passing runs that were tried.
 */
export type SwitchEffect = 'helps' | 'cures' | 'curesAll';

/** TypeKV's scripted tests of a part, with their first seed. */
function cheapRuns(part: Part): readonly RunInput[] {
  const tests = suiteOf(part.folder).filter(
    (test): test is SimulatedTest => test.kind === 'simulated' && test.method === 'scripted' && test.part === part.name,
  );
  return tests.map((test) => ({ test, seed: 1 }));
}

/** Runs the cheap tests of a part, to compare their coverage with that of `failing`. Long runs are cut. */
export async function runOthers(solution: ProbedSolution, part: Part, failing: RunInput): Promise<ProbedRun[]> {
  const inputs = cheapRuns(part).filter(({ test, seed }) => test !== failing.test || seed !== failing.seed);
  const end = solution.cost + COVERAGE_COST_MAX;
  const runs: ProbedRun[] = [];
  for (const input of inputs) {
    // Most runs need less than an equal share of the remaining cost, so each may use several shares.
    const shares = Math.min(1, 3 / (inputs.length - runs.length + 1));
    runs.push(await solution.run(input, (end - solution.cost) * shares));
  }
  return runs;
}

/**
 * Repeats the failing run with one switch at a time. Then it checks each cure with other runs, because a switch that
 * only hides the failure usually breaks them.
 *
 * @param suspects the ids of the probes to switch, the most suspicious first
 */
export async function trySwitches(
  solution: ProbedSolution,
  failing: ProbedRun,
  others: readonly ProbedRun[],
  suspects: readonly number[],
): Promise<ReadonlyMap<number, SwitchEffect>> {
  const effects = new Map<number, SwitchEffect>();
  const switchesEnd = solution.cost + SWITCHES_COST_MAX;
  const short = await failingPartAlone(solution, failing);
  for (const probe of suspects) {
    if (solution.cost > switchesEnd) break;
    if (!short.hits.has(probe) || solution.probes[probe]!.kind === 'reached') continue;
    const effect = await trySwitch(solution, short, probe);
    if (effect !== undefined) effects.set(probe, effect);
  }
  const cheapFirst = [...others].sort((left, right) => left.cost - right.cost);
  const crossChecks = short === failing ? cheapFirst : [failing, ...cheapFirst];
  for (const [probe, effect] of effects) {
    if (solution.cost > switchesEnd + CROSS_CHECKS_COST_MAX) break;
    if (effect === 'cures' && (await curesAll(solution, crossChecks, probe))) effects.set(probe, 'curesAll');
  }
  return effects;
}

async function trySwitch(
  solution: ProbedSolution,
  failing: ProbedRun,
  probe: number,
): Promise<SwitchEffect | undefined> {
  const helps = ({ outcome, checks, result }: ProbedRun): boolean =>
    outcome === 'passed' || (checks > failing.checks && result?.failure?.verdict !== 'crash');
  const always = await solution.run(failing.input, limitToRepeat(failing), { probe });
  if (helps(always)) return always.outcome === 'passed' ? 'cures' : 'helps';
  const hit = failing.hits.get(probe)!.count;
  if (hit === 1) return undefined;
  return helps(await solution.run(failing.input, limitToRepeat(failing), { probe, hit })) ? 'helps' : undefined;
}

/** Whether a switch breaks none of the first passing runs that reach it, and cures the first failing ones. */
async function curesAll(solution: ProbedSolution, runs: readonly ProbedRun[], probe: number): Promise<boolean> {
  const reached = runs.filter(({ hits }) => hits.has(probe));
  const passing = reached.filter(({ outcome }) => outcome !== 'failed').slice(0, OTHER_PASSES_MAX);
  const failing = reached.filter(({ outcome }) => outcome === 'failed').slice(0, OTHER_FAILURES_MAX);
  for (const run of [...passing, ...failing]) {
    const { outcome } = await solution.run(run.input, run.outcome === 'cut' ? run.cost : limitToRepeat(run), { probe });
    // If a run has ended before and is cut now, the switch has probably caused an endless loop.
    if (outcome === 'failed' || (outcome === 'cut' && run.outcome === 'passed')) return false;
  }
  return true;
}

/** A cured run continues after the point of its failure, so it costs more. */
function limitToRepeat({ cost }: ProbedRun): number {
  return 2 * cost + 60_000;
}

/** The run of only the scenario's failing part, which is cheaper to repeat. `failing` itself if that run passes. */
async function failingPartAlone(solution: ProbedSolution, failing: ProbedRun): Promise<ProbedRun> {
  const { part, failure } = failing.result!;
  if (part === 0) return failing;
  const alone = await solution.run({ ...failing.input, variation: { ...failing.input.variation, part } }, failing.cost);
  return alone.result?.failure?.property === failure!.property ? alone : failing;
}
