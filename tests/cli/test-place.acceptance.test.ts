/**
 * Goal: a failure names its case, and the line of the test that has made the check.
 *
 * Method: each check of a sample test has a comment with the test's name, and the named line must have that comment.
 */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

import { injectMutant } from '#grader/mutants/inject-mutant';
import { findMutants } from '#grader/mutants/mutants';
import { PROJECT_ROOT } from '#grader/root';
import type { GradeResults, TestFailure } from '#grader/run/results';
import { folderForFile } from '#harness/testing/fixtures';
import { testSource, writeCourse as writeFiles } from '#teach/own-tests/testing/sample-course';

import { ended } from './testing/run-typekv';

const project = folderForFile();

const read = (path: string): string => readFileSync(resolve(project, path), 'utf8');

async function grade(...words: string[]) {
  const command = [join(PROJECT_ROOT, 'typekv'), 'grade', ...words, '--no-type-check', '--workers', '1'];
  const options = { cwd: project, env: { ...process.env, NO_COLOR: '1' } };
  const { stdout } = await ended(spawn(process.execPath, [...command, '--json', 'results.json'], options));
  const tests = (JSON.parse(read('results.json')) as GradeResults).parts.flatMap((part) => part.tests);
  return { stdout, tests };
}

function lineOf({ testPlace }: TestFailure): string {
  return read(testPlace!.file).split('\n')[testPlace!.line - 1]!;
}

async function gradeMutant(id: string, ...words: string[]) {
  const mutant = findMutants().find((each) => each.id === id)!;
  injectMutant(mutant, join(project, id));
  const [part, name] = mutant.kill!.test.split('/');
  const seed = mutant.kill!.seed === null ? [] : ['--seed', String(mutant.kill!.seed)];
  const { stdout, tests } = await grade(part!, '--test', name!, ...seed, '--solution', `./${id}/reference`, ...words);
  return { stdout, failure: tests[0]!.failure! };
}

test('the terminal and both reports name the place in the test, but the editor does not get it', async () => {
  const { stdout, failure } = await gradeMutant('lab1/empty-put-deletes', '--problems');
  expect(lineOf(failure).trim()).toBe("await client.expectGet('empty', '');");
  const place = `${failure.testPlace!.file}:${failure.testPlace!.line}`;
  expect(stdout.split('\n').filter((line) => line.includes('/tests/'))).toEqual([`Test    ${place}`]);
  expect(read(failure.report!)).toContain(`<dt>Test</dt><dd>${place}</dd>`);
  expect(read(failure.report!.replace(/html$/, 'txt'))).toContain(`\nTest:   ${place}\n`);
});

test('a failure shows the title of its case instead of that of the test', async () => {
  const { stdout, failure } = await gradeMutant('lab2b/empty-batch-synced');
  expect(failure.case).toBe('A round with only messages sends them, and writes no synced batch');
  expect(stdout).toContain(failure.case);
  expect(stdout).not.toContain('A failed disk write is not repeated');
});

test('a checker of a simulation names the definition of the test, also if a function makes several tests', async () => {
  const mutant = findMutants().find(({ kill }) => kill?.test === 'lab2b/steady-clients')!;
  expect(lineOf((await gradeMutant(mutant.id)).failure)).toMatch(/^export const .*'steady-clients'/);
});

const OWN_TESTS = `import { check, test } from 'typekv/lab';
import { wrong } from './helper';

function wrongInThisFile() {
  check('Same', { what: 'one', expected: 1, found: 2 });
}

test('direct', async (world) => {
  await world.sleep(1);
  check('Same', { what: 'one', expected: 1, found: 2 }); // direct
});
test('helper', async (world) => {
  await world.sleep(1);
  await wrong(world); // helper
});
test('helper in the file', () => {
  wrongInThisFile(); // helper in the file
});
test('callback', () => {
  [1, 2].forEach(() => {
    wrongInThisFile(); // callback
  });
});
test('eventually', async (world) => {
  await world.eventually('Same', { what: 'one', expected: 1, found: () => 2, withinMs: 10 }); // eventually
});
test('invariant', async (world) => {
  world.invariant(() => {
    check('Early', { what: 'the time', expected: true, found: world.now < 5 }); // invariant
  });
  await world.sleep(10);
  await world.sleep(10);
});
test('stuck', async () => { // stuck
  await new Promise(() => undefined);
});
`;

const HELPER = `import { check } from 'typekv/lab';
export async function wrong(world) {
  await world.sleep(1);
  check('Same', { what: 'one', expected: 1, found: 2 });
}`;

test("a student's own test is named by the path of its file, wherever that is", async () => {
  writeFiles(project, { 'mine/lab1/own.test.ts': OWN_TESTS, 'mine/lab1/helper.ts': HELPER });
  const { tests } = await grade('--file', 'mine/lab1/own.test.ts', '--solution', 'reference');
  expect(tests).toHaveLength(7);
  expect(tests.map(({ failure }) => lineOf(failure!).split('// ')[1])).toEqual(tests.map(({ name }) => name));
  expect(tests[0]!.failure!.testPlace).toEqual({ file: 'mine/lab1/own.test.ts', line: 10 });
});

test('a failure of a hidden test names no place in the test', async () => {
  const tests = '[{ file: public.ts, hidden: false }, { file: secret.ts, hidden: true }]';
  const body = `const [store, client] = [world.standaloneStore(), world.client()];
  await client.call(store, 'put', { key: 'k', value: '' });
  const found = await client.call(store, 'get', { key: 'k' });
  check('Requests', { what: 'the value', expected: '', found }); // check`;
  writeFiles(project, {
    'course/course.yml': `timezone: UTC\nassignments: { a: { parts: lab1, tests: ${tests} } }\n`,
    'course/public.ts': testSource('own-public', '', body),
    'course/secret.ts': testSource('own-hidden', '', body),
  });
  injectMutant(
    findMutants().find(({ id }) => id === 'lab1/empty-put-deletes')!,
    join(project, 'wrong'),
  );
  const results = await grade(
    'lab1',
    '--test',
    'own-',
    '--course',
    'course/course.yml',
    '--solution',
    'wrong/reference',
  );
  const [shown, hidden] = results.tests.map(({ failure }) => failure!);
  expect([lineOf(shown!).split('// ')[1], hidden!.testPlace]).toEqual(['check', undefined]);
  expect(read(hidden!.report!)).not.toContain('secret.ts');
});
