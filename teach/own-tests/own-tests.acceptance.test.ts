/** Goal: the tests of a course file join their parts, mistakes in them are refused, and hidden ones stay hidden. */
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { type Course, EDITION } from '#grader/catalogue/course';
import { suiteOf, testById } from '#grader/catalogue/suites';
import { InputFiles } from '#grader/result-cache/test-inputs';
import { PROJECT_ROOT } from '#grader/root';
import { docsOf } from '#grader/run/explain/docs-of';
import { replayCommand } from '#grader/run/explain/replay-command';
import { select } from '#grader/run/plan/plan';
import { folderForTest } from '#harness/testing/fixtures';

import { courseToCompare, courseToGrade, courseToTry, publicCourse } from './own-tests';
import { readTestFiles } from './test-files';
import { SECRET, sampleCourse, sampleLab, testSource, writeCourse } from './testing/sample-course';

let folder: string;
beforeEach(() => (folder = folderForTest()));

const COURSE = `timezone: UTC
assignments:
  store:
    parts: [lab1]
    tests: [{ file: a.ts, hidden: false }, { file: b.ts, hidden: true }]
`;

/** A course with the public file `a.ts` and the hidden file `b.ts`. */
function courseWith(files: Readonly<Record<string, string>>): string {
  return writeCourse(folder, { 'course.yml': COURSE, 'a.ts': testSource('a'), 'b.ts': testSource('b'), ...files });
}

const idsOfLab1 = (course: Course): string[] => select({ parts: ['lab1'] }, course).tests.map(({ test }) => test.id);

test('the tests follow those of their part, hidden ones last, and the suite that the pages show is unchanged', () => {
  const before = idsOfLab1(EDITION);
  const course = courseToGrade({ course: writeCourse(folder, sampleCourse()) });
  expect(idsOfLab1(course)).toEqual([...before, 'lab1/large-value', 'lab1/overwrite']);
  expect(testById('lab1/overwrite', course).points).toBe(7);
  expect(suiteOf('lab1').map(({ id }) => id)).toEqual(before);
  expect(testById('lab1/delete', course).origin).toBeUndefined();
});

test('students get the public files and their helpers, and no byte of a hidden file or of its helpers', () => {
  const files = { ...sampleCourse(), 'tests/shared/index.ts': 'export type Size = number;' };
  const source = `import type { Size } from './shared';\n${sampleCourse()['tests/large-value.ts']}`;
  const given = publicCourse({ course: writeCourse(folder, { ...files, 'tests/large-value.ts': source }) }).files;
  expect(Object.keys(given!.sources)).toEqual(['tests/large-value.ts', 'tests/shared/index.ts']);
  expect(JSON.stringify(given)).not.toMatch(new RegExp(`${SECRET}|exam`));
});

test.each([
  ['directly', { 'a.ts': `import './b';\n${testSource('a')}` }, 'a.ts'],
  ['for a type', { 'a.ts': `import type {} from './b.js';\n${testSource('a')}` }, 'a.ts'],
  ['with require', { 'a.ts': `require('./b.ts');\n${testSource('a')}` }, 'a.ts'],
  ['through a helper', { 'a.ts': `import './x/c';\n${testSource('a')}`, 'x/c.ts': "export * from '../b';" }, 'x/c.ts'],
  ['through a link', { 'a.ts': `import './link';\n${testSource('a')}` }, 'a.ts'],
])('a public test that imports a hidden file %s is refused', (_, files, importer) => {
  const course = courseWith(files);
  symlinkSync('b.ts', join(folder, 'link.ts'));
  expect(() => publicCourse({ course }).files).toThrow(
    `${importer} belongs to public tests, but it imports the hidden file b.ts`,
  );
});

test('a file that another assignment hides is not public', () => {
  const other = '  exam:\n    parts: [lab1]\n    tests: [{ file: a.ts, hidden: true }]\n';
  const course = courseWith({ 'course.yml': COURSE + other });
  expect(() => publicCourse({ course, assignment: 'store' }).files).toThrow(
    'a.ts is listed as public, and also as hidden.',
  );
});

test('a hidden file in the checkout is refused, because an edition could include it', () => {
  const hidden = [join(PROJECT_ROOT, 'grader', 'root.ts')];
  expect(() => readTestFiles(PROJECT_ROOT, { public: [], hidden }, hidden)).toThrow('inside the folder of TypeKV');
});

