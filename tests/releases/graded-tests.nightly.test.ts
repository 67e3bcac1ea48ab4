/**
 * Goal: an instructor's test that was written like the graded tests of a release still accepts the reference. Method:
 * take each file that defines tests from the release's commit, let it import today's helpers, and list it in a course
 * file. This needs the history of the repository.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import type { GradeResults } from '#grader/run/results';
import { PARTS } from '#kit/parts';
import { discardFiles, makeTemporaryFolder } from '#server/system/files';
import { writeCourse } from '#teach/own-tests/testing/sample-course';
import { RELEASES, readNames, releaseCommits } from '#tools/release/names';

jest.setTimeout(1_200_000);

const git = (...words: string[]): string => execFileSync('git', words, { cwd: PROJECT_ROOT, encoding: 'utf8' });

/** The files of a released suite that define or list tests. They import all other files by their names of today. */
function releasedFiles(release: string, suite: string): Record<string, string> {
  const commit = releaseCommits().get(release)!;
  const found = git('grep', '-lE', String.raw`docsAnchor|const tests\b`, commit, '--', suite, ':!*.test.ts');
  const paths = found.match(/(?<=:).*(?=\.ts$)/gm)!;
  const asInstructor = (path: string): string =>
    git('show', `${commit}:${path}.ts`).replaceAll(/from '(\.[^']*)'/g, (written, name: string) => {
      const imported = posix.join(posix.dirname(path), name);
      return paths.includes(imported) ? written : `from '#${imported}'`;
    });
  return Object.fromEntries(paths.map((path) => [`${path}.ts`, asInstructor(path)]));
}

const SUITES = RELEASES.filter((release) => Object.keys(readNames(release).testImports ?? {}).length > 0).flatMap(
  (release) => {
    const parts = new Set(
      Object.values(readNames(release).project).flatMap((ids) => ids.map((id) => id.split('/')[0])),
    );
    const folders = new Set(PARTS.filter(({ name }) => parts.has(name)).map(({ folder }) => folder));
    return [...folders].map((folder) => [release, folder] as const);
  },
);

let course: string;
beforeEach(() => (course = makeTemporaryFolder('typekv-test-')));
afterEach(() => discardFiles(course));

test.each(SUITES)('the graded tests of release %s for %s work as the tests of a course', (release, folder) => {
  const file = writeCourse(course, {
    ...releasedFiles(release, `grader/suites/${folder}`),
    'own.ts': `import { tests as released } from './grader/suites/${folder}/tests';
      export const tests = released.map((test) => ({ ...test, id: test.id.replace('/', '/course-') }));`,
    'course.yml': `timezone: UTC\nassignments: { a: { parts: ${folder}, tests: [{ file: own.ts, hidden: false }] } }`,
  });
  const options = '--test course- --solution reference --seed 1 --no-type-check --json results.json'.split(' ');
  const words = [join(PROJECT_ROOT, 'typekv'), 'grade', folder, '--course', file, ...options];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { cwd: course, encoding: 'utf8' });
  expect(status === 0 ? '' : stderr + stdout).toBe('');
  const { parts } = JSON.parse(readFileSync(join(course, 'results.json'), 'utf8')) as GradeResults;
  const ids = parts.flatMap(({ tests }) => tests.map(({ id }) => id.replace('/course-', '/')));
  expect(Object.values(readNames(release).project).flat()).toEqual(expect.arrayContaining(ids));
  expect(ids.length).toBeGreaterThan(0);
});
