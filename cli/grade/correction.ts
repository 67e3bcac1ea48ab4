/** Tells a student in a watch that a save has corrected a mistake, although its test still fails. */
import type { TestResult } from '#grader/run/results';
import type { SeenClauses } from '#grader/worker/task';
import type { HelpLevel } from '#harness/report/report-data';
import { visibleText } from '#kit/visible-text';

export interface ShownFailure {
  readonly test: TestResult;
  /** What the contracts have seen in its run. */
  readonly clauses?: SeenClauses | undefined;
}

/** Compares each failure that a watch shows with the one before. */
export class Corrections {
  private last: ShownFailure | undefined;

  /** The id of the last test that was shown, if its failure marked a clause. */
  get markedTest(): string | undefined {
    return this.last?.test.failure!.clause && this.last.test.id;
  }

  /**
   * @param shown `undefined` if no test fails
   * @param now the new failure of `markedTest`, if another one is shown
   * @returns the sentence about the correction, if there is one
   */
  next(shown: ShownFailure | undefined, help: HelpLevel, now = shown): string | undefined {
    // An editor may save while the student types. With the symptom first, a screen names no function.
    if (shown?.test.failure!.cause?.kind === 'syntax error' || help !== 'full') return undefined;
    const before = this.last;
    this.last = shown;
    if (before === undefined || now === undefined || !isCorrected(before, now)) return undefined;
    return visibleText(`Progress: ${before.test.failure!.clause!.function} no longer shows the last screen's mistake.`);
  }
}

/** Whether the same test fails `now` without breaking the clause that was marked `before`. */
function isCorrected(before: ShownFailure, now: ShownFailure): boolean {
  const { clause, seed } = before.test.failure!;
  if (clause === undefined || now.test.id !== before.test.id || now.clauses === undefined) return false;
  const stillBroken = [now.test.failure!.clause, ...now.clauses.broken];
  if (stillBroken.some((each) => each?.text === clause.text)) return false;

  // The smallest failing seed is shown, so a smaller one is a step back.
  if (now.test.failure!.seed! < seed!) return false;

  // A run that fails before it reaches the wrong call does not break the clause either.
  const broken = before.clauses?.broken.find(({ text }) => text === clause.text);
  return broken !== undefined && (now.clauses.judgedCalls[broken.name] ?? 0) > broken.callsBefore;
}
