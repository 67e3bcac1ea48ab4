import type { Course } from '#grader/catalogue/course';
import { workloadsOf } from '#grader/catalogue/suites';
import type { RememberedResults } from '#grader/result-cache/remembered-results';
import { costsBudget } from '#grader/run/budgets';
import { testResult } from '#grader/run/collect';
import { omit, optionalAsync } from '#grader/run/explain/omissions';
import type { GradedCode } from '#grader/run/explain/replay-command';
import type { GradePool } from '#grader/run/make-pool';
import type { PlannedTest, Selection } from '#grader/run/plan/plan';
import type { PartCosts, TestResult } from '#grader/run/results';
import { runTests } from '#grader/run/run-tests';
import type { TestRun } from '#grader/run/test-run';
import type { PartFolders } from '#grader/worker/task';

import { findAdvice, findGain } from './advice';

export interface MeasureOptions {
  readonly pool: GradePool;
  readonly folders: PartFolders;
  readonly code: GradedCode;
  /** Has the measurements of earlier grades. Default: all workloads run. */
  readonly known?: Pick<RememberedResults, 'of'> | undefined;
  /** Gets the new measurements. Default: they are not saved. */
  readonly cache?: Pick<RememberedResults, 'save'>;
}

/** The runs that measure the costs of these parts. */
export function planWorkloads(parts: readonly string[], course: Course): readonly PlannedTest[] {
  return parts.flatMap((name) => workloadsOf({ name }, course)).map(({ test }) => ({ test, firstSeed: 1, seeds: 1 }));
}

/**
 * The parts that have passed all their tests. Hidden tests are ignored, so that advice reveals nothing about them.
 *
 * @param remembered the tests that did not run, because they passed before
 */
export function findPassedParts(
  { tests }: Pick<Selection, 'tests'>,
  runs: readonly TestRun[],
  remembered: ReadonlySet<string> = new Set(),
): readonly string[] {
  const passed = new Set([...remembered, ...runs.filter((run) => run.verdict() === 'pass').map(({ test }) => test.id)]);
  const visible = tests.map(({ test }) => test).filter(({ origin }) => origin?.isHidden !== true);
  const failed = new Set(visible.filter(({ id }) => !passed.has(id)).map(({ part }) => part));
  return [...new Set(visible.map(({ part }) => part))].filter((part) => !failed.has(part));
}

/**
 * Runs the workloads of the parts, and compares their costs with the reference's. A workload that fails, crashes or
 * uses up the budget gives no advice, and has no other effect.
 *
 * @returns the advice and the gains of each part that has some
 */
export async function measureCosts(
  parts: readonly string[],
  options: MeasureOptions,
): Promise<ReadonlyMap<string, PartCosts>> {
  return (await optionalAsync('costs', () => measure(parts, options))) ?? new Map();
}

async function measure(
  parts: readonly string[],
  { pool, folders, code, known, cache }: MeasureOptions,
): Promise<ReadonlyMap<string, PartCosts>> {
  const { course } = code;
  const plans = planWorkloads(parts, course);
  const remembered = plans.flatMap((plan) => known?.of(plan) ?? []);
  const waiting = plans.filter(({ test }) => remembered.every(({ id }) => id !== test.id));
  const runs = await runTests(pool, folders, waiting, { course, confirm: false, budget: costsBudget() });
  const measured = runs.map((run) => testResult(run, { code, reportOf: () => null }));
  for (const { failure } of measured) {
    // An endless loop of the solution can also end as an internal error, but it has a cause.
    if (failure?.rule === 'internal error' && failure.cause === undefined)
      omit({ stage: 'costs', reason: failure.message });
  }
  if (waiting.length > 0) cache?.save(waiting, measured);
  const results = [...remembered, ...measured];
  const found = parts.map((part) => [part, summarize(part, results, course)] as const);
  return new Map(found.filter(([, { costs, gains }]) => costs !== undefined || gains !== undefined));
}

/** Only the first workload that costs too much gives advice. */
function summarize(name: string, results: readonly TestResult[], course: Course): PartCosts {
  const measured = workloadsOf({ name }, course).flatMap((workload) => {
    const result = results.find(({ id }) => id === workload.test.id);
    return result?.verdict === 'pass' ? [{ workload, figures: result.figures ?? {} }] : [];
  });
  const [costs] = measured.flatMap(({ workload, figures }) => findAdvice(workload, figures) ?? []);
  const gains = measured.flatMap(({ workload, figures }) => findGain(workload, figures) ?? []);
  return { ...(costs && { costs }), ...(gains.length > 0 && { gains }) };
}
