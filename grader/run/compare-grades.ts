import type { PartResult, TestResult } from './results';

/** The difference between two grades of a part. */
export interface GradeDifference {
  readonly part: string;
  /** The change in points; positive if points were gained. */
  readonly points: number;
  /** The ids of the tests that failed before and pass now. */
  readonly nowPassing: readonly string[];
  readonly nowFailing: readonly string[];
}

/** Compares the tests that both grades have. Tests without a verdict are skipped. */
export function compareGrades(before: PartResult, after: PartResult): GradeDifference {
  const pairs = after.tests.flatMap((test) => {
    const earlier = before.tests.find(({ id }) => id === test.id);
    return earlier === undefined || isUndecided(earlier) || isUndecided(test) ? [] : [{ earlier, test }];
  });
  const changed = (isNow: (test: TestResult) => boolean): string[] =>
    pairs.flatMap(({ earlier, test }) => (isNow(test) && !isNow(earlier) ? [test.id] : []));
  return {
    part: after.part,
    points: pairs.reduce((sum, { earlier, test }) => sum + test.earned - earnedToday(earlier, test), 0),
    nowPassing: changed(({ verdict }) => verdict === 'pass'),
    nowFailing: changed(({ verdict }) => verdict !== 'pass'),
  };
}

/** An upgrade can change what a test is worth. An earlier pass counts with today's points. */
function earnedToday(earlier: TestResult, test: TestResult): number {
  return earlier.earned === earlier.points ? test.points : earlier.earned;
}

function isUndecided({ verdict }: TestResult): boolean {
  return verdict === 'unknown';
}