test.each([
  ['export const =', /a\.ts does not load:[^]*export const =/],
  ["throw new Error('oops');", 'a.ts:1 does not load: oops'],
  ["import './c';", "a.ts cannot import './c': there is no c.ts."],
  ["import '../c';", 'outside of the folder of the course file'],
  ["import '#kit/nothing';", "a.ts:1 cannot import '#kit/nothing': there is no such module."],
  [
    "import { nothing as alias } from '#kit/bytes'; export const later = () => alias();",
    "a.ts:1 cannot import nothing from '#kit/bytes': there is no such export.",
  ],
  ["import { rawGet } from '#labs/lab1/raw-api'; rawGet();", 'rawGet belongs to the solution, so call it inside'],
  ["import 'fast-check';", 'it is not available to a test'],
  ["import '#kit/../teach/queued-rounds';", 'it is not available to a test'],
  ['export const tests = [];', 'a.ts has no tests.'],
  [testSource('a', "part: 'lab2'"), /a\.ts:2 does not load: .*part must be one of lab1, lab2aa/],
  [testSource('a', "part: 'lab4a'"), 'would never count: the assignment that lists this file grades only lab1.'],
  [testSource('delete'), 'the test lab1/delete has the id of a test of TypeKV.'],
  [testSource('b'), 'b.ts:2: the test lab1/b has the id of a test in a.ts:2.'],
  [testSource('../a'), 'needs a name of at most 80'],
  [testSource('a', 'points: 0.5'), 'points must be'],
  [testSource('a', 'seeds: 0'), 'seeds must be'],
  [testSource('a', "faults: ['fire']"), 'a fault must be one of'],
])('a mistake in a file is refused by name (%#)', (source, message) => {
  expect(() => courseToGrade({ course: courseWith({ 'a.ts': source }) })).toThrow(message);
});

test('a test whose section is gone from a page of TypeKV leads to that page, with a warning', () => {
  const printed = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const course = courseToGrade({ course: courseWith({ 'a.ts': testSource('a', "section: 'The contract'") }) });
  const warnings = printed.mock.calls.join('');
  printed.mockRestore();
  expect(warnings).toMatch(/^Warning: a\.ts:2: the test lab1\/a names the section 'the-contract'/);
  expect(docsOf(testById('lab1/a', course), 'exception', course)).toBe('docs/lab1.md#lab1-standalonekv');
});

test("a test of an own lab is refused if the lab's page lacks its section", () => {
  const lab = sampleLab();
  const tests = lab['add-one/tests.ts']!.replace('seeds: 1', "section: 'Nowhere'");
  expect(() => courseToGrade({ course: writeCourse(folder, { ...lab, 'add-one/tests.ts': tests }) })).toThrow(
    /names the section 'nowhere', but the page of add-one has no such heading/,
  );
});

test.each([
  '#grader/catalogue/define-test',
  '#grader/parts/scenarios/draws',
  '#grader/parts/lab1/tests/answered-client',
  '#harness/scenario/check',
  '#cluster/raft-node',
  '#server/system/files',
  '#sql/errors',
])('the private module %s is refused, and the message names what a test can import', (name) => {
  const course = courseWith({ 'a.ts': `import '${name}';\n${testSource('a')}` });
  expect(() => courseToGrade({ course })).toThrow(
    `a.ts:1 cannot import '${name}': it is not available to a test. Import only typekv/lab, typekv/kit/…`,
  );
});

test('the sources of a test that imports a private module can still be compared with stored grades', () => {
  const source = "import '#grader/catalogue/define-test';";
  expect(courseToCompare({ course: courseWith({ 'a.ts': source }) }).files).toEqual({
    public: ['a.ts'],
    hidden: ['b.ts'],
    sources: { 'a.ts': source, 'b.ts': testSource('b') },
  });
});

test("a test may import a type without the word 'type'", () => {
  const source = "import { Engine } from 'typekv/kit/engine';\nlet engine: Engine;\n";
  const course = courseToGrade({ course: courseWith({ 'a.ts': source + testSource('a') }) });
  expect(idsOfLab1(course)).toContain('lab1/a');
});

test('a replay command is offered only to a reader who has the test', () => {
  const code = { solution: { name: 'labs', folder }, assumed: new Set<string>() };
  const commands = (course: Course): string[] =>
    ['a', 'b', 'delete'].map((name) =>
      replayCommand({ kind: 'test', testId: `lab1/${name}` }, { ...code, course }, 'linux'),
    );
  const [file, grade] = [courseWith({}), 'npx typekv grade lab1 --test'];
  expect(commands(courseToGrade({ course: file }))).toEqual([`${grade} a`, '', `${grade} delete`]);
  expect(commands(courseToTry(file))).toEqual([
    `${grade} a --course ${file}`,
    `${grade} b --course ${file}`,
    `${grade} delete`,
  ]);
});

test("an edit of a helper file outdates the remembered results of the instructor's tests, and no others", () => {
  writeFileSync(join(folder, 'package.json'), '{ "imports": {} }');
  const keysWith = (helper: string): (string | undefined)[] => {
    const course = courseToGrade({
      course: courseWith({ 'a.ts': `import './c';\n${testSource('a')}`, 'c.ts': helper }),
    });
    const files = new InputFiles({}, EDITION, folder);
    return ['lab1/a', 'lab1/delete'].map((id) => files.of({ test: testById(id, course), firstSeed: 1, seeds: 1 })!.key);
  };
  const [before, after] = [keysWith('// one'), keysWith('// two')];
  expect(after[0]).not.toBe(before[0]);
  expect(after[1]).toBe(before[1]);
});
