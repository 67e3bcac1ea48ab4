import type { Course } from '#grader/catalogue/course';
import { optionsToFind } from '#grader/catalogue/extra-tests';
import { partOf } from '#grader/run/gates';

import { hintsOfPart } from './hints-of-part';
import { type FailedResult, nextStep } from './next-step';

export interface FirstHint {
  readonly text: string;
  /** The number of hints that `typekv next` has for the failure, including this one. */
  readonly count: number;
}

/** Whether `typekv next` has hints for a test: it has points, and the reader has it. */
function hasHints(testId: string, course: Course): boolean {
  return !course.isWithoutPoints(partOf(testId)) && optionsToFind(testId, course) !== undefined;
}

/** Whether `typekv next --more` may say something about a failure. The author of a lab need not write any hints. */
export function offersHints(result: FailedResult, course: Course): boolean {
  if (!hasHints(result.id, course)) return false;
  if (course.help === 'symptom-first') return true;
  const part = course.part(partOf(result.id));
  return part?.isOwnLab !== true || nextStep(result, [], course, hintsOfPart(part)).hints.length > 0;
}

/**
 * The first hint for a failure, from its broken clause or its property: a question that does not give the solution
 * away.
 *
 * @returns `undefined` if neither has a hint, if the code is not written yet, or if students do not have the test
 */
export function firstHint(result: FailedResult, course: Course): FirstHint | undefined {
  const { id, verdict, failure } = result;
  const part = course.part(partOf(id));
  if (failure === undefined || verdict === 'unknown' || failure.rule === 'not implemented') return undefined;
  if (part === undefined || !hasHints(id, course)) return undefined;
  // A browser may not have the pages.
  if (course.readPage(failure.docs.split('#')[0]!) === '')
    return failure.clause && { text: failure.clause.hint, count: 1 };
  const { section, hints } = nextStep(result, [], course, hintsOfPart(part));
  return section?.hint === undefined ? undefined : { text: section.hint, count: hints.length };
}
