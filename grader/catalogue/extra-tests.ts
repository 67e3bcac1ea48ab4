/**
 * Extra tests are graded tests that an instructor adds to the parts of the course. They travel as plain data, so they
 * need no shared folder: in a file of an edition, in a job of a class, and in each task of a worker that runs one.
 * `testsOf` and `testById` find them. `CATALOGUE` does not, so they never appear in the pages.
 */
import type * as UngradedFile from '#grader/lab/ungraded';
import type { PrintedFrame } from '#harness/trace/stack-frame';

import type { GradedTest } from './graded-test';
import type * as LoaderFile from './load-extra-tests';
import { useOwnLabs } from './own-labs';
import { EXTRA_TESTS_FOLDER, type ExtraTestFiles, filesOfEdition } from './tests-of-edition';

export { EXTRA_TESTS_FILE, EXTRA_TESTS_FOLDER, type ExtraTestFiles, readExtraTests } from './tests-of-edition';

interface Extra {
  readonly files: ExtraTestFiles | undefined;
  readonly tests: readonly GradedTest[];
  readonly hidden: ReadonlySet<string>;
  readonly loader?: LoaderFile.ExtraTestLoader;
}

/** The extra tests of this process; `undefined` until they are set or first needed. */
let current: Extra | undefined;
let findOptions: readonly string[] | undefined;

/**
 * Sets the extra tests of this process. Without a call, they are those of the edition.
 *
 * @param options the options of `grade` with which the reader of this process's output finds the tests, if any. If
 *   the files are the same as before, the earlier options are the default
 */
export function useExtraTests(files: ExtraTestFiles | undefined, options?: readonly string[]): void {
  const isSame = current !== undefined && JSON.stringify(current.files) === JSON.stringify(files);
  findOptions = options ?? (isSame ? findOptions : undefined);
  if (!isSame) current = load(files);
}

function extra(): Extra {
  return (current ??= load(filesOfEdition()));
}

function load(files: ExtraTestFiles | undefined): Extra {
  if (files === undefined) return { files, tests: [], hidden: new Set() };
  useOwnLabs(files.labs ?? []);
  // Loaded only when it is needed, so that a grade without extra tests starts fast.
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const loader = new (require('./load-extra-tests') as typeof LoaderFile).ExtraTestLoader(files, EXTRA_TESTS_FOLDER);
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  const ungraded = files.ungraded === true ? (require('#grader/lab/ungraded') as typeof UngradedFile) : undefined;
  ungraded?.defineJestGlobals();
  const testsIn = (paths: readonly string[]): GradedTest[] => paths.flatMap((path) => loader.testsIn(path));
  const [shown, hidden] = [testsIn(files.public), testsIn(files.hidden)];
  ungraded?.makeUngraded(files.public[0]!, shown);
  // Hidden tests come last, so that the positions of the others do not depend on them.
  return { files, tests: [...shown, ...hidden], hidden: new Set(hidden.map(({ id }) => id)), loader };
}

export function extraTests(): readonly GradedTest[] {
  return extra().tests;
}

/** The files of all extra tests; `undefined` if there are none. */
export function extraTestFiles(): ExtraTestFiles | undefined {
  return extra().files;
}

/** Whether this process runs a student's own tests. */
export function runsUngradedTests(): boolean {
  return current?.files?.ungraded === true;
}

export function isExtraTest(id: string): boolean {
  return extra().tests.some((test) => test.id === id);
}

/** The file and line of a stack frame, such as `scans.ts:12`; `undefined` unless an extra test has this code. */
export function placeInExtraTest(frame: PrintedFrame): string | undefined {
  return extra().loader?.placeOf(frame);
}

/** The file and line at which a test is declared with `typekv/lab`. */
export function placeOfExtraTest(test: GradedTest): string | undefined {
  return extra().loader?.placeOfTest(test);
}

/** The listed file that has an extra test, and all files. `undefined` for a test of TypeKV itself. */
export function listedFileOf(id: string): { readonly path: string; readonly files: ExtraTestFiles } | undefined {
  const { files, loader } = extra();
  if (files === undefined) return undefined;
  const path = [...files.public, ...files.hidden].find((each) => loader!.testsIn(each).some((test) => test.id === id));
  return path === undefined ? undefined : { path, files };
}

export function isHiddenTest(id: string): boolean {
  return extra().hidden.has(id);
}

/** The files that another process needs to run a test; `undefined` for a test of TypeKV itself. */
export function extraFilesOf(id: string): ExtraTestFiles | undefined {
  return isExtraTest(id) ? extra().files : undefined;
}

/**
 * The options that a command needs to find a test. `undefined` if no command of the reader can find it: a student has
 * no hidden test.
 */
export function optionsToFind(id: string): readonly string[] | undefined {
  if (findOptions !== undefined && isExtraTest(id)) return findOptions;
  return isHiddenTest(id) ? undefined : [];
}

/** The options with which this process has found its course file, for the commands that it prints or starts. */
export function courseOptions(): readonly string[] {
  return runsUngradedTests() ? [] : (findOptions ?? []);
}

/** Whether commands without the option `--course` find a test. */
export function isInEdition(id: string): boolean {
  return optionsToFind(id)?.length === 0;
}
