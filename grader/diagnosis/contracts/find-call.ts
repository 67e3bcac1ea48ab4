import { testById } from '#grader/catalogue/suites';
import { FEW_EVENTS, courseOfTask, newLoader, onStart } from '#grader/worker/run-task';
import type { CallResult, CallTask } from '#grader/worker/task';
import { clauseText } from '#harness/report/story/clue';
import { assert } from '#kit/assert';

import { CheckedSolution } from './checked-solution';

/** Repeats a run with contracts, and finds the call that a failure shows for a clause. It runs in a worker. */
export async function findCall(task: CallTask, beats: Record<number, number>): Promise<CallResult> {
  const { testId, folders, firstSeed: seed, variation, onlyPath, keepsOutput: keepEvents = false } = task;
  const course = courseOfTask(task);
  const test = testById(testId, course);
  assert(test.kind === 'simulated', 'only a simulated test has contracts');
  const solution = new CheckedSolution(folders, (compile) => newLoader(folders, course, compile), {
    countsCalls: true,
  });
  // These are the options of the run that the debugger sees, because describing an event can call the solution.
  const options = { seed, variation, onlyPath, keepEvents, keptMax: FEW_EVENTS, onStart, beats };
  const endsAt = (text: string): boolean => text === task.clause;
  // Only the whole run shows in which case the clause breaks last.
  const whole = await solution.run(test, options);
  const isMarked = whole.clues.some((clue) => endsAt(clauseText(clue)));
  const { brokenCall: call, clues } = isMarked ? whole : await solution.run(test, { ...options, endsAt });
  const [clause] = clues;
  const isFound = call !== undefined && clause?.kind === 'clause' && endsAt(clauseText(clause));
  return { kind: 'call', found: isFound ? { call, clause } : undefined };
}
