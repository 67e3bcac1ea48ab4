import type { FailureKind } from '#grader/run/explain/basic-first';
import { groupByReason } from '#grader/run/explain/reasons';
import type { TestResult } from '#grader/run/results';

/** The failed tests, grouped by their reason. The first test of the first group is the one to work on now. */
export function reasonsOf(failed: readonly TestResult[]): readonly (readonly TestResult[])[] {
  return groupByReason(failed, (test) => ({ ...kindOf(test), message: test.failure!.message }));
}

export function kindOf({ id, verdict, failure }: TestResult): FailureKind {
  return { testId: id, verdict, property: failure!.rule };
}

/**
 * The function in which the first failure happened, if each of the others happened in it, or in a function that it
 * called.
 */
export function commonFunction(first: TestResult, others: readonly TestResult[]): string | undefined {
  const [place] = functionsOf(first);
  return place !== undefined && others.every((test) => functionsOf(test).includes(place))
    ? place.split(' ', 1)[0]
    : undefined;
}

/**
 * The functions in the stack of a message, with their files: `rawGet labs/lab1/raw-api.ts`. Given code calls every
 * solution.
 */
function functionsOf({ failure }: TestResult): readonly string[] {
  const frames = [...failure!.message.matchAll(/^\s+at (?:async )?([\w$.]+) \((.+?)(?::\d+)+\)$/gm)];
  return frames.map(([, name, file]) => `${name} ${file}`).filter((place) => !/ cluster[\\/]/.test(place));
}
