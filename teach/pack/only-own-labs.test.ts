/** Goal: a course can do without TypeKV's parts. Method: read a small lab, and switch on the setting of an edition. */
import { join } from 'node:path';

import { printOwnLabs } from '#cli/parts/print-own-labs';
import { describeLosses } from '#cli/project/edition-contents';
import { editorFiles, gradedTestsFile } from '#cli/project/editor-files';
import { readProjectFile } from '#cli/project/project-files';
import { stubsOfLostLabs } from '#cli/project/saved-base';
import { type SelectOptions, select } from '#grader/run/plan/plan';
import { folderForFile } from '#harness/testing/fixtures';
import { courseToTry, publicCourse } from '#teach/own-tests/own-tests';
import { sampleLab, testSource, writeCourse } from '#teach/own-tests/testing/sample-course';

import { assignsOnlyOwnLabs, checkOnlyOwnLabs } from './only-own-labs';

const folder = folderForFile();
const own = writeCourse(join(folder, 'own'), sampleLab());
const mixed = writeCourse(join(folder, 'mixed'), {
  ...sampleLab(),
  'more.ts': testSource('more'),
  'course.yml': `timezone: UTC
labs: [add-one]
assignments:
  a: { parts: [add-one] }
  b: { parts: [lab1], tests: [{ file: more.ts }] }
  c: { parts: [add-one], tests: [{ file: more.ts }] }
`,
});

describe('pack', () => {
  const check = (course: string, assignment?: string, ...revealed: string[]): void =>
    checkOnlyOwnLabs({ course, assignment }, publicCourse({ course, assignment }).files, new Set(revealed));

  test('accepts the option if the packed assignments have only own labs', () => {
    expect(() => check(own, undefined, 'add-one')).not.toThrow();
    expect(() => check(mixed, 'a')).not.toThrow();
  });

  test('names the assignment, test or revealed part that needs a part of TypeKV', () => {
    expect(() => check(mixed)).toThrow('the assignment b has lab1');
    expect(() => check(mixed, 'c')).toThrow('your test lab1/more belongs to lab1');
    expect(() => check(own, undefined, 'lab2a')).toThrow('--reveal names lab2a');
    expect(() => checkOnlyOwnLabs({ course: own }, undefined, new Set())).toThrow('has no own lab');
  });

  test('suggests the option only if no assignment has a part of TypeKV', () => {
    expect([own, mixed].map(assignsOnlyOwnLabs)).toEqual([true, false]);
  });
});

describe('in an edition with only own labs', () => {
  const course = courseToTry(own).with({ hasOnlyOwnLabs: true });

  test('a command without a part means the own labs, and does not advertise them', () => {
    expect(select({ parts: [] }, course).tests.map(({ test }) => test.id)).toEqual(['add-one/adds']);
    expect(select({ parts: [], test: ['adds', 'add-one/adds'] }, course).parts).toHaveLength(1);
    expect(printOwnLabs('next', { course, solution: { name: 'labs', folder }, assumed: new Set() })).toBe('');
  });

  test.each<[string, SelectOptions]>([
    ['lab2', { parts: ['lab2'] }],
    ['production', { parts: ['production'] }],
    ['lab1', { parts: [], assume: 'lab1' }],
    ['lab1', { parts: [], test: 'lab1/delete' }],
  ])('%s is refused in %j', (name, options) => {
    expect(() => select(options, course, course.suites)).toThrow(
      `This course does not use ${name}. Its labs: add-one.`,
    );
  });

  test("the editor's files name no part of TypeKV", () => {
    expect(JSON.stringify(editorFiles(readProjectFile, course)) + gradedTestsFile(course)).not.toMatch(/lab\d/);
  });

  test("an update keeps the base of TypeKV's stubs for a later edition, and says that the work is kept", () => {
    const base = new Map(
      ['labs/lab1/raw-api.ts', 'labs/add-one/add.ts', 'labs/tsconfig.json'].map((path) => [path, '']),
    );
    expect([...stubsOfLostLabs(base, course).keys()]).toEqual(['labs/lab1/raw-api.ts']);
    const before = { tests: [], reference: [], hasGuesses: true };
    expect(describeLosses(before, { ...before, onlyOwnLabs: true })[1]).toMatch(/Your files in labs\/ are kept/);
  });
});
