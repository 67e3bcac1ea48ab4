/** Builds a `Course` from the tests, the labs and the settings of a course file. */
import { dirname, resolve } from 'node:path';

import { Course } from '#grader/catalogue/course';
import { courseParts, withEarlierParts } from '#grader/catalogue/course-part';
import type { ExtraTestFiles } from '#grader/catalogue/tests-of-edition';
import { UsageError } from '#grader/usage-error';
import type { Assignment } from '#teach/course/course';
import { type CourseFlags, readAssignments } from '#teach/course/course-options';

import type * as CheckTestsFile from './check-tests';
import type * as TestFilesFile from './test-files';

/** The course with the public and the hidden tests of the selected assignments. */
export function courseToGrade(flags: CourseFlags): Course {
  return courseWith(flags, readOwnTests(flags)?.all);
}

/** The course with the tests that students may get. */
export function publicCourse(flags: CourseFlags): Course {
  return courseWith(flags, readOwnTests(flags)?.forStudents);
}

/** The course with the tests of all assignments, for `grade --course` and other commands that name the file again. */
export function courseToTry(file: string): Course {
  const course = courseToGrade({ course: file });
  if (course.files === undefined && hasDefaultHelp(course))
    throw new UsageError(
      `--course ${file}: it lists no tests or labs, and does not limit the help. ` +
        'This command uses nothing else of a course file.',
    );
  return course.with({ findOptions: ['--course', file] });
}

export function hasDefaultHelp({ hasGuesses, help, hasAlgorithmHints }: Course): boolean {
  return hasGuesses && help === 'full' && hasAlgorithmHints;
}

function courseWith(flags: CourseFlags, files: ExtraTestFiles | undefined): Course {
  const [first] = readAssignments(flags);
  const { labs: sources, hasGuesses, help, hasAlgorithmHints } = first ?? {};
  return new Course({ files, sources, hasGuesses, help, hasAlgorithmHints });
}

/**
 * Reads and checks the tests of the selected assignments. `undefined` if they have none.
 *
 * @throws UsageError
 */
function readOwnTests(flags: CourseFlags): TestFilesFile.OwnTests | undefined {
  const { course } = flags;
  const selected = readAssignments(flags);
  const allLabs = selected[0]?.labs ?? [];
  const graded = courseParts([], allLabs).filter(
    ({ name }) => flags.assignment === undefined || partsOf(selected).includes(name),
  );
  const labs = withEarlierParts(graded).flatMap(({ source }) => source ?? []);
  if (course === undefined || (labs.length === 0 && selected.every(({ tests }) => tests.length === 0)))
    return undefined;
  const all = readAssignments({ course });
  // A file is hidden if any assignment hides it, also one that is not selected.
  const secret = filesOf(all, true);
  // Loaded only here, because these files need two compilers.
  /* eslint-disable @typescript-eslint/no-require-imports */
  const { readTestFiles } = require('./test-files') as typeof TestFilesFile;
  const { checkTests } = require('./check-tests') as typeof CheckTestsFile;
  /* eslint-enable @typescript-eslint/no-require-imports */
  const folder = dirname(resolve(course));
  try {
    const shown = [...new Set([...labs.map(({ tests }) => tests), ...filesOf(selected, false)])];
    const listed = { public: shown, hidden: filesOf(selected, true) };
    const tests = readTestFiles(folder, listed, secret, { used: labs, all: allLabs });
    checkTests(new Course({ files: tests.all, sources: allLabs }), (path) => partsFor(all, resolve(folder, path)));
    return tests;
  } catch (error) {
    throw error instanceof UsageError ? new UsageError(`${course}: ${error.message}`) : error;
  }
}

function filesOf(assignments: readonly Assignment[], hidden: boolean): readonly string[] {
  const listed = assignments.flatMap(({ tests }) => tests).filter((test) => test.hidden === hidden);
  return [...new Set(listed.map(({ file }) => file))];
}

/** The lab whose tests are in a file, or else the parts of the assignments that list the file. */
function partsFor(assignments: readonly Assignment[], file: string): readonly string[] {
  const lab = assignments[0]!.labs?.find(({ tests }) => tests === file);
  if (lab !== undefined) return [lab.name];
  return partsOf(assignments.filter(({ tests }) => tests.some((test) => test.file === file)));
}

function partsOf(assignments: readonly Assignment[]): readonly string[] {
  return [...new Set(assignments.flatMap(({ parts }) => parts.flatMap((each) => each.parts)))];
}
