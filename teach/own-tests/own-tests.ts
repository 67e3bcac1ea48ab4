/** Builds a `Course` from the tests, the labs and the settings of a course file. */
import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

import { Course } from '#grader/catalogue/course';
import { type CoursePart, courseParts, mistakeIn, withEarlierParts } from '#grader/catalogue/course-part';
import type { OwnLabSource } from '#grader/catalogue/own-labs';
import type { ExtraTestFiles } from '#grader/catalogue/tests-of-edition';
import { UsageError } from '#grader/usage-error';
import { isBelow } from '#server/system/paths';
import type { Assignment, OwnTestFile } from '#teach/course/course';
import { type CourseFlags, readAssignments } from '#teach/course/course-options';

import type * as CheckTestsFile from './check-tests';
import { MistakeInFile } from './mistake-in-file';
import type * as TestFilesFile from './test-files';

/** The course with the public and the hidden tests of the selected assignments. */
export function courseToGrade(flags: CourseFlags): Course {
  return courseWith(flags, readOwnTests(flags)?.all);
}

/**
 * Like `courseToGrade`, but the tests are only read, and not loaded. So stored grades can be compared with their
 * sources even if this TypeKV cannot run them.
 */
export function courseToCompare(flags: CourseFlags): Course {
  return courseWith(flags, readOwnTests(flags, { loads: false })?.all);
}

/** The course with the tests that students may get. */
export function publicCourse(flags: CourseFlags): Course {
  return courseWith(flags, readOwnTests(flags)?.forStudents);
}

/**
 * The course with the tests of all assignments, for `grade --course` and other commands that name the file again. A lab
 * that cannot be loaded has no tests, and its source says why.
 */
export function courseToTry(file: string): Course {
  const course = loadableCourse(file, readAssignments({ course: file })[0]!.labs ?? []);
  if (course.files === undefined && course.ownParts.length === 0 && Object.keys(course.gradeSettings).length === 0)
    throw new UsageError(
      `--course ${file}: it lists no tests or labs, and does not limit the help of a grade. ` +
        'This command uses nothing else of a course file.',
    );
  return course.with({ findOptions: ['--course', file] });
}

function loadableCourse(file: string, sources: readonly OwnLabSource[]): Course {
  const flags = { course: file };
  const parts = courseParts([], sources).filter((part) => mistakeIn([part]) === undefined);
  try {
    return courseWith(flags, readTestsOf(parts, flags, sources)?.all).with({ sources });
  } catch (error) {
    if (!(error instanceof MistakeInFile)) throw error;
    const names = partsOfFile(readAssignments(flags), resolve(dirname(file), error.path));
    const broken = parts.filter(({ name }) => names.includes(name)).map(({ source }) => source);
    if (broken.length === 0 || broken.includes(undefined)) throw error;
    const marked = sources.map((lab) => (broken.includes(lab) ? { ...lab, mistake: error.message } : lab));
    return loadableCourse(file, marked);
  }
}

function courseWith(flags: CourseFlags, files: ExtraTestFiles | undefined): Course {
  const [first] = readAssignments(flags);
  return new Course({ ...first?.helpSettings, files, sources: first?.labs });
}

interface ReadOptions {
  /** Whether the tests are loaded and checked. Default: true. */
  readonly loads?: boolean;
}

/**
 * Reads and checks the tests of the selected assignments. `undefined` if they have none.
 *
 * @throws UsageError
 */
function readOwnTests(flags: CourseFlags, options?: ReadOptions): TestFilesFile.OwnTests | undefined {
  const selected = readAssignments(flags);
  const allLabs = selected[0]?.labs ?? [];
  const graded = courseParts([], allLabs).filter(
    ({ name }) => flags.assignment === undefined || partsOf(selected).includes(name),
  );
  const mistake = mistakeIn(graded);
  if (mistake !== undefined) throw new UsageError(mistake);
  return readTestsOf(withEarlierParts(graded), flags, allLabs, options);
}

/** Reads the own labs among `parts`, and the files that the selected assignments list for these parts. */
function readTestsOf(
  parts: readonly CoursePart[],
  flags: CourseFlags,
  allLabs: readonly OwnLabSource[],
  { loads = true }: ReadOptions = {},
): TestFilesFile.OwnTests | undefined {
  const { course } = flags;
  if (course === undefined) return undefined;
  const labs = parts.flatMap(({ source }) => source ?? []);
  const all = readAssignments({ course });
  const isWanted = ({ file }: OwnTestFile): boolean =>
    flags.assignment !== undefined || parts.some(({ name }) => partsOfFile(all, file).includes(name));
  const selected = readAssignments(flags).flatMap(({ tests }) => tests.filter(isWanted));
  if (labs.length === 0 && selected.length === 0) return undefined;
  const missing = selected.find(({ mistake }) => mistake !== undefined);
  if (missing !== undefined) throw new MistakeInFile(missing.mistake!, missing.file);
  // A file is hidden if any assignment hides it, also one that is not selected.
  const secret = filesOf(
    all.flatMap(({ tests }) => tests),
    true,
  ).filter((file) => existsSync(file));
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
    if (loads)
      checkTests(new Course({ files: tests.all, sources: allLabs }), (path) => partsFor(all, resolve(folder, path)));
    return tests;
  } catch (error) {
    if (error instanceof MistakeInFile) throw new MistakeInFile(`${course}: ${error.message}`, error.path);
    throw error instanceof UsageError ? new UsageError(`${course}: ${error.message}`) : error;
  }
}

function filesOf(tests: readonly OwnTestFile[], hidden: boolean): readonly string[] {
  return [...new Set(tests.filter((test) => test.hidden === hidden).map(({ file }) => file))];
}

/** The parts that a mistake in a file of tests concerns: the lab in whose folder it is, or else those of `partsFor`. */
export function partsOfFile(assignments: readonly Assignment[], file: string): readonly string[] {
  const lab = assignments[0]!.labs?.find(({ folder }) => isBelow(folder, file));
  return lab === undefined ? partsFor(assignments, file) : [lab.name];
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
