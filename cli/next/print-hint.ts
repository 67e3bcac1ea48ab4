import { wrap } from '#harness/report/text/wrap';
import { visibleTexts } from '#kit/visible-text';

import { type NextTest, indented, readLines } from './print-next';

/** @param number the 1-based number of the hint; 0 if the page has no hint about this failure */
export function printHint(given: NextTest, number: number): string {
  const next = visibleTexts(given);
  const { test, hints, moreCommand, columns } = next;
  const title = wrap(`${test.name}  (${test.id})`, columns);
  if (number === 0)
    return [...title, '', 'The page has no hint about this failure.', ...readLines(next), ''].join('\n');
  const end = number < hints.length ? [`Next hint: ${moreCommand}`] : ['This is the last hint.', ...readLines(next)];
  return [...title, '', ...hintLines(hints, number, columns), '', ...end, ''].join('\n');
}

/** @param number the 1-based number of the hint */
export function hintLines(hints: readonly string[], number: number, columns: number): string[] {
  return [`Hint ${number} of ${hints.length}:`, ...indented(hints[number - 1]!, columns)];
}
