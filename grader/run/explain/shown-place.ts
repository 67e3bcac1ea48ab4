/** Says where the reader of a failure finds the test. */
import { dirname, join, posix } from 'node:path';

import type { Course } from '#grader/catalogue/course';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { type TestPlace, definitionOf } from '#grader/catalogue/test-place';
import { EXTRA_TESTS_FOLDER } from '#grader/catalogue/tests-of-edition';
import { PROJECT_ROOT } from '#grader/root';
import type { FailureReport } from '#harness/report/report-data';
import type { Failure } from '#harness/verdict/verdict';
import { showPath } from '#harness/workers/loader/show-path';

import type { GradedCode } from './replay-command';

/** The failing case, and its place with a path that the reader can open. Empty for a hidden test. */
export function whereInTest(
  test: GradedTest,
  failure: Failure,
  code: GradedCode,
): Pick<FailureReport, 'case' | 'testPlace'> {
  if (test.origin?.isHidden === true) return {};
  // A worker that has died, or has been ended in an endless loop, names no place.
  const place = failure.testPlace ?? definitionOf(test);
  return {
    ...(failure.case !== undefined && { case: failure.case }),
    ...(place && { testPlace: { file: pathToOpen(place, code), line: place.line } }),
  };
}

function pathToOpen({ file, isExtra }: TestPlace, { course, typekvFolder = PROJECT_ROOT }: GradedCode): string {
  const path = isExtra ? (ownFile(file, course) ?? join(typekvFolder, EXTRA_TESTS_FOLDER, `${file}.txt`)) : undefined;
  return showPath(path ?? join(typekvFolder, file));
}

/** The file of an extra test, if the command has read it from the disk. An edition has a copy instead. */
function ownFile(path: string, { files, findOptions: [, named] = [] }: Course): string | undefined {
  if (named === undefined) return undefined;
  // The paths of a student's tests are those in a project, wherever the file of `--file` is.
  const start = files!.ungraded === true ? posix.dirname(files!.public[0]!) : '.';
  return join(dirname(named), posix.relative(start, path));
}
