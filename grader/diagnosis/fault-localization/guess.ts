/**
 * Guesses which function of a solution causes a failure, in a worker process. It compares the coverage of failing and
 * passing runs, and repeats the failing run with small changes of the solution's behaviour ("predicate switching":
 * Zhang, Gupta and Gupta, Locating faults through automated predicate switching, 2006).
 */
import { testById } from '#grader/catalogue/suites';
import { courseOfTask } from '#grader/worker/run-task';
import type { GuessResult, GuessTask } from '#grader/worker/task';
import type { Clue } from '#harness/report/story/clue';
import { assert } from '#kit/assert';
import { PARTS } from '#kit/parts';

import { type SwitchEffect, runOthers, trySwitches } from './evidence';
import type { Probe, ProbeKind } from './instrument';
import { ProbedSolution } from './probed-solution';
import { type Evidence, mainSuspect, rankProbes } from './rank';

/** A wrong guess is worse than none, so a function is named only with at least this probability. */
const PROBABILITY_MIN = 0.8;

/** A longer failing run gets no guess, because it cannot be repeated often enough. See `costSince` for the unit. */
const FAILING_COST_MAX = 400_000;

export async function guess(task: GuessTask, beats: Record<number, number>): Promise<GuessResult> {
  return { kind: 'guess', guess: await findSuspect(task, beats) };
}

async function findSuspect(task: GuessTask, beats: Record<number, number>): Promise<Clue | undefined> {
  const { seed, variation, stack } = task;
  const course = courseOfTask(task);
  const test = testById(task.testId, course);
  assert(test.kind === 'simulated', 'a test on real sockets has no guess');
  const part = PARTS.find(({ name }) => name === test.part)!;
  const solution = new ProbedSolution(task.folders, course, part.folder, beats);
  const failing = await solution.run({ test, seed, variation }, FAILING_COST_MAX);
  if (failing.result?.traceHash !== task.traceHash) return undefined;
  const others = await runOthers(solution, part, failing.input);
  const coverage: Evidence = { part, probes: solution.probes, failing, stack, others, effects: new Map() };
  const effects = await trySwitches(solution, failing, others, rankProbes(coverage));
  const suspect = mainSuspect({ ...coverage, effects });
  if (suspect === undefined || suspect.probability < PROBABILITY_MIN) return undefined;
  return clue(solution.probes[suspect.probe]!, effects.get(suspect.probe));
}

/** What the switch of each kind of probe does, as the end of a sentence. */
const SWITCHES: Readonly<Partial<Record<ProbeKind, string>>> = {
  effect: 'without this statement',
  true: 'if a condition here is false',
  false: 'if a condition here is true',
  equal: 'if equal values compare differently here',
  more: 'if a number here is larger by one',
  less: 'if a number here is smaller by one',
};

function clue({ kind, file, line, by }: Probe, effect: SwitchEffect | undefined): Clue {
  const place = { file, line, function: by };
  if (effect === 'curesAll') return { kind: 'guess', claim: `The run passes ${SWITCHES[kind]}.`, place };
  const claim = 'A comparison of failing and passing runs points to this function.';
  return { kind: 'guess', claim, place, isOfFunction: true };
}
