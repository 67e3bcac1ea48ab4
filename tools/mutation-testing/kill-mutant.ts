import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { SUITES } from '#grader/catalogue/course-part';
import { givenPathsOf, mutatedPartsOf } from '#grader/mutants/inject-mutant';
import type { KnownKill } from '#grader/mutants/known-kills';
import type { Mutant } from '#grader/mutants/mutants';
import type { GradePool } from '#grader/run/make-pool';
import { type PlannedTest, select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import { showsHarm } from '#grader/run/unsafe';
import { OVERLAY, type PartFolders } from '#grader/worker/task';

import { type TracedRun, runTraced } from './check-traces';

/** The result of one mutant, in the format of `--json`. */
export interface ZooResult {
  /** The part whose tests are graded. */
  readonly part: string;
  /** The mutant's name. */
  readonly bug: string;
  /** The mutant was killed. */
  readonly caught: boolean;
  /** The tests that killed the mutant. Without `--all`, this has only the first one. */
  readonly by: readonly string[];
  /** The tests in `by` that have shown harm, so that a grade calls the mutant unsafe. */
  readonly unsafe: readonly string[];
  /** The property that the first test found violated. `null` if the mutant survived. */
  readonly rule: string | null;
  /** The seed that killed the mutant. `null` for a test on real sockets, and if the mutant survived. */
  readonly seed: number | null;
  /** The virtual time of the test that killed the mutant. */
  readonly virtualSeconds: number;
  /** The number of events in the shrunk run. Measured only with `--shrink`. */
  readonly eventsShrunk: number | null;
  /** CPU time of confirming and shrinking the failure. Measured by `--shrink`. */
  readonly shrinkSeconds: number;
  /** CPU time of all runs of the mutant. */
  readonly cpuSeconds: number;
  /** Whether the failure has left a trace to check. Only with `--quick`, for the written mutants of labs 1 to 6. */
  readonly hasTrace?: boolean;
  /** Why the mutant has no valid result: an edit does not apply, its trace is impossible, or an internal error. */
  readonly broken?: string;
}

/** The result of a mutant that no test has killed yet. */
export function survived({ part, name }: Mutant): ZooResult {
  return {
    part,
    bug: name,
    caught: false,
    by: [],
    unsafe: [],
    rule: null,
    seed: null,
    virtualSeconds: 0,
    eventsShrunk: null,
    shrinkSeconds: 0,
    cpuSeconds: 0,
  };
}

export interface KillOptions {
  readonly pool: GradePool;
  /** The folder that `injectMutant` has written. It needs only the parts that the mutant changes. */
  readonly folder: string;
  /**
   * The folder of the other parts. All mutants share it, because a worker reuses compiled and optimized code only for
   * files with the same path.
   */
  readonly reference: string;
  /** The test and the seed that are recorded as killing this mutant. If given, only they are run. */
  readonly known: KnownKill | undefined;
  /** With `known`: check the trace of the failure too, if the mutant belongs to labs 1 to 6. Default: false. */
  readonly checksTraces?: boolean;
  /** Whether to continue after the first test that kills the mutant, to find all tests that do. */
  readonly all: boolean;
  /** With `all`: stop at the first test that shows harm. Default: false. */
  readonly untilUnsafe?: boolean;
  /** Shrink the failing run. */
  readonly shrink: boolean;
  /** Chooses the runs and their order, given the tests of the mutant's part. Default: the order of the catalogue. */
  readonly order?: (tests: readonly PlannedTest[], mutant: Mutant) => readonly PlannedTest[];
}

/** Grades the mutant's part, test by test, until one test kills it. */
export async function killMutant(
  mutant: Mutant,
  { pool, folder, reference, known, checksTraces = false, all, untilUnsafe = false, shrink, order }: KillOptions,
): Promise<ZooResult> {
  const { tests } = select({ parts: [mutant.part] }, EDITION, SUITES);
  const unloaded = new Set(givenPathsOf(mutant));
  const folders = mutantFolders(mutant, folder, reference);
  const plans = known === undefined ? (order?.(tests, mutant) ?? tests) : replayPlans(tests, known);
  let result = survived(mutant);
  if (checksTraces && /^lab[1-6]/.test(mutant.part)) {
    result = { ...result, hasTrace: false };
    if (plans[0]?.test.kind === 'simulated') result = withTrace(result, await runTraced(pool, folders, plans[0]));
    // If the traced run has given no verdict, a run without kept events decides.
    if (result.caught || result.broken !== undefined || result.hasTrace === true) return result;
  }
  for (const plan of plans) {
    // Rerun a failure in another process to confirm it only if it is to be shrunk. Otherwise this is unnecessary,
    // because a later run with `--quick` repeats every recorded failure in a new process.
    const [run] = await runTests(pool, folders, [plan], { course: EDITION, confirm: shrink });
    for (const path of run!.overlaid) unloaded.delete(path);
    result = withRun(result, run!);
    if (result.broken !== undefined || (result.caught && !all)) break;
    if (untilUnsafe && result.unsafe.length > 0) break;
  }
  if (result.caught || result.broken !== undefined || unloaded.size === 0) return result;
  const broken =
    `No store and no SQL node loads ${[...unloaded].join(', ')} in this suite, so the change has no effect. ` +
    'Mutate a file that they load.';
  return { ...result, broken };
}

/** The folders in which a worker finds the mutated solution. See `KillOptions` for the parameters. */
function mutantFolders(mutant: Mutant, folder: string, reference: string): PartFolders {
  const { parts } = select({ parts: [mutant.part] }, EDITION, SUITES);
  const mutated = mutatedPartsOf(mutant);
  const unchanged = Object.entries(foldersFor({ name: reference, folder: reference }, parts, new Set()));
  return {
    ...Object.fromEntries(
      unchanged.map(([part, path]) => [part, mutated.includes(part) ? join(folder, 'reference', part) : path]),
    ),
    ...(givenPathsOf(mutant).length > 0 && { [OVERLAY]: folder }),
  };
}

/** The run that repeats a recorded kill. Empty if its test does not exist any more. */
export function replayPlans(tests: readonly PlannedTest[], { test: id, seed }: KnownKill): PlannedTest[] {
  const plans = tests.filter(({ test }) => test.id === id);
  return plans.map((plan) => (seed === null ? plan : { ...plan, firstSeed: seed, seeds: 1, expectsFailure: true }));
}

/** One mistake in the recording can make thousands of events impossible. */
const LISTED_PROBLEMS_MAX = 3;

function withTrace(result: ZooResult, { run, trace, problems }: TracedRun): ZooResult {
  return {
    ...withRun(result, run),
    virtualSeconds: Math.round((trace?.at(-1)?.at ?? 0) / 1000) / 1000,
    hasTrace: trace !== undefined,
    ...(problems.length > 0 && { broken: problems.slice(0, LISTED_PROBLEMS_MAX).join('\n') }),
  };
}

/** Adds a test's run to the result. The property, seed and time are those of the first test that killed the mutant. */
function withRun(before: ZooResult, run: TestRun): ZooResult {
  const result = { ...before, cpuSeconds: before.cpuSeconds + run.budget.usedSeconds };
  if (run.smallestFailure === undefined) return result;
  const { seed, failure } = run.smallestFailure;
  // An internal error is not a kill.
  if (failure.verdict === 'unknown') return { ...result, broken: failure.message };
  const unsafe = showsHarm(run.test, failure) ? [...result.unsafe, run.test.id] : result.unsafe;
  if (result.caught) return { ...result, by: [...result.by, run.test.id], unsafe };
  const isReal = run.test.kind === 'real';
  const { virtualSeconds } = run.summary();
  const eventsShrunk = run.explanation?.eventsShrunk ?? null;
  return {
    ...result,
    caught: true,
    by: [run.test.id],
    unsafe,
    rule: failure.property,
    seed: isReal ? null : seed,
    virtualSeconds,
    eventsShrunk,
    shrinkSeconds: run.explainSeconds,
  };
}
