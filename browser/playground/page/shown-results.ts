import { applyGates, withoutGates } from '#grader/run/gates';

import type { GradeOutcome } from '../program/interface';

/** Merges the results of tests that ran again into the results of the full grade. */
export function withNewResults(all: GradeOutcome, again: GradeOutcome): GradeOutcome {
  const changed = new Map(again.result.tests.map((test) => [test.id, test]));
  const tests = applyGates(all.result.tests.map((test) => withoutGates(changed.get(test.id) ?? test)));
  const failures = Object.entries(all.failures).filter(([id]) => !changed.has(id));
  return {
    ...all,
    result: { ...all.result, tests, earned: tests.reduce((sum, { earned }) => sum + earned, 0) },
    failures: { ...Object.fromEntries(failures), ...again.failures },
    sample: again.sample,
    seconds: again.seconds,
  };
}

/** The id of the test to work on now: the first failing test in the recommended order. `undefined` if all pass. */
export function nextTest({ result, order }: GradeOutcome): string | undefined {
  const failed = new Set(result.tests.filter(({ verdict }) => verdict !== 'pass').map(({ id }) => id));
  return order.find((id) => failed.has(id));
}
