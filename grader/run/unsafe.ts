/** Finds the failures that show that a solution is unsafe. Without any, safety is unknown, not proved. */
import { EDITION } from '#grader/catalogue/course';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { findTest } from '#grader/catalogue/suites';
import type { Cause } from '#harness/verdict/cause';
import type { Failure, Verdict } from '#harness/verdict/verdict';

import { SAFETY_PROPERTIES } from './safety-names';

/** The fields that the results of a grade and of a class have in common. */
interface Outcome {
  readonly id: string;
  readonly verdict: Verdict;
  readonly failure?: { readonly rule: string; readonly unsafe?: boolean };
}

/** Whether a failure of this test shows harm. The failed check decides that: see `Diagnosis.unsafe`. */
export function showsHarm(test: GradedTest, { verdict, property, cause, unsafe }: Failure): boolean {
  if (verdict !== 'violation' || isCourseRule(cause)) return false;
  const isOfInstructor = test.origin !== undefined;
  return isOfInstructor ? SAFETY_PROPERTIES.has(property) : unsafe === true;
}

/** Code that breaks a rule of this course is correct in another system. */
export function isCourseRule(cause: Cause | undefined): boolean {
  return cause?.kind === 'course rule';
}

function isUnsafe({ verdict, failure }: Outcome): boolean {
  return verdict === 'violation' && failure?.unsafe === true;
}

/** The properties whose violations show harm: each once, in the order of the tests. */
export function unsafeProperties(tests: readonly Outcome[]): string[] {
  return [...new Set(tests.filter(isUnsafe).map(({ failure }) => failure!.rule))];
}

/**
 * Says that the solution is unsafe, and names a test that shows it. Empty if no test does. A scripted test may see
 * only the broken rule, such as a missing sync. So a simulation that violates the same property is preferred: there, a
 * crash has lost the write.
 *
 * @param nameOf how the reader finds a test. Default: by its id
 */
export function describeUnsafe<Test extends Outcome>(
  tests: readonly Test[],
  nameOf = (test: Test): string => test.id,
): string[] {
  const first = tests.find(isUnsafe);
  if (first === undefined) return [];
  const alike = tests.filter((test) => isUnsafe(test) && test.failure!.rule === first.failure!.rule);
  const shown = alike.find(({ id }) => isSimulation(id)) ?? first;
  const properties = unsafeProperties(tests).join(', ');
  return [`This solution is unsafe. A run has violated: ${properties}.\nThe test ${nameOf(shown)} shows the harm.`];
}

function isSimulation(id: string): boolean {
  const test = findTest(id, EDITION);
  return test?.kind === 'simulated' && test.method === 'simulation';
}
