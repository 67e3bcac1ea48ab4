/**
 * Extra tests are graded tests that an instructor adds to the parts of the course. They travel as plain data, so they
 * need no shared folder: in a file of an edition, in a job of a class, and in each task of a worker that runs one.
 * `testsOf` and `testById` find them. `CATALOGUE` does not, so they never appear in the pages.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import type * as UngradedFile from '#grader/lab/ungraded';
import { PROJECT_ROOT } from '#grader/root';
import type { PrintedFrame } from '#harness/trace/stack-frame';
import { decodeText } from '#kit/decode-text';

import type { GradedTest } from './graded-test';
import type * as LoaderFile from './load-extra-tests';
import { type OwnLab, useOwnLabs } from './own-labs';

/** The source files of extra tests. Paths are relative to the course file, and use `/`. */
export interface ExtraTestFiles {
  /** The paths of the files that export tests which students can run. */
  readonly public: readonly string[];
  /** The paths of the files that export tests which students do not get. */
  readonly hidden: readonly string[];
  /** The texts of these files and of the helper files that they import, by path. */
  readonly sources: Readonly<Record<string, string>>;
  /** The instructor's own labs, whose tests are among these files. */
  readonly labs?: readonly OwnLab[];
  /** Whether these are a student's own tests, which run instead of the graded ones. Default: false. */
  readonly ungraded?: boolean;
}

/** The folder of an edition that has its extra tests, and the file in it that has their `ExtraTestFiles` as JSON. */
export const EXTRA_TESTS_FOLDER = 'grader/extra-tests';
export const EXTRA_TESTS_FILE = 'tests.json';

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

function filesOfEdition(): ExtraTestFiles | undefined {
  return readExtraTests(join(PROJECT_ROOT, EXTRA_TESTS_FOLDER, EXTRA_TESTS_FILE));
}

/** Adds the own labs of this edition to the parts, without loading their tests. Call it before the parts are read. */
export function useLabsOfEdition(): void {
  useOwnLabs(filesOfEdition()?.labs ?? []);
}

/** Reads a JSON file that TypeKV has written. `undefined` if there is no such file. */
export function readExtraTests(file: string): ExtraTestFiles | undefined {
  return existsSync(file) ? (JSON.parse(decodeText(readFileSync(file))) as ExtraTestFiles) : undefined;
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

/** Whether commands without the option `--course`, such as `next`, find a test. */
export function isInEdition(id: string): boolean {
  return optionsToFind(id)?.length === 0;
}
