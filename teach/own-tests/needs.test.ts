/** Goal: the commands know what an own lab needs. Method: read a course whose labs build on other parts. */
import { join } from 'node:path';

import { Course } from '#grader/catalogue/course';
import type { CoursePart } from '#grader/catalogue/course-part';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import { folderForFile } from '#harness/testing/fixtures';
import { parseCourse } from '#teach/course/read-course';
import { assumedFiles, neededFolders } from '#teach/hand-in/part-files';
import { usedParts } from '#teach/hand-in/used-files';
import { unlistedImports } from '#teach/labs/check/needs';
import { assignsOnlyOwnLabs, checkOnlyOwnLabs } from '#teach/pack/only-own-labs';

import { courseToTry, publicCourse } from './own-tests';
import { LABS_WITH_NEEDS } from './testing/labs-with-needs';
import { writeCourse } from './testing/sample-course';

const home = folderForFile();
const file = writeCourse(home, LABS_WITH_NEEDS);
const course = courseToTry(file);

const foldersOf = (parts: readonly CoursePart[]): string[] => [...new Set(parts.map(({ folder }) => folder))];

function courseWith(labs: string): Course {
  const [first] = parseCourse(`timezone: UTC\nlabs:\n${labs}\nassignments: { a: { parts: lab1 } }`, file);
  return new Course({ sources: first!.labs });
}

test('an edition knows the needs without the course file', () => {
  const edition = new Course({ files: JSON.parse(JSON.stringify(course.files)) as Course['files'] });
  expect(edition.ownParts.map((part) => foldersOf(part.buildsOn()))).toEqual([[], ['replication'], ['lab1', 'lab2a']]);
});

test('a lab also builds on what its needs need, and a part stands for its whole folder', () => {
  const chain = '- { folder: replication, needs: lab2aa }\n- { folder: shards, needs: replication }';
  const names = courseWith(chain)
    .part('shards')!
    .needs!.map(({ name }) => name);
  expect(names).toEqual(['lab2aa', 'lab2ab', 'lab2ac', 'replication']);
});

test.each([
  ['- replication\n- { folder: shards, needs: [replicaton] }', ":4: needs: unknown part 'replicaton'. Did you mean"],
  ['- { folder: shards, needs: [shards] }', ':3: needs: shards cannot need itself'],
  ['- { folder: shards, needs: sessions }\n- { folder: sessions, needs: shards }', ':3: needs: list sessions before'],
  ['- { needs: lab2a }', ':3: labs: folder is missing'],
])('the course file refuses %j with its line', (labs, message) => {
  expect(() => courseWith(labs)).toThrow(message);
});

test('the edition of one assignment has the labs that it needs', () => {
  const { files } = publicCourse({ course: file, assignment: 'second' });
  expect(files!.labs!.map(({ name }) => name)).toEqual(['replication', 'shards']);
});

test('--only-own-labs is refused, and not suggested, if a lab needs a part of TypeKV', () => {
  expect(() => checkOnlyOwnLabs({ course: file }, course.files, new Set())).toThrow('sessions needs lab2a');
  expect(assignsOnlyOwnLabs(file)).toBe(false);
});

test("the reference of a lab runs on its author's solution of the labs that it needs", () => {
  const folders = foldersFor({ name: 'reference', folder: home + '-empty' }, [course.part('shards')!], new Set());
  expect(folders['replication']).toBe(join(home, 'replication', 'solution'));
});

test('a student hands in a needed lab, unless it is assumed; then the job gets the solution', () => {
  const [own, assuming] = [undefined, 'replication'].map((assume) => select({ parts: ['shards'], assume }, course));
  expect([neededFolders(own!), [...assumedFiles(own!).keys()]]).toEqual([['replication', 'shards'], []]);
  expect([neededFolders(assuming!), [...assumedFiles(assuming!).keys()]]).toEqual([
    ['shards'],
    ['replication/replica.ts'],
  ]);
});

test('lab1 does not make a lab on Raft late', () => {
  expect(foldersOf(usedParts(course.part('sessions')!))).toEqual(['lab2a', 'sessions']);
});

test('lab check names each import of a part that is not listed', () => {
  expect(course.ownParts.flatMap(unlistedImports)).toEqual([]);
  expect(courseWith('- shards\n- sessions').ownParts.flatMap(unlistedImports)).toEqual([
    { text: expect.stringMatching(/shard\.ts:1: .* replication under needs/) },
    { text: expect.stringMatching(/server\.ts:2: .* lab2a under needs/) },
  ]);
});
