/** The part of a trial that runs in a worker. */
import { createHash } from 'node:crypto';

import { testById } from '#grader/catalogue/suites';
import { ProbedSolution } from '#grader/diagnosis/fault-localization/probed-solution';
import { courseOfTask, forStudent } from '#grader/worker/run-task';
import type { TrialResult, TrialTask } from '#grader/worker/task';
import type { TraceEvent } from '#harness/trace/trace';
import { assert } from '#kit/assert';

/** Consecutive trials mostly run the same code, and inserting its probes takes longer than a run. */
let last: { readonly code: string; readonly solution: ProbedSolution } | undefined;

export async function runTrial(task: TrialTask, beats: Record<number, number>): Promise<TrialResult> {
  const { folders, probed, edit, seed, variation, costMax, hashesEffects: keepEvents } = task;
  const course = courseOfTask(task);
  const test = testById(task.testId, course);
  assert(test.kind === 'simulated', 'a trial needs a simulated test');
  const code = JSON.stringify([folders, probed, edit]);
  if (last?.code !== code) last = { code, solution: new ProbedSolution(folders, course, probed, beats, edit) };
  const { solution } = last;
  const { outcome, result, hits, cost } = await solution.run({ test, seed, variation, keepEvents }, costMax);
  const probes = edit === undefined ? [...hits.keys()].map((id) => solution.probes[id]!) : [];
  const details = task.hasDetails === true && {
    failure: result?.failure && forStudent(result.failure, task),
    plan: result && { faults: result.faults, operations: result.operations },
    shared: result?.sharedObject && {
      value: result.sharedObject.value,
      place: result.sharedObject.stack.map((frame) => test.origin?.placeOf(frame)).find((place) => place !== undefined),
    },
  };
  return {
    ...details,
    ...(keepEvents === true && { effectsHash: result && hashEffects(result.trace) }),
    kind: 'trial',
    outcome: outcome === 'failed' ? (result?.failure?.verdict ?? 'crash') : outcome === 'cut' ? 'cut' : 'pass',
    cost,
    lines: [...new Set(probes.map(({ file, line }) => `${file}:${line}`))],
  };
}

/**
 * A hash of the events of a run that a fault changes only if it hits something. The hash of the trace would not do,
 * because it includes the pause of a node that has nothing to do.
 */
export function hashEffects(trace: readonly TraceEvent[]): string {
  const hash = createHash('sha256');
  for (const event of trace.filter(({ kind }) => kind !== 'pause' && kind !== 'resume'))
    hash.update(JSON.stringify(event, (_, value: unknown) => (typeof value === 'bigint' ? String(value) : value)));
  return hash.digest('hex');
}
