/**
 * Extra tests are graded tests that an instructor adds to the parts of the course. They travel as plain data, so they
 * need no shared folder: in a file of an edition, in a job of a class, and in each task of a worker.
 * `testsOf` and `testById` find them. `CATALOGUE` does not, so they never appear in the pages.
 */
import type * as UngradedFile from '#grader/lab/ungraded';

import type { Course } from './course';
import type { GradedTest, TestOrigin } from './graded-test';
import type * as LoaderFile from './load-extra-tests';
import { EXTRA_TESTS_FOLDER, type ExtraTestFiles } from './tests-of-edition';

const loaded = new WeakMap<ExtraTestFiles, readonly GradedTest[]>();

/** The extra tests of a course, each with its `origin`. They are loaded when they are first needed. */
export function extraTestsOf({ files }: Course): readonly GradedTest[] {
  if (files === undefined) return [];
  if (!loaded.has(files)) loaded.set(files, load(files));
  return loaded.get(files)!;
}

function load(files: ExtraTestFiles): readonly GradedTest[] {
  // Loaded only when it is needed, so that a grade without extra tests starts fast.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const loader = new (require('./load-extra-tests') as typeof LoaderFile).ExtraTestLoader(files, EXTRA_TESTS_FOLDER);
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const ungraded = files.ungraded === true ? (require('#grader/lab/ungraded') as typeof UngradedFile) : undefined;
  ungraded?.defineJestGlobals();
  // Hidden tests come last, so that the positions of the others do not depend on them.
  return [...files.public, ...files.hidden].flatMap((path) => {
    const tests = loader.testsIn(path);
    ungraded?.makeUngraded(path, tests);
    return tests.map((test) => {
      const origin: TestOrigin = {
        files,
        path,
        isHidden: files.hidden.includes(path),
        place: () => loader.placeOfTest(test),
        placeOf: (frame) => loader.placeOf(frame),
        codeOf: (frame) => loader.codeOf(frame),
      };
      return { ...test, origin };
    });
  });
}

/**
 * The options that a command needs to find a test. `undefined` if no command of the reader can find it: a student has
 * no hidden test.
 */
export function optionsToFind(id: string, course: Course): readonly string[] | undefined {
  const origin = extraTestsOf(course).find((test) => test.id === id)?.origin;
  if (origin === undefined) return [];
  return course.findOptions ?? (origin.isHidden ? undefined : []);
}
