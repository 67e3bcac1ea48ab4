/** Checks that the solution passes: on many seeds, in the same way each time, and in the runs that shrinking tries. */
import { createHash } from 'node:crypto';

import { showProgress } from '#cli/progress/progress';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import type { ReplayFile } from '#grader/run/plan/replay-file';
import type { TestRun } from '#grader/run/test-run';
import type { TrialResult } from '#grader/worker/task';
import type { RunVariation } from '#harness/scenario/context';
import { firstOperations, namesOf, only, untimed } from '#harness/shrinking/timetables';
import { quantity } from '#kit/quantity';
import { shown } from '#teach/labs/lab-folder';

import { type LabRunner, NO_COST_LIMIT, commandToRepeat, describeFailure, quote, writeOutput } from './lab-runner';
import { type Detail, type Section, sectionOf } from './report';

const SEEDS_FACTOR = 10;
const REPEATED_SEEDS_MAX = 20;
/** Enough for a random crash, after which a single node gets its arguments again. */
const SHARING_SEEDS_MAX = 10;

/** @param seeds the number of seeds per test. Default: ten times its own */
export async function checkSolution(runner: LabRunner, seeds?: number): Promise<Section[]> {
  const seedsOf = (test: SimulatedTest): number => seeds ?? SEEDS_FACTOR * test.seeds;
  const runs = await runner.grade('Running the solution', runner.lab.solution, seedsOf);
  const total = runs.reduce((sum, { seedsDone }) => sum + seedsDone, 0);
  const failures = runs.filter((run) => run.verdict() !== 'pass').map((run) => describeFailure(runner, run));
  return [
    sectionOf(failures, {
      ok: `The solution passes ${quantity(runs.length, 'test')} in ${quantity(total, 'run')}.`,
      failed: 'The solution does not pass:',
    }),
    await checkDeterminism(runner, runs),
  ];
}

async function checkDeterminism(runner: LabRunner, runs: readonly TestRun[]): Promise<Section> {
  showProgress('Repeating runs in another process');
  const mistakes: Detail[] = [];
  for (const run of runs.filter(({ test }) => test.kind === 'simulated').reverse()) {
    const seed = await findDifferentSeed(runner, run);
    if (seed === undefined) continue;
    const text =
      `${run.test.origin!.place() ?? shown(runner.lab.tests)}: two runs of ${run.test.id} differ on seed ${seed}. ` +
      'Use world.random and world.now, and keep no state in a variable outside of the test.';
    mistakes.unshift({ text });
  }
  return sectionOf(mistakes, { ok: 'Runs are deterministic.', failed: 'Runs are not deterministic:' });
}

/** Repeats seeds in another process and in reverse order, which reveals state that one run leaves to the next. */
async function findDifferentSeed({ course, pool, folders }: LabRunner, run: TestRun): Promise<number | undefined> {
  const { id } = run.test;
  const first = Array.from({ length: REPEATED_SEEDS_MAX }, (_, i) => i + 1);
  for (const seed of [...first, run.smallestFailure?.seed ?? 1].reverse()) {
    const before = run.runOf(seed);
    if (before === undefined) continue;
    const task = { testId: id, extraTests: course.files, folders, firstSeed: seed, seeds: 1 };
    const end = await pool.runApart({ kind: 'seeds', ...task });
    const again = end.kind === 'done' && end.result.kind === 'seeds' ? end.result.runs[0] : undefined;
    if (again?.traceHash !== before.traceHash) return seed;
  }
  return undefined;
}

