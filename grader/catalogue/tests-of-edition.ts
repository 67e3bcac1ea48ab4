/** The extra tests of a course as plain data, and their file in an edition. */
import { existsSync, readFileSync } from 'node:fs';

import type { OwnLab } from './own-labs';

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
  /** The ids of the tests that the instructor's solution does not pass. A grade does not run them: see `Witness`. */
  readonly withoutVerdict?: readonly string[] | undefined;
  /** Whether these are a student's own tests, which run instead of the graded ones. Default: false. */
  readonly ungraded?: boolean;
}

/** The folder of an edition that has its extra tests, and the file in it that has their `ExtraTestFiles` as JSON. */
export const EXTRA_TESTS_FOLDER = 'grader/extra-tests';
export const EXTRA_TESTS_FILE = 'tests.json';

/** Reads a JSON file that TypeKV has written. `undefined` if there is no such file. */
export function readExtraTests(file: string): ExtraTestFiles | undefined {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as ExtraTestFiles) : undefined;
}
