import { wrap } from '#harness/report/text/wrap';
import { visibleTexts } from '#kit/visible-text';

import type { NextTest } from './print-next';

/** @param number the 1-based number of the hint; 0 if the page has no hint about this failure */
export function printHint(given: NextTest, number: number): string {
  const { test, page, toOpen, section, hints, moreCommand, columns } = visibleTexts(given);
  const read =
    section === undefined
      ? toOpen.page
      : `"${section.heading}", ${toOpen.page === page ? `${page}:${section.line}` : toOpen.docs}`;
  const title = wrap(`${test.name}  (${test.id})`, columns);
  if (number === 0) return [...title, '', `The page has no hint about this failure. Read: ${read}`, ''].join('\n');
  const next = number < hints.length ? `Next hint: ${moreCommand}` : `This is the last hint. Read: ${read}`;
  return [...title, '', ...hintLines(hints, number, columns), '', next, ''].join('\n');
}

/** @param number the 1-based number of the hint */
export function hintLines(hints: readonly string[], number: number, columns: number): string[] {
  const lines = hints[number - 1]!.split('\n');
  return [`Hint ${number} of ${hints.length}:`, ...lines.flatMap((line) => wrap(`  ${line}`, columns))];
}