/** A shared object would let the nodes of a solution work together without a message, and keep data without a disk. */
export async function checkSharing(runner: LabRunner, seedsMax = Infinity): Promise<Section> {
  const findShared = async (test: SimulatedTest): Promise<(readonly [string, Detail])[]> => {
    for (let seed = 1; seed <= Math.min(test.seeds, seedsMax, SHARING_SEEDS_MAX); seed++) {
      const { shared } = await runner.trials.run({ test, seed, hasDetails: true }, NO_COST_LIMIT);
      if (shared === undefined) continue;
      const place = shared.place ?? test.origin!.place() ?? shown(runner.lab.tests);
      return [
        [place, { text: `${place}: in ${test.id}, two nodes or two starts get this object:`, quoted: [shared.value] }],
      ];
    }
    return [];
  };
  const found = await runner.map(['Looking for shared objects', 'tests'], runner.simulated, findShared);
  return sectionOf([...new Map(found.flat().reverse()).values()].reverse(), {
    ok: 'The nodes share no object.',
    failed: 'A solution could keep state in a shared object. Give each start its own copy, or freeze the object:',
  });
}

/** Varies the seeds of a grade, but at most `seedsMax` of each test. */
export async function checkShrinking(runner: LabRunner, seedsMax = Infinity): Promise<Section> {
  let total = 0;
  const findFailure = async (test: SimulatedTest): Promise<Detail[]> => {
    for (let seed = 1; seed <= Math.min(test.seeds, seedsMax); seed++) {
      const { plan } = await runner.trials.run({ test, seed, hasDetails: true }, NO_COST_LIMIT);
      for (const [how, variation] of plan === undefined ? [] : variationsOf(plan, seed)) {
        total++;
        const { outcome, failure } = await runner.trials.run(
          { test, seed, variation, hasDetails: true },
          NO_COST_LIMIT,
        );
        if (outcome === 'pass') continue;
        const replay: ReplayFile = { schema: 1, test: test.id, seed, variation: { ...variation, steps: {} } };
        const file = shown(writeOutput(runner.lab, `${test.id.split('/')[1]}.replay.json`, JSON.stringify(replay)));
        const text = `${test.id} fails on seed ${seed} ${how} (${failure?.property ?? outcome}):`;
        const command = commandToRepeat(runner, { kind: 'file', testId: test.id, file });
        return [{ text, quoted: failure && quote(failure), command }];
      }
    }
    return [];
  };
  const failures = await runner.map(['Trying shrunk runs', 'tests'], runner.simulated, findFailure);
  return sectionOf(failures.flat(), {
    ok: `The solution passes ${quantity(total, 'run')} of the kind that shrinking tries.`,
    failed:
      'The solution fails a run that shrinking may try, so a student could get a misleading story. Let the test pass ' +
      'with any subset of its faults and steps, also an empty one:',
  });
}

/** The kinds of candidates of `shrink`, each with the words that describe it. */
function variationsOf(plan: NonNullable<TrialResult['plan']>, seed: number): (readonly [string, RunVariation])[] {
  const { faults, operations } = plan;
  const someOf = <Item>(items: readonly Item[]): Item[] => items.filter((_, i) => isKept(seed, i));
  const [someFaults, someSteps] = [someOf(faults), only(operations, someOf(namesOf(operations)))];
  const firstSteps = firstOperations(operations, { clients: 1 + (seed % 2), operations: (seed - 1) % 5 });
  const [hasSteps, hasFaults] = [namesOf(operations).length > 0, faults.length > 0];
  const minimalLatency = true;
  const all: (readonly [boolean, string, RunVariation])[] = [
    [true, 'with minimal latency', { ...plan, minimalLatency }],
    [hasFaults, 'with fewer faults', { ...plan, faults: someFaults }],
    [hasSteps && seed === 1, 'with no step of repeat', { ...plan, operations: {} }],
    [hasSteps, 'with fewer steps of repeat', { ...plan, operations: someSteps }],
    [
      hasSteps || hasFaults,
      'with fewer steps and faults, and minimal latency',
      seed % 3 === 0
        ? { operations: untimed(someSteps), faults: someFaults, minimalLatency }
        : { operations: firstSteps, faults: [], minimalLatency },
    ],
  ];
  return all.filter(([applies]) => applies).map(([, how, variation]) => [how, variation]);
}

/** Keeps about half of the items, and the same ones in every check. */
function isKept(seed: number, position: number): boolean {
  return createHash('sha256').update(`${seed} ${position}`).digest()[0]! % 2 === 0;
}
