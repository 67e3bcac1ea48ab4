/** Finds the safety properties that the runs of a grade have violated. Without any, safety is unknown, not proved. */
import { Course } from '#grader/catalogue/course';
import { recordOf } from '#grader/catalogue/properties';
import { findTest } from '#grader/catalogue/suites';
import type { Cause } from '#harness/verdict/cause';
import type { Verdict } from '#harness/verdict/verdict';

/** The fields that the results of a grade and of a class have in common. */
interface Outcome {
  readonly id: string;
  readonly verdict: Verdict;
  readonly failure?: { readonly rule: string; readonly cause?: Cause };
}

/** Each property once, in the order of the tests. A broken clause does not count, because it may do no harm. */
export function unsafeProperties(tests: readonly Outcome[]): string[] {
  return [...new Set(tests.filter(violatesSafety).map(({ failure }) => failure!.rule))];
}

/** @param properties the result of `unsafeProperties`, which is not empty */
export function describeUnsafe(properties: readonly string[]): string {
  return `This solution is unsafe. A run has violated: ${properties.join(', ')}.`;
}

function violatesSafety({ id, verdict, failure }: Outcome): boolean {
  if (verdict !== 'violation' || failure === undefined || failure.cause?.kind === 'course rule') return false;
  const { safety } = recordOf(failure.rule);
  return safety === 'in simulation' ? isSimulation(id) : safety === 'always';
}

/** Only TypeKV's own tests count, because an instructor's test can use the name of a property for another check. */
function isSimulation(testId: string): boolean {
  const test = findTest(testId, new Course());
  return test?.kind === 'simulated' && test.method !== 'scripted';
}
