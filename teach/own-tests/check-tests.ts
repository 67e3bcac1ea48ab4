import { type Course, EDITION } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { ExtraTestLoader } from '#grader/catalogue/load-extra-tests';
import { testsOf, testsWithEarlyChecks } from '#grader/catalogue/suites';
import { EXTRA_TESTS_FOLDER } from '#grader/catalogue/tests-of-edition';
import { findPageWith } from '#grader/next/lesson-page';
import { pagePaths } from '#grader/output/page-path';
import { UsageError } from '#grader/usage-error';
import { KINDS, isFaultKind } from '#harness/simulation/faults/kinds';
import { pageFile } from '#kit/parts';

import { inFile } from './mistake-in-file';

/**
 * Loads the tests of an instructor, and checks their definitions. No compiler has checked their types.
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
      fileOfTest.set(test.id, place);
    }
  };
  for (const path of [...files.public, ...files.hidden]) inFile(path, () => checkFile(path));
}

/** The end of a sentence that begins with the test; `undefined` if its definition is valid. */
function problemOf(test: GradedTest, parts: readonly string[], course: Course): string | undefined {
  const part = course.part(test.part);
  const names = course.parts.map(({ name }) => name);
  if (part === undefined) return `names the unknown part '${test.part}'. Available parts: ${names.join(', ')}.`;
  if (!parts.includes(part.name))
    return `would never count: the assignment that lists this file grades only ${parts.join(', ')}.`;
  // The name becomes a word of commands, and a part of the file names of reports.
  if (!new RegExp(`^${part.name}/[a-z0-9][a-z0-9-]{0,79}$`).test(test.id))
    return "needs a name of at most 80 lower-case letters, digits and '-', such as 'large-values'.";
  if (testsWithEarlyChecks(part, EDITION).some(({ id }) => id === test.id))
    return 'has the id of a test of TypeKV. Choose another name.';
  return problemOfFields(test) ?? problemOfAnchor(test, part, course);
}

function problemOfFields(test: GradedTest): string | undefined {
  const isCount = (value: number, min: number): boolean => Number.isSafeInteger(value) && value >= min;
  if (typeof test.title !== 'string' || test.title === '') return 'needs a title: a sentence that says what it checks.';
  if (!isCount(test.points, 0)) return 'needs points: a whole number, 0 or more.';
  if (typeof test.references !== 'string') return "needs references: what to read about it, or ''.";
  if (typeof test.run !== 'function') return 'needs a function run.';
  if (test.kind === 'real') return isCount(test.maxMilliseconds, 1) ? undefined : 'needs maxMilliseconds.';
  if (!isCount(test.seeds, 1)) return 'has invalid seeds. Give a whole number, 1 or more.';
  if (!Array.isArray(test.coveragePoints)) return 'has invalid coveragePoints. Give a list of names.';
  if (!Array.isArray(test.faults) || !test.faults.every(isFaultKind))
    return `has invalid faults. Give a list of these kinds: ${KINDS.join(', ')}.`;
  return undefined;
}

function problemOfAnchor(test: GradedTest, part: CoursePart, course: Course): string | undefined {
  const { docsAnchor } = test;
  const isGiven = typeof docsAnchor === 'string' && docsAnchor !== '';
  if (isGiven && findPageWith(docsAnchor, part) !== undefined) return undefined;
  if (test.kind === 'simulated' && test.usesLabApi === true)
    return `names the section '${docsAnchor}', but ${pagePaths(pageFile(part), course)} has no such heading.`;
  const usual = [...new Set(testsOf(part, EDITION).map((each) => each.docsAnchor))];
  return (
    `${isGiven ? `has the unknown docsAnchor '${docsAnchor}'` : 'has no docsAnchor'}. ` +
    `Name the heading of ${pageFile(part)} that explains the property, for example: ${usual.join(', ')}.`
  );
}
