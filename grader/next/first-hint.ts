import { optionsToFind } from '#grader/catalogue/extra-tests';
import { isWithoutPoints } from '#grader/catalogue/suite-list';
import { partOf } from '#grader/run/gates';
import { PARTS } from '#kit/parts';

import { hintsOfPart } from './hints-of-part';
import { readPage } from './lesson-page';
import { type FailedResult, nextStep } from './next-step';

export interface FirstHint {
  readonly text: string;
  /** The number of hints that `typekv next` has for the failure, including this one. */
  readonly count: number;
}

/** Whether `typekv next` has hints for a test: it has points, and the reader has it. */
export function hasHints(testId: string): boolean {
  return !isWithoutPoints(partOf(testId)) && optionsToFind(testId) !== undefined;
}

/** Whether `typekv next --more` may say something about a failure. The author of a lab need not write any hints. */
export function offersHints(result: FailedResult): boolean {
  if (!hasHints(result.id)) return false;
  const part = PARTS.find(({ name }) => name === partOf(result.id));
  return part?.isOwnLab !== true || nextStep(result, [], hintsOfPart(part)).hints.length > 0;
}

/**
 * The first hint for a failure, from its broken clause or its property: a question that does not give the solution
 * away.
 *
 * @returns `undefined` if neither has a hint, if the code is not written yet, or if students do not have the test
 */
export function firstHint(result: FailedResult): FirstHint | undefined {
  const { id, verdict, failure } = result;
  const part = PARTS.find(({ name }) => name === partOf(id));
  if (failure === undefined || verdict === 'unknown' || failure.rule === 'not implemented') return undefined;
  if (part === undefined || !hasHints(id)) return undefined;
  // A browser may not have the pages.
  if (readPage(failure.docs.split('#')[0]!) === '') return failure.clause && { text: failure.clause.hint, count: 1 };
  const { section, hints } = nextStep(result, [], hintsOfPart(part));
  return section?.hint === undefined ? undefined : { text: section.hint, count: hints.length };
}
