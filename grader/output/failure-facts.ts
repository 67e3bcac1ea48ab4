/**
 * Collects what is known about a failed test, for `failureView`. The playground's page imports this file, so it imports
 * nothing that needs Node.
 */
import type { FailedClause, TestResult } from '#grader/run/results';
import type { FailureFacts } from '#harness/report/failure-view';
import type { FailureReport, HelpLevel } from '#harness/report/report-data';
import type { BrokenClause } from '#harness/report/story/clue';

/** What a report knows about a failure in addition to the test's result. */
export type Explanation = Pick<
  FailureFacts,
  'headline' | 'story' | 'clues' | 'earlier' | 'hint' | 'debug' | 'settings' | 'threshold' | 'isShrunk' | 'isScripted'
> &
  Partial<Pick<FailureReport, 'replay'>>;

/** The facts without hints and commands. */
export function resultFacts(
  { name, verdict, failure }: TestResult,
  help: HelpLevel,
  explanation?: Explanation,
): FailureFacts {
  const { rule, message, cause, stack, clause, eventsShrunk, case: failedCase, testPlace, printed } = failure!;
  const known = explanation ?? { clues: clause === undefined ? [] : [clueOf(clause)], isShrunk: eventsShrunk !== null };
  const where = { ...(failedCase !== undefined && { case: failedCase }), ...(testPlace && { testPlace }) };
  return { ...known, ...where, help, title: name, verdict, property: rule, message, cause, stack, printed };
}

function clueOf({ text, hint, given = '', values = [], courseRule, ...place }: FailedClause): BrokenClause {
  return { kind: 'clause', claim: text, place, given, comparison: values, hint, ...(courseRule && { courseRule }) };
}
