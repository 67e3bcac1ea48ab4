import { warnOnce } from '#cli/print';
import { type Course, EDITION } from '#grader/catalogue/course';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { ExtraTestLoader } from '#grader/catalogue/load-extra-tests';
import { testsWithEarlyChecks } from '#grader/catalogue/suites';
import { EXTRA_TESTS_FOLDER } from '#grader/catalogue/tests-of-edition';
import { checkSection } from '#grader/next/lesson-page';
import { UsageError } from '#grader/usage-error';

import { inFile } from './mistake-in-file';

/**
 * Loads the tests of an instructor, and checks that they fit the course. `test` itself checks its options.
 *
 * @param partsFor gives the parts of the assignments that list a file
 * @throws UsageError that names the file and the test
 */
export function checkTests(course: Course, partsFor: (path: string) => readonly string[]): void {
  const files = course.files!;
  const loader = new ExtraTestLoader(files, EXTRA_TESTS_FOLDER);
  const fileOfTest = new Map<string, string>();
  const checkFile = (path: string): void => {
    const tests = loader.testsIn(path);
    if (tests.length === 0)
      throw new UsageError(`${path} has no tests. Import test from 'typekv/lab', and call it at the top level.`);
    const parts = partsFor(path);
    for (const test of tests) {
      const other = fileOfTest.get(test.id);
      const problem =
        other === undefined ? problemOf(test, parts, course) : `has the id of a test in ${other}. Choose another name.`;
      const place = loader.placeOfTest(test) ?? path;
      if (problem !== undefined) throw new UsageError(`${place}: the test ${test.id} ${problem}`);
      const { warning } = checkSection(test, course);
      if (warning !== undefined) warnOnce(`${place}: the test ${test.id} ${warning}`);
      fileOfTest.set(test.id, place);
    }
  };
  for (const path of [...files.public, ...files.hidden]) inFile(path, () => checkFile(path));
}

/** The end of a sentence that begins with the test; `undefined` if its definition is valid. */
function problemOf(test: GradedTest, parts: readonly string[], course: Course): string | undefined {
  const part = course.part(test.part)!;
  if (!parts.includes(part.name))
    return `would never count: the assignment that lists this file grades only ${parts.join(', ')}.`;
  // The name becomes a word of commands, and a part of the file names of reports.
  if (!new RegExp(`^${part.name}/[a-z0-9][a-z0-9-]{0,79}$`).test(test.id))
    return "needs a name of at most 80 lower-case letters, digits and '-', such as 'large-values'.";
  if (testsWithEarlyChecks(part, EDITION).some(({ id }) => id === test.id))
    return 'has the id of a test of TypeKV. Choose another name.';
  return checkSection(test, course).problem;
}
