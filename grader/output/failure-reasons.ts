import type { Course } from '#grader/catalogue/course';
import type { FailureKind } from '#grader/run/explain/basic-first';
import { groupByReason } from '#grader/run/explain/reasons';
import type { GradeResults, TestResult } from '#grader/run/results';

export function failedTests({ parts }: GradeResults): readonly TestResult[] {
  return parts.flatMap(({ tests }) => tests).filter(({ failure }) => failure !== undefined);
}

/** The failed ones of `tests`, grouped by their reason. The first test of the first group is the one to work on. */
export function reasonsOf(tests: readonly TestResult[], course: Course): readonly (readonly TestResult[])[] {
  return groupByReason(
    tests.filter(({ failure }) => failure !== undefined),
    (test) => ({ ...test.failure!, ...kindOf(test), clause: test.failure!.clause?.text }),
    course,
  );
}

export function kindOf({ id, verdict, failure }: TestResult): FailureKind {
  return { testId: id, verdict, property: failure!.rule };
}

/**
 * Returns the function in which the first failure happened, provided that this function is also in the stack of every
 * other failure.
 */
export function commonFunction(first: TestResult, others: readonly TestResult[]): string | undefined {
  const [place] = functionsOf(first);
  return place !== undefined && others.every((test) => functionsOf(test).includes(place))
    ? place.split(' ', 1)[0]
    : undefined;
}

/** Lists the named functions in a failure's stack, with their files: `rawGet labs/lab1/raw-api.ts`. */
function functionsOf({ failure }: TestResult): readonly string[] {
  const frames = (failure!.stack ?? []).filter(({ name }) => /^[\w$.]+$/.test(name));
  return frames.map(({ name, file }) => `${name} ${file}`);
}
