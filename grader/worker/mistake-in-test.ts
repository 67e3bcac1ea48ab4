/** Tells a mistake in an instructor's test from one in the solution. */
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { isGivenFile } from '#harness/trace/stack-frame';
import type { CauseKind } from '#harness/verdict/cause';
import { type Failure, MISTAKE_IN_TEST } from '#harness/verdict/verdict';
import { isBelow } from '#server/system/paths';

/** The errors that JavaScript throws by itself. */
const PROGRAMMING_ERRORS: readonly CauseKind[] = ['programming error', 'missing function', 'missing export'];

/**
 * Replaces a failure with "no verdict" if the test's own code, or a helper that it has called, has caused a programming
 * error. A test fails a run with `check`, so any other error of it counts, too, except a failed
 * assertion. `undefined` for any other failure, and for a test of TypeKV itself.
 *
 * @param solution the folders and helper files of the solution
 */
export function mistakeInTest(
  { origin }: Pick<SimulatedTest, 'origin'>,
  { verdict, property, message, cause, error, stack = [] }: Failure,
  solution: readonly string[],
): Failure | undefined {
  if (origin === undefined) return undefined;
  if (property === MISTAKE_IN_TEST) {
    const place = stack.map((frame) => origin.placeOf(frame)).find((found) => found !== undefined) ?? origin.place();
    return { verdict, property, message: `The test is wrong at ${place}: ${message}.\nIts author must correct it.` };
  }
  const isOfFrozenData = property === 'unmodified input';
  const isProgrammingError = verdict === 'crash' && cause !== undefined && PROGRAMMING_ERRORS.includes(cause.kind);
  const isThrown = verdict === 'crash' && ['exception', 'unhandled rejection'].includes(property);
  if (!isOfFrozenData && !isProgrammingError && !isThrown) return undefined;
  const what = isOfFrozenData ? 'it has changed frozen data' : (cause?.error ?? error ?? message);
  for (const frame of stack) {
    const place = origin.placeOf(frame);
    if (place !== undefined) return { verdict: 'unknown', property: MISTAKE_IN_TEST, message: advice(place, what) };
    if (isGivenFile(frame.file) || solution.some((path) => isBelow(path, frame.file))) break;
  }
  return undefined;
}

function advice(place: string, error: string): string {
  return (
    `The test has failed at ${place} (${error}).\n` +
    'Its author must correct it. If the reference passes, the test relies on a result or a message of the solution ' +
    'without checking it.'
  );
}
