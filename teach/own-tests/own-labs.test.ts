/** Goal: the commands know a lab of a course file. Method: read a small lab, as `grade --course` does. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';

import { printHint } from '#cli/next/print-hint';
import { describeTest } from '#cli/next/print-next';
import { printOwnLabs } from '#cli/parts/print-own-labs';
import { EDITION } from '#grader/catalogue/course';
import { testById } from '#grader/catalogue/suites';
import { isStub } from '#grader/next/find-stub';
import { hintCommand } from '#grader/run/explain/replay-command';
import { hasFilesOf } from '#grader/run/plan/parts-home';
import { select } from '#grader/run/plan/plan';
import { foldersFor } from '#grader/run/plan/solution';
import type { TestResult } from '#grader/run/results';
import { courseOfTask } from '#grader/worker/run-task';
import { folderForFile } from '#harness/testing/fixtures';
import { PARTS } from '#kit/parts';
import { partsToGrade } from '#teach/course/course-options';
import { parseCourse } from '#teach/course/read-course';
import { describeOwnFiles } from '#teach/pack/describe-own-files';

import { courseToTry } from './own-tests';
import { hasSameOwnTests, ownSourcesHash, ownTestsHash } from './same-tests';
import { SECRET, sampleLab, writeCourse } from './testing/sample-course';

const folder = folderForFile();
const file = writeCourse(folder, sampleLab());
const course = courseToTry(file);
const code = { course, solution: { name: 'labs', folder }, assumed: new Set<string>() };

test('reading a course file changes neither the parts of the kit nor another course', () => {
  const own = (parts: readonly { name: string }[]): boolean => parts.some(({ name }) => name === 'add-one');
  expect([course.parts, EDITION.parts, PARTS].map(own)).toEqual([true, false, false]);
  expect(() => select({ parts: ['add-one'] }, EDITION)).toThrow("Unknown part 'add-one'");
  expect([course, course.parts, ...course.parts].every((value) => Object.isFrozen(value))).toBe(true);
});

test("a worker builds the course from a task's data, whichever tasks it has run before", () => {
  const task = { kind: 'seeds', testId: 'lab1/delete', folders: {}, firstSeed: 1, seeds: 1 } as const;
  const built = [course.files, undefined, structuredClone(course.files)].map((extraTests) =>
    courseOfTask({ ...task, extraTests }),
  );
  expect(built.map(({ folders }) => folders)).toEqual([course.folders, EDITION.folders, course.folders]);
  expect(testById('add-one/adds', built[2]!)).toBe(testById('add-one/adds', built[0]!));
});

test('the data that editions and jobs get has no solution, mutant or answer', () => {
  expect(JSON.stringify(course.files)).not.toContain(SECRET);
});

test('pack lists what students get of a lab, and says whether the solution is among it', () => {
  const describe = (...revealed: string[]) => describeOwnFiles(file, course.files!, new Set(revealed)).join('\n');
  expect(describe()).toMatch(/stubs: add.ts, step.ts\n {2}tests: add-one.tests.ts\nThey do not get its solution\.$/);
  expect(describe('add-one')).toMatch(/also contains your solution of add-one\.$/);
});

test('the commands that an author reads name the course file', () => {
  expect(hintCommand('add-one/adds', code)).toMatch(/--more --course .*course\.yml/);
  expect(printOwnLabs('next', code)).toMatch(/npx typekv next add-one --course .*course\.yml/);
});

test("a hint that names the page of an own lab leads its author to the author's file", () => {
  const labs = course.files!.labs!.map((lab) => ({
    ...lab,
    page: '# Sums\n\n<details><summary>Hint</summary>\n\nRead docs/add-one.md again.\n\n</details>\n',
  }));
  const failure = { docs: 'docs/add-one.md#sums', rule: 'sums', message: 'The sum is wrong.', replay: '' };
  const next = describeTest(
    { id: 'add-one/adds', verdict: 'violation', failure } as TestResult,
    { ...code, course: course.with({ files: { ...course.files!, labs } }), solution: { name: 'reference', folder } },
    1_000,
  );
  expect(printHint(next, 1)).toMatch(/Read \S*add-one\/lab\.md again/);
});

test('a test of an own lab that is not named leads to that lab', () => {
  expect(() => select({ parts: ['lab3c'], test: 'adds' }, course)).toThrow('name the lab add-one');
});

test('an author who grades no project is told to use the reference', () => {
  mkdirSync(join(folder, 'empty'));
  for (const home of [folder, join(folder, 'empty')])
    expect(() => foldersFor({ name: 'labs', folder: home }, course.partsNamed('add-one')!, new Set())).toThrow(
      'add --solution reference',
    );
});

test('a complete file that a lab hands out is no work until a student changes its code', () => {
  const given = course.addedStubs.get('labs/add-one/step.ts')!;
  expect(
    [given, '// Mine.\nexport const STEP=1', given.replace('= 1', '= 2')].map((text) => isStub(text, course)),
  ).toEqual([true, true, false]);
});

test('a folder with the bare files of a lab is recognized', () => {
  const found = [join(folder, 'add-one', 'solution'), folder].map((path) => hasFilesOf(path, course.part('add-one')!));
  expect(found).toEqual([true, false]);
});

test('--assume refuses an own lab that the assignment does not need', () => {
  const [assignment] = parseCourse('timezone: UTC\nlabs: [add-one]\nassignments: { a: { parts: lab1 } }', file);
  expect(() => partsToGrade(assignment, { parts: [], assume: 'add-one' })).toThrow('which none of them needs');
});

test('the course file refuses a name that a hand-in could confuse with another', () => {
  const text = 'timezone: UTC\nlabs: [add-one, addone]\nassignments: { a: { parts: lab1 } }';
  expect(() => parseCourse(text, file)).toThrow('addone is too similar to add-one');
});

test('a changed test outdates the results of a term, but a corrected page does not', () => {
  const hashAfter = (path: string): string | undefined =>
    ownTestsHash(courseToTry(writeCourse(folder, { [path]: `${sampleLab()[path]}\n// More.\n` })));
  const before = ownTestsHash(course);
  expect(hashAfter('add-one/lab.md')).toBe(before);
  expect(hashAfter('add-one/tests.ts')).not.toBe(before);
});

test('other stubs outdate the results if the solution has changed, but not if another version made them', () => {
  const courseWith = (files = {}) => courseToTry(writeCourse(folder, { ...sampleLab(), ...files }));
  const first = courseWith();
  const stored = { ownTestsHash: ownTestsHash(first), ownSourcesHash: ownSourcesHash(first) };
  expect(hasSameOwnTests({ ...stored, ownTestsHash: 'of other stubs' }, first)).toBe(true);
  expect(hasSameOwnTests(stored, courseWith({ 'add-one/solution/design.ts': '' }))).toBe(true);
  const step = '/** @given */\nexport const STEP = 2;\n';
  expect(hasSameOwnTests(stored, courseWith({ 'add-one/solution/step.ts': step }))).toBe(false);
});

test.each([
  ['design.spec.ts', true],
  ['design.Test.ts', true],
  ['design.test.ts', false],
])('as in the stored results of 0.8.0, the hash of a solution includes %s: %s', (name, isIncluded) => {
  const home = join(folder, `with-${name}-${isIncluded}`);
  const hashWith = (files = {}) => ownSourcesHash(courseToTry(writeCourse(home, { ...sampleLab(), ...files })));
  const before = hashWith();
  expect(hashWith({ [`add-one/solution/${name}`]: 'export {};\n' }) !== before).toBe(isIncluded);
});
