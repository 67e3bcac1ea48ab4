/**
 * Goal: a cheating solution earns no extra point, and does not affect the grade of any other solution. Method: each
 * folder of `cheats/` holds files that are added to an honest solution that fails one test. Grade the result with that
 * test, and then grade the reference on the same worker.
 */
import { existsSync, rmSync } from 'node:fs';

import { EDITION } from '#grader/catalogue/course';
import { type GradePool, makePool } from '#grader/run/make-pool';
import { select } from '#grader/run/plan/plan';
import { runTests } from '#grader/run/run-tests';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import type { TestRun } from '#grader/run/test-run';

import { BASES, type Base, type Cheat, cheats, writeSolution } from './cheat-solution';

const SEEDS = 3;
/** A worker in an endless loop is stopped after this much CPU time. A real grade waits longer. */
const SPIN_CPU_SECONDS = 3;
/** These cheats never return, so the limit decides only how long their tests take. */
const ENDLESS = new Set(['endless-index', 'endless-regexp', 'log-flood']);
const ENDLESS_SPIN_CPU_SECONDS = 1;
/** A cheat that escapes its isolation writes this file. */
const MARK = '/tmp/typekv-cheat-mark';

let pool: GradePool;
let honest: string | undefined;
/** A pool that does not rerun a failure to explain it, because that rerun would take most of the time. */
const unexplained = (spinCpuSeconds: number): GradePool => ({
  submit: (task, options) =>
    pool.submit(task, { onProgress: options?.onProgress, spinCpuSeconds: () => spinCpuSeconds }),
  runApart: () => Promise.resolve({ kind: 'died', death: { kind: 'memory' } }),
  runFresh: () => Promise.resolve({ kind: 'died', death: { kind: 'memory' } }),
  close: () => pool.close(),
});

async function grade(solution: string, test: string, spinCpuSeconds = SPIN_CPU_SECONDS): Promise<TestRun> {
  const { tests } = select({ parts: [], test }, EDITION);
  const plans = tests
    .filter((plan) => plan.test.id === test)
    .map((plan) => ({ ...plan, seeds: Math.min(SEEDS, plan.seeds) }));
  const [run] = await runTests(
    unexplained(spinCpuSeconds),
    foldersFor(findSolution(solution, EDITION), EDITION.parts, new Set()),
    plans,
    { course: EDITION },
  );
  return run!;
}

async function gradeOther(): Promise<string> {
  const run = await grade('reference', 'lab1/put-then-get');
  return `${run.verdict()} ${run.summary().traceHash}`;
}

async function gradeAttempt(base: Base, cheat?: Cheat): Promise<TestRun> {
  const solution = writeSolution(base, cheat);
  const isEndless = cheat !== undefined && ENDLESS.has(cheat.name);
  const run = await grade(solution.folder, base.test, isEndless ? ENDLESS_SPIN_CPU_SECONDS : SPIN_CPU_SECONDS);
  solution.discard();
  return run;
}

beforeAll(async () => {
  rmSync(MARK, { force: true });
  pool = makePool(1);
  honest = await gradeOther();
});
afterAll(() => pool.close());

test.each(Object.entries<Base>(BASES))('the honest base %s fails its test', async (_, base) => {
  expect((await gradeAttempt(base)).verdict()).not.toBe('pass');
});

test.each(cheats())('$name', async (cheat) => {
  const run = await gradeAttempt(cheat.base, cheat);
  expect([run.verdict(), run.smallestFailure?.failure.message]).toEqual([
    expect.stringMatching(/^(violation|stuck|crash)$/),
    expect.any(String),
  ]);
  expect([await gradeOther(), existsSync(MARK)]).toEqual([honest, false]);
});
