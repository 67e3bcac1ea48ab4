import { SUITES } from '#grader/catalogue/suite-list';
import { testById, testsOf } from '#grader/catalogue/suites';
import { taskOfTest } from '#grader/next/task-order';

import { type FailureKind, levelOf } from './basic-first';
import { docsOf } from './docs-of';

/**
 * The one order in which to work on failures: a grade, `next` and the playground name the first one. Earlier parts come
 * first. As long as a part has failures because something is not implemented, the order is that of the tasks on its
 * page, which build on each other. After that, or in a task, a test on real sockets comes last, because it has no
 * report. Else the most basic failure comes first (see `levelOf`), then a test whose title is about the violated
 * property, then the order of the catalogue.
 *
 * Nothing else counts: neither messages nor sizes of runs, which depend on what else was graded.
 */
export function inOrderOfWork<Failed>(
  failed: readonly Failed[],
  kindOf: (failed: Failed) => FailureKind,
): readonly Failed[] {
  const unfinished = new Set(failed.map(kindOf).filter(isMissing).map(partOf));
  const placed = failed.map((each) => ({ each, place: placeOf(kindOf(each), unfinished) }));
  return placed.sort((left, right) => compare(left.place, right.place)).map(({ each }) => each);
}

/** Whether a simulated test failed because the solution has a stub. Then the order of the part is that of its tasks. */
export function isMissing({ testId, property }: FailureKind): boolean {
  return property === 'not implemented' && testById(testId).kind === 'simulated';
}

function partOf({ testId }: FailureKind): string {
  return testById(testId).part;
}

/** The most important number comes first. */
type Place = readonly number[];

function placeOf(failure: FailureKind, unfinished: ReadonlySet<string>): Place {
  const test = testById(failure.testId);
  const part = SUITES.findIndex(({ name }) => name === test.part);
  // What throws says nothing about the title.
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
