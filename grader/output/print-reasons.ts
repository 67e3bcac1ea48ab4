import { optional } from '#grader/run/explain/omissions';
import type { TestResult } from '#grader/run/results';
import { wrap } from '#harness/report/text/wrap';
import { visibleText } from '#kit/visible-text';

import type { Explanation } from './failure-facts';
import { reasonsOf } from './failure-reasons';
import { type ClausesByTest, describeOthers, printBrokenFunctions } from './other-failures';
import { type FailureStyle, failureLabel, printFailure } from './print-failure';

/** What a grade knows about its failures in addition to their results. */
export interface FailureDetails {
  /** The stories and clues of the failures, by test. Default: none. */
  readonly explanations?: ReadonlyMap<string, Explanation>;
  /** Default: only the marked clauses are known. */
  readonly clauses?: ClausesByTest;
}

/**
 * Prints the most basic failure and one sentence about all others, in `room` lines if possible. The list of the other
 * wrong functions follows.
 */
export function printReasons(
  failed: readonly TestResult[],
  { explanations, clauses }: FailureDetails,
  room: number,
  style: FailureStyle,
): string[] {
  if (failed.length === 0) return [];
  const { course, columns } = style;
  const inDetail = (): string[] => {
    const ordered = reasonsOf(failed, course).flat();
    const [first, ...others] = ordered;
    const below = ['', ...(others.length === 0 ? [] : wrap(describeOthers(others, course.help), columns))];
    const list = course.help === 'full' ? printBrokenFunctions(ordered, clauses, columns) : [];
    return [...printFailure(first!, explanations?.get(first!.id), room - below.length, style), ...below, ...list];
  };
  return optional('details', inDetail) ?? printPlainFailure(failed[0]!, columns);
}

/** Replaces a failure whose details cannot be printed. It needs only the test's result. */
export function printPlainFailure({ id, verdict, failure }: TestResult, columns: number): string[] {
  const message = failure!.message.split('\n').flatMap((line) => wrap(visibleText(line), columns));
  return [
    `${failureLabel(verdict)}  ${id}`,
    ...message,
    ...(failure!.replay === '' ? [] : [`Repeat  ${failure!.replay}`]),
    '',
  ];
}
