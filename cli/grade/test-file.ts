/** `--file`: adds the tests of a student's own file to the course. */
import { basename, resolve, sep } from 'node:path';

import { warnOnce } from '#cli/print';
import type { Course } from '#grader/catalogue/course';
import { extraTestsOf } from '#grader/catalogue/extra-tests';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { checkSection } from '#grader/next/lesson-page';
import { UsageError } from '#grader/usage-error';

import { isFile, readTestSources } from './test-sources';

/**
 * The same course, but with the tests of the file as its only extra tests.
 * @throws UsageError if the file or one of its tests is invalid
 */
export function withTestFile(base: Course, file: string): Course {
  if (!isFile(file)) throw new UsageError(`--file ${file}: there is no such file.`);
  if (!file.endsWith('.ts')) throw new UsageError(`--file ${file}: the name of a test file must end with .ts.`);

  const path = pathInProject(file, base);
  const sources = readTestSources({ path, file: resolve(file) });
  const labs = base.files?.labs ?? [];
  const course = base.with({
    files: { public: [path], hidden: [], sources, labs, ungraded: true },
    findOptions: ['--file', file],
  });

  const tests = extraTestsOf(course);
  if (tests.length === 0)
    throw new UsageError(`--file ${file}: it has no tests. Import test from 'typekv/lab', and call it.`);
  checkTests(tests, course, path);
  return course;
}

/** The path of a file in a project: `labs/lab2b/x.test.ts`. Only its name if it is not in the folder of a part. */
function pathInProject(file: string, { folders }: Course): string {
  const segments = resolve(file).split(sep);
  const partIndex = segments.findLastIndex((segment) => folders.includes(segment));
  if (partIndex < 0) return basename(file);
  return ['labs', ...segments.slice(partIndex)].join('/');
}

/**
 * Checks that each test has its own title, and names a section of its page.
 * @param path names the place of a test whose line is not known
 */
function checkTests(tests: readonly GradedTest[], course: Course, path: string): void {
  const placeOf = (test: GradedTest): string => test.origin!.place() ?? path;
  const titles = new Set<string>();
  for (const test of tests) {
    if (titles.has(test.title))
      throw new UsageError(`${placeOf(test)}: an earlier test has the same title. Choose another one.`);
    titles.add(test.title);

    const { problem, warning } = checkSection(test, course);
    if (problem !== undefined) throw new UsageError(`${placeOf(test)}: the test ${problem}`);
    if (warning !== undefined) warnOnce(`${placeOf(test)}: the test ${warning}`);
  }
}
