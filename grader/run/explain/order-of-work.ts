import type { Course } from '#grader/catalogue/course';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { LEVELS } from '#grader/catalogue/property-record';
import { testById, testsWithEarlyChecks } from '#grader/catalogue/suites';
import { taskOfTest } from '#grader/next/task-order';

import { type FailureKind, levelOf } from './basic-first';
import { docsOf } from './docs-of';

/**
 * Sorts failures in the order in which a student should fix them. A grade and the playground use it, and `typekv next`
 * for the failures of one task.
 *
 * 1. Earlier parts come first.
 * 2. While a part still has stubs, its failures follow the order of the tasks on its page.
 * 3. Tests on real sockets come last, because they have no report.
 * 4. More basic failures come first (see `levelOf`).
 * 5. A test that violates a property in passing comes after the failing test whose title is about that property.
 * 6. The order of the catalogue breaks ties: it lists simple cases before special ones.
 *
 * Messages and run sizes are ignored, because they depend on what else was graded.
 */
export function inOrderOfWork<Failed>(
  failed: readonly Failed[],
  kindOf: (failed: Failed) => FailureKind,
  course: Course,
): readonly Failed[] {
  const found = failed.map(kindOf).map((failure) => describe(failure, course));
  const unfinished = new Set(found.filter(isMissing).map(({ test }) => test.part));
  const shown = new Set(found.filter(isAboutTitle).map(({ section }) => section));
  const placed = failed.map((each, i) => ({ each, place: placeOf(found[i]!, unfinished, shown, course) }));
  return placed.sort((left, right) => compare(left.place, right.place)).map(({ each }) => each);
}

/**
 * Whether a scripted test whose first seed has passed can still come before a failure of the same task. A stub or a
 * refusal that only a later seed meets does not count.
 */
export function mayComeBefore(test: GradedTest, failure: FailureKind, course: Course): boolean {
  const found = describe(failure, course);
  const levelsAbove = levelOf(found, found.test) - LEVELS.indexOf('scripted test');
  if (levelsAbove !== 0) return levelsAbove > 0;
  const catalogue = testsWithEarlyChecks(course.suiteOfTest(test.id)!, course);
  const mayShowBetter = !isAboutTitle(found) && found.section.endsWith(`#${test.docsAnchor}`);
  return mayShowBetter || catalogue.indexOf(test) < catalogue.indexOf(found.test);
}

function describe(failure: FailureKind, course: Course): Found {
  const test = testById(failure.testId, course);
  return { ...failure, test, section: docsOf(test, failure.property, course) };
}

interface Found extends FailureKind {
  readonly test: GradedTest;
  /** The section of the violated property. */
  readonly section: string;
}

/**
 * Whether a simulated test failed because the solution has a stub. If so, the failures of that part are sorted in the
 * order of the tasks on its page.
 */
function isMissing({ test, property }: Found): boolean {
  return property === 'not implemented' && test.kind === 'simulated';
}

/** Whether the test has found a violation of the property in its title. */
function isAboutTitle({ verdict, section, test }: Found): boolean {
  return verdict === 'violation' && section.endsWith(`#${test.docsAnchor}`);
}

/** A sort key, compared lexicographically. */
type Place = readonly number[];

/** @param shown the sections of the properties that were violated in the tests that are about them */
function placeOf(failure: Found, unfinished: ReadonlySet<string>, shown: ReadonlySet<string>, course: Course): Place {
  const { test } = failure;
  const part = course.suites.findIndex(({ name }) => name === test.part);
  // A failure that is not a violation, such as an exception, has no property that another test could show better.
  const isShownBetter = failure.verdict === 'violation' && !isAboutTitle(failure) && shown.has(failure.section);
  const task = unfinished.has(test.part) ? taskOfTest(test.id, course) : 0;
  return [
    part,
    task,
    test.kind === 'real' ? 1 : 0,
    levelOf(failure, test),
    isShownBetter ? 1 : 0,
    testsWithEarlyChecks(course.suites[part]!, course).indexOf(test),
  ];
}

function compare(left: Place, right: Place): number {
  const at = left.findIndex((value, i) => value !== right[i]);
  return at < 0 ? 0 : left[at]! - right[at]!;
}
