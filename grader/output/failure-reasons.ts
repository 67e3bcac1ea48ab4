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
