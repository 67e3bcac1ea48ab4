/**
 * What `typekv/lab` means in jest; see `harness/typescript/jest-preset.js`. Simulations run outside of jest.
 * So each test here only starts `grade --file`, which loads the same file with the real `typekv/lab`.
 */
import { join, relative, sep } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import type { TestOptions } from '#grader/lab/api';
import { areUntouched } from '#grader/next/find-stub';
import type { Part } from '#kit/parts';

import { SOLUTION, runGrade } from './grade-test';

export { NO_ANSWER } from '#grader/lab/api';

/** The parts whose tests this file has skipped. jest loads this module again for each file. */
const skipped = new Set<string>();

export function test(title: string, ...rest: readonly unknown[]): void {
  const testPath = expect.getState().testPath!;
  const file = relative(process.cwd(), testPath).replaceAll(sep, '/');
  const waitsFor = partNotStarted(testPath, rest.length > 1 ? (rest[0] as TestOptions | null)?.part : undefined);
  if (waitsFor === undefined)
    return it(title, () => runGrade(['--file', file, '--test', expect.getState().currentTestName!]));
  // jest shows the titles of skipped tests only with --verbose.
  if (!skipped.has(waitsFor)) process.stderr.write(`${file}: skipped, because ${waitsFor} is not started.\n`);
  skipped.add(waitsFor);
  it.skip(title, () => undefined);
}

export function check(): never {
  throw new Error("check works only inside of a test that you declare with test from 'typekv/lab'.");
}

/**
 * The name of a test's part, if the student's code runs and has only the stubs of that part.
 *
 * @param named the option `part` of the test
 */
function partNotStarted(testPath: string, named: string | undefined): string | undefined {
  const names = testPath.split(sep);
  const labs = names.lastIndexOf('labs');
  if (SOLUTION !== 'labs' || labs < 0) return undefined;
  const isOfTest = ({ name, folder }: Part): boolean =>
    named === undefined ? folder === names[labs + 1] : name === named;
  const part = EDITION.parts.findLast(isOfTest);
  if (part === undefined) return undefined;
  const { name, folder, files } = part;
  const path = join(names.slice(0, labs + 1).join(sep), folder);
  return path !== testPath && areUntouched(path, EDITION, files) ? name : undefined;
}
