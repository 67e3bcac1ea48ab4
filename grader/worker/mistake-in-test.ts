/** Tells a mistake in an instructor's test from one in the solution. */
import { placeInExtraTest } from '#grader/catalogue/extra-tests';
import { isGivenFile } from '#harness/trace/stack-frame';
import type { CauseKind } from '#harness/verdict/cause';
import type { Failure } from '#harness/verdict/verdict';
import { isBelow } from '#server/system/paths';

/** The property of such a failure. */
export const MISTAKE_IN_TEST = 'error in the test';

/** The errors that JavaScript throws by itself. A test may throw any other error on purpose, as `node:assert` does. */
const PROGRAMMING_ERRORS: readonly CauseKind[] = ['programming error', 'missing function', 'missing export'];

/**
 * Replaces a failure with "no verdict" if the test's own code, or a helper that it has called, has caused a programming
 * error. `undefined` for any other failure.
 *
 * @param solution the folders and helper files of the solution
 */
export function mistakeInTest(
  { verdict, property, cause, stack = [] }: Failure,
  solution: readonly string[],
): Failure | undefined {
  const isOfFrozenData = property === 'unmodified input';
  const isProgrammingError = verdict === 'crash' && cause !== undefined && PROGRAMMING_ERRORS.includes(cause.kind);
  if (!isOfFrozenData && !isProgrammingError) return undefined;
  const error = cause?.error ?? 'it has changed frozen data';
  for (const frame of stack) {
    const place = placeInExtraTest(frame);
    if (place !== undefined) return { verdict: 'unknown', property: MISTAKE_IN_TEST, message: advice(place, error) };
    if (isGivenFile(frame.file) || solution.some((path) => isBelow(path, frame.file))) break;
  }
  return undefined;
}

function advice(place: string, error: string): string {
  return (
    `The instructor's test has failed at ${place} (${error}).\n` +
    'Its author must correct it. If the reference passes, the test uses a result of the solution without checking it.'
  );
}
