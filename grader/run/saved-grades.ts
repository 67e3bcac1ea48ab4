import { SolutionCache } from '#grader/result-cache/solution-cache';
import { isRecord } from '#harness/workers/pool/protocol';

import { compareGrades } from './compare-grades';
import type { GradeResults, PartResult } from './results';
import type { Solution } from './plan/solution';

/** The best complete grade of one part. */
interface SavedGrade {
  readonly result: PartResult;
}

/**
 * Stores the best complete grade of each part of a solution in `.cache/grades/`, to show the difference to a new grade.
 * The best grade is a better baseline than the last, which may be of code that did not compile. Of equal grades the
 * newest wins. Only grades of all tests with their default seeds are saved. Grades with different assumed parts are
 * stored separately.
 */
export class SavedGrades {
  private readonly cache: SolutionCache<SavedGrade>;
  private readonly grades: Record<string, SavedGrade>;
  private readonly assumed: string;

  constructor(solution: Solution, assumed: ReadonlySet<string>) {
    this.cache = new SolutionCache('grades', solution, isSavedGrade);
    this.grades = this.cache.read();
    this.assumed = [...assumed].sort().join();
  }

  /** Returns the best saved grade of a part, even if the solution has changed since then. */
  best(part: string): PartResult | undefined {
    return this.grades[this.key(part)]?.result;
  }

  save({ parts }: GradeResults): void {
    for (const part of parts)
      if (!part.assumed && this.isBest(part)) this.grades[this.key(part.part)] = { result: withoutFailures(part) };
    this.cache.write(this.grades);
  }

  /**
   * Whether this grade is at least as good as the saved one. Only tests that both grades have are compared, because a
   * later release may have other tests.
   */
  private isBest(part: PartResult): boolean {
    const best = this.best(part.part);
    if (best === undefined) return true;
    return part.tests.every(({ verdict }) => verdict !== 'unknown') && compareGrades(best, part).points >= 0;
  }

  private key(part: string): string {
    return this.assumed === '' ? part : `${part} with ${this.assumed} assumed`;
  }
}

function isSavedGrade({ result }: Readonly<Record<string, unknown>>): boolean {
  const isTest = (test: unknown): boolean =>
    isRecord(test) &&
    typeof test['id'] === 'string' &&
    Number.isFinite(test['earned']) &&
    Number.isFinite(test['points']);
  return isRecord(result) && Array.isArray(result['tests']) && result['tests'].every(isTest);
}

/** Strips the failure details, because comparing grades needs only verdicts and points. */
function withoutFailures(part: PartResult): PartResult {
  return { ...part, tests: part.tests.map(({ failure: _, ...test }) => test) };
}
