/** The part of a trial that runs in a worker. */
import { testById } from '#grader/catalogue/suites';
import { ProbedSolution } from '#grader/guess/probed-solution';
import { courseOfTask, forStudent } from '#grader/worker/run-task';
import type { TrialResult, TrialTask } from '#grader/worker/task';
import { assert } from '#kit/assert';

/** Consecutive trials mostly run the same code, and inserting its probes takes longer than a run. */
let last: { readonly code: string; readonly solution: ProbedSolution } | undefined;

export async function runTrial(task: TrialTask, beats: Record<number, number>): Promise<TrialResult> {
  const { folders, probed, edit, seed, variation, costMax } = task;
  const test = testById(task.testId, courseOfTask(task));
  assert(test.kind === 'simulated', 'a trial needs a simulated test');
  const code = JSON.stringify([folders, probed, edit]);
  if (last?.code !== code) last = { code, solution: new ProbedSolution(folders, probed, beats, edit) };
  const { solution } = last;
  const { outcome, result, hits, cost } = await solution.run({ test, seed, variation }, costMax);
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
    kind: 'trial',
    outcome: outcome === 'failed' ? (result?.failure?.verdict ?? 'crash') : outcome === 'cut' ? 'cut' : 'pass',
    cost,
    lines: [...new Set(probes.map(({ file, line }) => `${file}:${line}`))],
  };
}
