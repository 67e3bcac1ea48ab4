import { optional } from '#grader/run/explain/omissions';
import type { TestResult } from '#grader/run/results';
import { failureView } from '#harness/report/failure-view';
import type { HelpLevel } from '#harness/report/report-data';
import { wrap } from '#harness/report/text/wrap';
import { visibleText } from '#kit/visible-text';

import { type Explanation, resultFacts } from './failure-facts';
import { reasonsOf } from './failure-reasons';
import { type FailureStyle, printFailure } from './print-failure';

/** The number of places that the sentence about further failures names. */
const PLACES_MAX = 3;

/** Prints the most basic failure, in `room` lines if possible, and one sentence about all others. */
export function printReasons(
  failed: readonly TestResult[],
  explanations: ReadonlyMap<string, Explanation> | undefined,
  room: number,
  style: FailureStyle,
): string[] {
  if (failed.length === 0) return [];
  const inDetail = (): string[] => {
    const [first, ...others] = reasonsOf(failed, style.course).flat();
    const below = ['', ...(others.length === 0 ? [] : wrap(describeOthers(others, style.course.help), style.columns))];
    return [...printFailure(first!, explanations?.get(first!.id), room - below.length, style), ...below];
  };
  return optional('details', inDetail) ?? printPlainFailure(failed[0]!, style.columns);
}

/** Replaces a failure whose details cannot be printed. It needs only the test's result. */
export function printPlainFailure({ id, failure }: TestResult, columns: number): string[] {
  const message = failure!.message.split('\n').flatMap((line) => wrap(visibleText(line), columns));
  return [`FAILED  ${id}`, ...message, ...(failure!.replay === '' ? [] : [`Repeat  ${failure!.replay}`]), ''];
}

/** `3 more tests fail in getValue, and 1 in currentWrite.` */
export function describeOthers(tests: readonly TestResult[], help: HelpLevel): string {
  const counts = new Map<string, number>();
  for (const test of tests) {
    const place = placeOf(test, help);
    counts.set(place, (counts.get(place) ?? 0) + 1);
  }

  const phrases: string[] = [];
  let unnamed = tests.length;
  for (const [place, count] of [...counts].slice(0, PLACES_MAX)) {
    if (phrases.length > 0) phrases.push(`${count} ${place}`);
    else if (count === 1) phrases.push(`1 more test fails ${place}`);
    else phrases.push(`${count} more tests fail ${place}`);
    unnamed -= count;
  }
  if (unnamed === 1) phrases.push('1 for another reason');
  if (unnamed > 1) phrases.push(`${unnamed} for other reasons`);

  const last = phrases.pop() ?? '';
  if (phrases.length === 0) return `${last}.`;
  return `${phrases.join(', ')}, and ${last}.`;
}

/** The function in which a test fails, or else what is wrong. */
function placeOf(test: TestResult, help: HelpLevel): string {
  const { rule, cause } = test.failure!;
  if (cause?.kind === 'stub') return 'at a stub';
  const { clause, stack } = failureView(resultFacts(test, help));
  const name = clause?.place.function ?? stack.find(({ method }) => method !== '' && method !== '<anonymous>')?.method;
  if (name !== undefined) return `in ${name}`;
  const { verdict } = test;
  return verdict === 'violation' ? `on the property "${rule}"` : `with "${verdict}: ${rule}"`;
}
