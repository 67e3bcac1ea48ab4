/** Tells a mistake in an instructor's test from one in the solution. */
import { placeInExtraTest } from '#grader/catalogue/extra-tests';
import { isGivenFile, stackFramesIn } from '#harness/trace/stack-frame';
import type { Failure } from '#harness/verdict/verdict';
import { isBelow } from '#server/system/paths';

/** The property of such a failure. */
export const MISTAKE_IN_TEST = 'error in the test';

/** The errors that JavaScript throws by itself. A test may throw any other error on purpose, as `node:assert` does. */
const PROGRAMMING_ERROR = /^(?:Type|Reference|Range|Syntax)Error: .*/m;

/**
 * Replaces a failure with "no verdict" if the test's own code, or a helper that it has called, has caused a programming
 * error. `undefined` for any other failure.
 *
 * @param solution the folders and helper files of the solution
 */
export function mistakeInTest(
  { verdict, property, message }: Failure,
  solution: readonly string[],
): Failure | undefined {
  const isOfFrozenData = property === 'unmodified input';
  const [error] = isOfFrozenData ? ['it has changed frozen data'] : (PROGRAMMING_ERROR.exec(message) ?? []);
  if (error === undefined || (verdict !== 'crash' && !isOfFrozenData)) return undefined;
  for (const frame of stackFramesIn(message)) {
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
