/**
 * Goal: a test's cache key changes with every file that the test can load, and with no other file. Method: edit each
 * file of a miniature project.
 */
import { appendFileSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';

import { EDITION } from '#grader/catalogue/course';
import { afterTest } from '#harness/testing/fixtures';

import { GIVEN_FILES, type InventedCourse, OTHER_FILES, inventCourse, planOf } from './testing/invented-course';
import { typekvState } from './files-state';
import { InputFiles } from './test-inputs';

let course: InventedCourse;
beforeEach(() => (course = inventCourse()));
afterEach(() => course.discard());

/** Returns the cache key of one test of each of these parts. */
function keys(parts = ['lab1', 'lab2aa', 'lab2b']): (string | undefined)[] {
  const files = new InputFiles(course.folders, EDITION, course.root);
  return parts.map((part) => files.of(planOf(part))?.key);
}

/** The parts whose keys an edit changes. */
function changedBy(edit: () => void): string[] {
  const before = keys();
  edit();
  const after = keys();
  return ['lab1', 'lab2aa', 'lab2b'].filter((_, i) => before[i] !== after[i]);
}

test.each(GIVEN_FILES)('an edit of %s changes all keys', (file) => {
  expect(changedBy(() => appendFileSync(join(course.root, file), ' '))).toEqual(['lab1', 'lab2aa', 'lab2b']);
});

test.each([...OTHER_FILES, 'labs/lab1/mine.test.ts', 'labs/lab1/notes.md'])('an edit of %s changes no key', (file) => {
  expect(changedBy(() => course.write(file, 'edited'))).toEqual([]);
});

test.each([
  ['lab1/raw-api.ts', ['lab1', 'lab2aa', 'lab2b']],
  ['lab1/own/index.ts', ['lab1', 'lab2aa', 'lab2b']],
  ['lab1/.util/text.ts', ['lab1', 'lab2aa', 'lab2b']],
  ['lab1/NEW.TS', ['lab1', 'lab2aa', 'lab2b']],
  // The Raft node that TypeKV provides loads all files of `lab2a/`, so even part 2aa depends on this file.
  ['lab2a/ready.ts', ['lab2aa', 'lab2b']],
  ['lab2b/apply.ts', ['lab2b']],
  ['lab2c/later.ts', []],
])('an edit of %s in the solution changes the keys of its part and of later parts', (file, parts) => {
  expect(changedBy(() => course.write(`labs/${file}`, 'edited'))).toEqual(parts);
});

test('line ends do not count', () => {
  expect(changedBy(() => course.write('labs/lab1/raw-api.ts', '// labs/lab1/raw-api.ts\r\n'))).toEqual([]);
});

test('a test file of the student counts if a source file imports it', () => {
  course.write('labs/lab1/raw-api.ts', "import './mine.test';");
  expect(changedBy(() => course.write('labs/lab1/mine.test.ts', 'edited'))).toEqual(['lab1', 'lab2aa', 'lab2b']);
});

test.each(['#labs/lab1/mine.test', '../lab1/mine.TEST', '../util'])(
  'a test file counts for a later part that imports it through %s',
  (name) => {
    course.write('labs/util.ts', "import './lab1/mine.test';");
    course.write('labs/lab2b/apply.ts', `import '${name}';`);
    expect(changedBy(() => course.write('labs/lab1/mine.test.ts', 'edited'))).toEqual(['lab2b']);
  },
);

test('a link counts by the file to which it leads; a part that is a link has no key', () => {
  const path = (name: string): string => join(course.solution.folder, name);
  const link = (name: string, target: string): void => {
    rmSync(path(name), { recursive: true });
    symlinkSync(path(target), path(name));
  };
  expect(changedBy(() => link('lab2b/apply.ts', 'lab2a/log.ts'))).toEqual(['lab2b']);
  link('lab2b', 'lab2a');
  expect(keys()).toEqual([expect.any(String), expect.any(String), undefined]);
});

test('seeds count; a replayed run and a test on real sockets have no key', () => {
  const files = new InputFiles(course.folders, EDITION, course.root);
  const plans = [planOf('lab1'), planOf('lab1', { seeds: 60 }), planOf('lab1', { firstSeed: 2 })];
  expect(new Set(plans.map((plan) => files.of(plan)!.key)).size).toBe(3);
  const real = { ...planOf('lab1').test, kind: 'real' } as ReturnType<typeof planOf>['test'];
  expect([files.of(planOf('lab1', { test: real })), files.of(planOf('lab1', { variation: {} }))]).toEqual([
    undefined,
    undefined,
  ]);
});

test('the flags of Node count', () => {
  const before = process.env['NODE_OPTIONS'];
  expect(changedBy(() => (process.env['NODE_OPTIONS'] = '--max-old-space-size=100'))).toHaveLength(3);
  process.env['NODE_OPTIONS'] = before ?? '';
});

test('a new top folder counts as soon as code can import it', () => {
  course.write('package.json', JSON.stringify({ imports: { '#new/*': './new/*.ts' } }));
  expect(changedBy(() => course.write('new/limits.ts', 'edited'))).toHaveLength(3);
});

test('two machines agree on the fingerprint of TypeKV, even if npm has installed other binaries on them', () => {
  const other = inventCourse();
  other.write('node_modules/.package-lock.json', 'the packages of another system');
  const state = typekvState(other.root);
  other.discard();
  expect(state!.hash).toBe(typekvState(course.root)!.hash);
});

test('if a file of TypeKV was written after this process started, there is no key: the old code may be loaded', () => {
  const keyOf = (): string | undefined => new InputFiles(course.folders, EDITION).of(planOf('lab1'))?.key;
  const started = performance.timeOrigin;
  afterTest(() => Object.defineProperty(performance, 'timeOrigin', { value: started, configurable: true }));
  // Fake the process's start time, so that the test passes even if a file is saved while it runs.
  Object.defineProperty(performance, 'timeOrigin', { value: Infinity, configurable: true });
  expect(keyOf()).toBeDefined();
  Object.defineProperty(performance, 'timeOrigin', { value: 0, configurable: true });
  expect(keyOf()).toBeUndefined();
});

test('with an earlier state, files are read only after a write', () => {
  const before = typekvState(course.root)!;
  expect(typekvState(course.root, before)).toBe(before);
  course.write('kit/engine.ts', 'edited');
  const after = typekvState(course.root, before);
  expect(after).toEqual(typekvState(course.root));
  expect(after!.hash).not.toBe(before.hash);
});
