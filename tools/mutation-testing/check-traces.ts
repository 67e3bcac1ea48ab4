/** Checks that the failure of a mutant is a run that could have happened. The same run gives the kill. */
import { sep } from 'node:path';

import { testBudget } from '#grader/run/budgets';
import { describeDeath } from '#grader/run/explain/describe-death';
import type { GradePool } from '#grader/run/make-pool';
import type { PlannedTest } from '#grader/run/plan/plan';
import { TestRun } from '#grader/run/test-run';
import type { PartFolders } from '#grader/worker/task';
import { impossibleEventsIn, unknownNodesIn } from '#harness/trace/testing/check-trace';
import type { TraceEvent } from '#harness/trace/trace';
import { SPIN_CPU_SECONDS } from '#harness/workers/pool/protocol';

export interface TracedRun {
  /** It has no failure if the seed has passed, or if the cause may be the memory or the time of the kept events. */
  readonly run: TestRun;
  /** Missing if the run did not end. */
  readonly trace?: readonly TraceEvent[];
  /** What the oracle of traces has found, in the whole trace and in the part of it that a report shows. */
  readonly problems: readonly string[];
}

/** Runs the first seed of a plan once, and keeps its events. */
export async function runTraced(pool: GradePool, folders: PartFolders, plan: PlannedTest): Promise<TracedRun> {
  const { test, firstSeed: seed } = plan;
  const run = new TestRun(test, 1, testBudget(plan));
  const options = { maxEvents: 0, effort: 'brief', compares: true, skipsContracts: true } as const;
  const task = { kind: 'explain', testId: test.id, folders, seed, ...options } as const;
  const end = await pool.submit(task, { budget: run.budget }).end;
  if (end?.kind === 'died') {
    const isSolution = (file: string): boolean => Object.values(folders).some((path) => file.startsWith(path + sep));
    const failure = describeDeath(end.death, { isSolution, spinCpuSeconds: SPIN_CPU_SECONDS });
    if (failure.property === 'spinning' && failure.stack !== undefined) run.fail(seed, failure);
    return { run, problems: [] };
  }
  if (end?.kind !== 'done' || end.result.kind !== 'explain')
    return { run, problems: [`The run has failed: ${JSON.stringify(end)}`] };

  const { original: trace, explained } = end.result;
  if (explained === undefined) return { run, trace, problems: [] };
  run.fail(seed, explained);
  const shown = explained.part.events;
  const inReport = [...impossibleEventsIn(shown), ...unknownNodesIn(shown, trace)];
  const problems = [
    ...impossibleEventsIn(trace).map((problem) => `Impossible trace: ${problem}`),
    ...inReport.map((problem) => `Impossible report: ${problem}`),
  ];
  return { run, trace, problems };
}

/** The share of fewer mutants, such as those of one part in a sample, says too little. */
const GROUP_MIN = 30;

/**
 * One message for each part in which a fifth of the failures have no trace to check, as after an endless loop. A shard
 * may have few mutants of each part, so all parts together are judged too.
 */
export function missingTraces(results: readonly { readonly part: string; readonly hasTrace?: boolean }[]): string[] {
  const checked = results.filter(({ hasTrace }) => hasTrace !== undefined);
  const groups = Map.groupBy(checked, ({ part }) => part).set('all parts', checked);
  return [...groups].flatMap(([name, group]) => {
    const missing = group.filter(({ hasTrace }) => !hasTrace).length;
    if (group.length < GROUP_MIN || missing < group.length / 5) return [];
    return `${missing} of ${group.length} failures in ${name} have no trace. See hasTrace in the results of --json.`;
  });
}
