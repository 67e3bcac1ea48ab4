import { EDITION } from '#grader/catalogue/course';
import type { Slip } from '#grader/diagnosis/javascript-slips/slip';
import { showPath } from '#harness/workers/loader/show-path';
import { quantity } from '#kit/quantity';

import { pagePaths } from './page-path';

const SHOWN_MAX = 3;

/** Findings in the code that cost no points: their number, and the first few. */
export interface Findings {
  readonly title: string;
  readonly lines: readonly string[];
}

/** Returns the number of type errors and the first few. The terminal and the page of a submission both use it. */
export function firstTypeErrors(errors: readonly string[]): Findings {
  return firstFindings(quantity(errors.length, 'type error'), errors);
}

/** Returns the number of slips, the first few, and the section that explains the first one. `slips` is not empty. */
export function firstSlips(slips: readonly Slip[]): Findings {
  const { title, lines } = firstFindings(
    `${quantity(slips.length, 'slip')} of JavaScript`,
    slips.map(({ file, line, message }) => `${showPath(file)}:${line}: ${message}`),
  );
  return { title, lines: [...lines, `read: ${pagePaths(`docs/javascript.md#${slips[0]!.anchor}`, EDITION)}`] };
}

/** Returns the number of files that were read with replaced characters, and the first few. */
export function firstEncodings(warnings: readonly string[]): Findings {
  return firstFindings(`${quantity(warnings.length, 'file')} with unreadable characters`, warnings);
}

function firstFindings(count: string, findings: readonly string[]): Findings {
  const costs = findings.length === 1 ? 'it costs' : 'they cost';
  const more = findings.length > SHOWN_MAX ? [`… and ${findings.length - SHOWN_MAX} more`] : [];
  return {
    title: `${count} (${costs} no points, but may be the cause of a failure):`,
    lines: [...findings.slice(0, SHOWN_MAX), ...more],
  };
}
