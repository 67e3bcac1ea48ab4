/** Goal: a mistake in one lab stops only the commands that need this lab. Method: break a lab in each of its files. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';

import { select } from '#grader/run/plan/plan';
import { folderForFile } from '#harness/testing/fixtures';

import { courseToGrade, courseToTry, publicCourse } from './own-tests';
import { LABS_WITH_NEEDS } from './testing/labs-with-needs';
import { writeCourse } from './testing/sample-course';

const home = folderForFile();

const withHidden = (file: string): string =>
  LABS_WITH_NEEDS['course.yml']!.replace(
    '[replication] }\n',
    `[replication], tests: { file: ${file}, hidden: true } }\n`,
  );

/** @param changes `undefined` removes the files whose paths begin with the key */
function courseWith(changes: Readonly<Record<string, string | undefined>>): string {
  const removed = Object.keys(changes).filter((path) => changes[path] === undefined);
  const files = Object.entries({ ...LABS_WITH_NEEDS, ...changes }).filter(
    ([path]) => !removed.some((each) => path.startsWith(each)),
  );
  return writeCourse(mkdtempSync(join(home, 'course-')), Object.fromEntries(files) as Record<string, string>);
}

test.each([
  ['stubs', { 'replication/solution/replica.ts': 'export function (' }, /replica\.ts:1: syntax error/],
  ['tests', { 'replication/tests.ts': `${LABS_WITH_NEEDS['replication/tests.ts']}throw 'oh';` }, /does not load: oh/],
  ['imports', { 'replication/tests.ts': "import './lost';" }, /cannot import '.\/lost'/],
  ['page', { 'replication/lab.md': 'No title' }, /course\.yml:2: .*lab\.md:1: begin the page/],
  ['folder', { 'replication/': undefined, 'course.yml': withHidden('replication/hidden.ts') }, /there is no folder/],
])('a mistake in the %s of a lab stops it and the labs that need it, but no other', (_, changes, message) => {
  const course = courseWith(changes);
  const tried = courseToTry(course);
  expect(select({ parts: ['sessions'] }, tried).tests).toHaveLength(1);
  expect(courseToGrade({ course, assignment: 'third' }).files!.public).toEqual(['sessions/tests.ts']);
  for (const options of [{ parts: ['replication'] }, { parts: ['shards'] }, { parts: [], test: 'shards/own-keys' }])
    expect(() => select(options, tried)).toThrow(message);
  for (const assignment of [undefined, 'second']) expect(() => publicCourse({ course, assignment })).toThrow(message);
});

test.each([
  ['replication/hidden.ts', undefined, /course\.yml:4: file: there is no file/],
  ['replication/hidden.ts', '', /hidden\.ts has no tests/],
  ['hidden.ts', '', /hidden\.ts has no tests/],
])('the hidden file %s with the text %j stops only the lab of its assignment', (file, text, message) => {
  const tried = courseToTry(courseWith({ 'course.yml': withHidden(file), [file]: text }));
  expect(select({ parts: ['sessions'] }, tried).tests).toHaveLength(1);
  expect(() => select({ parts: ['replication'] }, tried)).toThrow(message);
});
