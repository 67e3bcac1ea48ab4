/** `--file`: reads a student's own test file with its helpers. */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, posix, resolve, sep } from 'node:path';

import { warnOnce } from '#cli/print';
import type { Course } from '#grader/catalogue/course';
import { extraTestsOf } from '#grader/catalogue/extra-tests';
import { pathsOfImport } from '#grader/catalogue/load-extra-tests';
import { checkSection } from '#grader/next/lesson-page';
import { UsageError } from '#grader/usage-error';
import { readUserText } from '#grader/user-text';
import { loadCompiler } from '#harness/typescript/load-compiler';
import { decodeText } from '#kit/decode-text';
import { isOwnTest } from '#server/system/list-files';

/**
 * The same course, but with the tests of the file as its only extra tests.
 * @throws UsageError if the file or one of its tests is invalid
 */
export function withTestFile(base: Course, file: string): Course {
  if (!isFile(file)) throw new UsageError(`--file ${file}: there is no such file.`);
  if (!file.endsWith('.ts')) throw new UsageError(`--file ${file}: the name of a test file must end with .ts.`);
  const path = pathInProject(file, base);
  const sources = withHelpers(path, resolve(file));
  const files = { public: [path], hidden: [], sources, labs: base.files?.labs ?? [], ungraded: true };
  const course = base.with({ files, findOptions: ['--file', file] });
  const tests = extraTestsOf(course);
  if (tests.length === 0)
    throw new UsageError(`--file ${file}: it has no tests. Import test from 'typekv/lab', and call it.`);
  for (const test of tests) {
    const place = (): string => test.origin!.place() ?? path;
    if (tests.find(({ title }) => title === test.title) !== test)
      throw new UsageError(`${place()}: an earlier test has the same title. Choose another one.`);
    const { problem, warning } = checkSection(test, course);
    if (problem !== undefined) throw new UsageError(`${place()}: the test ${problem}`);
    if (warning !== undefined) warnOnce(`${place()}: the test ${warning}`);
  }
  return course;
}

/** The path of a file in a project: `labs/lab2b/x.test.ts`. Only its name if it is not in the folder of a part. */
function pathInProject(file: string, { folders }: Course): string {
  const names = resolve(file).split(sep);
  const folder = names.findLastIndex((name) => folders.includes(name));
  return folder < 0 ? basename(file) : ['labs', ...names.slice(folder)].join('/');
}

/** The texts of a test file and of the files that it imports, by path. Files of the solution are left out. */
function withHelpers(first: string, firstFile: string): Record<string, string> {
  const fileAt = (path: string): string => resolve(dirname(firstFile), posix.relative(posix.dirname(first), path));
  const sources = new Map([[first, readUserText(firstFile)]]);
  // The loop also visits the entries that it adds.
  for (const [importer, text] of sources) {
    for (const name of importsIn(text).filter((each) => each.startsWith('.'))) {
      const path = pathsOfImport(importer, name).find((each) => isFile(fileAt(each)));
      if (path === undefined) throw new UsageError(`${importer} cannot import '${name}': there is no such file.`);
      const file = fileAt(path);
      const imported = readUserText(file, file, decodeText);
      if (!path.startsWith('labs/') || isTestCode(path) || importsIn(imported).includes('typekv/lab'))
        sources.set(path, readUserText(file));
    }
  }
  return Object.fromEntries(sources);
}

/** Whether a file in `labs/` is no part of a solution, as in `labs/tsconfig.json`. */
function isTestCode(path: string): boolean {
  return isOwnTest(path) || path.includes('/testing/');
}

/** Empty for a file with a syntax error, which is reported when the file is loaded. */
function importsIn(text: string): readonly string[] {
  const compiler = loadCompiler();
  try {
    const { body } = compiler.parseSync(text, { syntax: 'typescript', decorators: true });
    return body.flatMap((statement) => ('source' in statement ? (statement.source?.value ?? []) : []));
  } catch {
    return [];
  }
}

function isFile(file: string): boolean {
  return existsSync(file) && statSync(file).isFile();
}
