import { SUITES } from '#grader/catalogue/suite-list';
import { testById, testsOf } from '#grader/catalogue/suites';
import { taskOfTest } from '#grader/next/task-order';

import { type FailureKind, levelOf } from './basic-first';
import { docsOf } from './docs-of';

/**
 * Sorts failures in the order in which a student should fix them. A grade, `typekv next` and the playground all use it.
 *
 * 1. Earlier parts come first.
 * 2. While a part still has stubs, its failures follow the order of the tasks on its page.
 * 3. Tests on real sockets come last, because they have no report.
 * 4. More basic failures come first (see `levelOf`).
 * 5. A test whose title is about the violated property comes first.
 * 6. The order of the catalogue breaks ties.
 *
 * Messages and run sizes are ignored, because they depend on what else was graded.
 */
export function inOrderOfWork<Failed>(
  failed: readonly Failed[],
  kindOf: (failed: Failed) => FailureKind,
): readonly Failed[] {
  const unfinished = new Set(failed.map(kindOf).filter(isMissing).map(partOf));
  const placed = failed.map((each) => ({ each, place: placeOf(kindOf(each), unfinished) }));
  return placed.sort((left, right) => compare(left.place, right.place)).map(({ each }) => each);
}

/**
 * Whether a simulated test failed because the solution has a stub. If so, the failures of that part are sorted in the
 * order of the tasks on its page.
 */
export function isMissing({ testId, property }: FailureKind): boolean {
  return property === 'not implemented' && testById(testId).kind === 'simulated';
}

function partOf({ testId }: FailureKind): string {
  return testById(testId).part;
}

/** A sort key, compared lexicographically. */
type Place = readonly number[];

function placeOf(failure: FailureKind, unfinished: ReadonlySet<string>): Place {
  const test = testById(failure.testId);
  const part = SUITES.findIndex(({ name }) => name === test.part);
  // Whether the failure is about the property in the test's title. A failure that is not a violation, such as an
  // exception, has no property of its own, and always counts as such.
  const isAbout = failure.verdict !== 'violation' || docsOf(test, failure.property).endsWith(`#${test.docsAnchor}`);
  const task = unfinished.has(test.part) ? taskOfTest(test.id) : 0;
  return [
    part,
    task,
    test.kind === 'real' ? 1 : 0,
    levelOf(failure),
    isAbout ? 0 : 1,
    testsOf(SUITES[part]!).indexOf(test),
  ];
}

function compare(left: Place, right: Place): number {
  const at = left.findIndex((value, i) => value !== right[i]);
  return at < 0 ? 0 : left[at]! - right[at]!;
}
