/** Collects what is known about a failed test, for `failureView`. */
import { extraTestsOf } from '#grader/catalogue/extra-tests';
import { firstHint, offersHints } from '#grader/next/first-hint';
import { type GradedCode, hintCommand } from '#grader/run/explain/replay-command';
import type { FailedClause, TestResult } from '#grader/run/results';
import type { FailureFacts } from '#harness/report/failure-view';
import type { HelpLevel } from '#harness/report/report-data';
import type { BrokenClause } from '#harness/story/clue';

import { pagePaths } from './page-path';

/** What a report knows about a failure in addition to the test's result. */
export type Explanation = Pick<
  FailureFacts,
  'headline' | 'story' | 'clues' | 'earlier' | 'hint' | 'debug' | 'settings' | 'isShrunk' | 'isScripted'
>;

/** The facts without hints and commands. */
export function resultFacts(
  { name, verdict, failure }: TestResult,
  help: HelpLevel,
  explanation?: Explanation,
): FailureFacts {
  const { rule, message, cause, stack, clause, eventsShrunk } = failure!;
  const known = explanation ?? { clues: clause === undefined ? [] : [clueOf(clause)], isShrunk: eventsShrunk !== null };
  return { ...known, help, title: name, verdict, property: rule, message, cause, stack };
}

export function failureFacts(test: TestResult, explanation: Explanation | undefined, code: GradedCode): FailureFacts {
  const { id, failure } = test;
  const { course } = code;
  return {
    ...resultFacts(test, course.help, explanation),
    hint: explanation === undefined ? firstHint(test, course) : explanation.hint,
    hintCommands: offersHints(test, course)
      ? { first: hintCommand(id, code, { more: false }), next: hintCommand(id, code) }
      : undefined,
    docs: pagePaths(failure!.docs, course),
    replay: failure!.replay,
    // The pages and the reports of TypeKV's own tests name the debugger, which is enough with full help.
    debug:
      course.help !== 'full' || extraTestsOf(course).some((extra) => extra.id === id) ? explanation?.debug : undefined,
    reportPath: failure!.report ?? undefined,
  };
}

function clueOf({ text, hint, given = '', values = [], ...place }: FailedClause): BrokenClause {
  return { kind: 'clause', claim: text, place, given, comparison: values, hint };
}
