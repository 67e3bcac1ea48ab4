/** Goal: a grade prints and writes the right results, even if it is interrupted. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { EXIT } from '#cli/exit-codes';
import { CATALOGUE } from '#grader/catalogue/catalogue';
import { breakReference, inDelete } from '#grader/run/testing/broken-solution';
import { folderForFile } from '#harness/testing/fixtures';

import { callTypekv } from './testing/call-typekv';
import { type Ended, ended, repeatCommand, runTypekv, startTypekv } from './testing/run-typekv';
import { elementsOf } from './testing/xml';

const folder = folderForFile();
const path = (name: string): string => join(folder, name);
const readJson = (name: string): unknown => JSON.parse(readFileSync(path(name), 'utf8'));

/** A solution with two defects: its delete does nothing, and it has a type error. */
const solution = breakReference({
  'raw-api.ts': (text) =>
    `${text.replace(/ {4}await storage\.write\(\[\{ type: 'delete'.*\n/, '')}\nexport const wrong: number = 'text';\n`,
});
afterAll(() => solution.discard());

const NUMBER = expect.any(Number) as number;
const TEXT = expect.any(String) as string;
const HASH = expect.stringMatching(/^[0-9a-f]{16}$/) as string;
const lab1 = CATALOGUE.filter((test) => test.part === 'lab1');

let graded: Ended;
beforeAll(async () => {
  const files = ['json', 'junit', 'gradescope'].flatMap((format) => [`--${format}`, path(format)]);
  const options = ['--solution', solution.folder, '--seeds', '3', '--workers', '1', '--report', path('reports')];
  graded = await runTypekv('grade', 'lab1', ...options, ...files);
});

test('lost points have their exit code; the terminal shows the reason and the replay command', () => {
  expect(graded).toMatchObject({ status: EXIT.pointsLost, stderr: '' });
  const { title } = lab1.find((test) => test.id === 'lab1/delete')!;
  expect(graded.stdout).toMatch(/^FAILED {2}lab1\/delete, seed 1\b.* 0 of 3 points$/m);
  expect(graded.stdout.replaceAll('\n', ' ')).toContain(title);
  expect(repeatCommand(graded.stdout).replaceAll(/\\\n +/g, '')).toBe(
    `npx typekv grade lab1 --test delete --seed 1 --solution ${solution.folder}`,
  );
});

test('type errors are shown, and cost no points', () => {
  expect(graded.stdout).toContain('1 type error');
  expect(graded.stdout).toMatch(
    /raw-api\.ts\(\d+,\d+\): error TS2322: Type\s+'string' is not\s+assignable to type 'number'\./,
  );
  expect(graded.stdout).toMatch(/\(passed: \d+ of 21 tests\)$/m);
});

test('the JSON has the shape of schema 1, all tests, and sums that agree', () => {
  const json = readJson('json') as {
    earned: number;
    parts: { earned: number; possible: number; tests: { earned: number; points: number }[] }[];
  };
  expect(json).toEqual({
    schema: 1,
    version: '0.13.0',
    earned: NUMBER,
    possible: 100,
    wallSeconds: NUMBER,
    cpuSeconds: NUMBER,
    cpuBudgetSeconds: 3_600,
    interrupted: false,
    parts: [
      {
        part: 'lab1',
        earned: json.earned,
        possible: 100,
        assumed: false,
        unsafe: expect.arrayContaining(['delete', 'linearizability']) as string[],
        tests: lab1.map((test) => resultShape(test.id)),
      },
    ],
  });
  const { tests } = json.parts[0]!;
  expect(tests.reduce((sum, test) => sum + test.earned, 0)).toBe(json.earned);
  expect(tests.reduce((sum, test) => sum + test.points, 0)).toBe(100);
});

/** The expected result of a test, field by field. */
function resultShape(id: string): unknown {
  const { title, points, kind, references } = lab1.find((test) => test.id === id)!;
  const summary = {
    virtualSeconds: NUMBER,
    events: NUMBER,
    traceHash: kind === 'real' ? null : HASH,
    seedsRun: NUMBER,
    cpuSeconds: NUMBER,
  };
  const passed = { id, name: title, points, earned: points, verdict: 'pass', ...summary };
  const failure = {
    seed: kind === 'real' ? null : NUMBER,
    rule: TEXT,
    message: TEXT,
    unsafe: expect.any(Boolean) as boolean,
    replay: expect.stringContaining(`npx typekv grade lab1 --test ${id.split('/')[1]} `) as string,
    docs: expect.stringMatching(/^docs\/lab1\.md#[a-z]/) as string,
    references,
  };
  const failed = { ...passed, earned: 0, verdict: 'violation', failure: expect.objectContaining(failure) as object };
  const result = (readJson('json') as { parts: { tests: { id: string; verdict: string }[] }[] }).parts[0]!.tests.find(
    (test) => test.id === id,
  )!;
  return result.verdict === 'pass' ? passed : failed;
}

test('the test of deletes failed, with a report of what happened', () => {
  const json = readJson('json') as {
    parts: { tests: { id: string; verdict: string; failure?: { report: string } }[] }[];
  };
  const failed = json.parts[0]!.tests.find((test) => test.id === 'lab1/delete')!;
  expect(failed.verdict).toBe('violation');
  expect(readFileSync(failed.failure!.report, 'utf8').length).toBeGreaterThan(0);
});

test('the JUnit file is well-formed, with one case per test, and a failure for each failed test', () => {
  const elements = elementsOf(readFileSync(path('junit'), 'utf8'));
  const failed = (readJson('json') as { parts: { tests: { failure?: unknown }[] }[] }).parts[0]!.tests.filter(
    (test) => test.failure !== undefined,
  );
  const suite = elements.find(({ name }) => name === 'testsuite')!;
  expect(suite.attributes).toEqual({
    name: 'lab1',
    tests: String(lab1.length),
    failures: String(failed.length),
    errors: '0',
  });
  expect(elements.filter(({ name }) => name === 'testcase').map(({ attributes }) => attributes['classname'])).toEqual(
    lab1.map(() => 'lab1'),
  );
  expect(elements.filter(({ name }) => name === 'failure')).toHaveLength(failed.length);
});

test('the Gradescope file has the fields that Gradescope reads', () => {
  const { earned } = readJson('json') as { earned: number };
  const entry = {
    name: TEXT,
    number: expect.stringMatching(/^lab1\.\d+$/) as string,
    score: NUMBER,
    max_score: NUMBER,
    output: TEXT,
    tags: [TEXT],
    visibility: 'visible',
  };
  expect(readJson('gradescope')).toEqual({
    score: earned,
    execution_time: NUMBER,
    output: expect.stringMatching(
      new RegExp(`^${earned} of 100 points\\n\\nThis solution is unsafe[^]* \\(lab1/`),
    ) as string,
    visibility: 'visible',
    stdout_visibility: 'visible',
    tests: lab1.map(() => entry),
  });
});

test('all points have the exit code 0; one seed shows its events and its trace hash', async () => {
  const words = 'grade lab1 --solution reference --test put-then-get --seed 3 --workers 1 --no-type-check';
  const { status, stdout } = await callTypekv(...words.split(' '));
  expect(status).toBe(EXIT.pass);
  expect(stdout).toMatch(/\d+ events, [\d.]+ virtual seconds, trace [0-9a-f]{16}/);
  expect(stdout).toContain('3 of 3 points');
});

test('assumed parts earn nothing and are shown as assumed', async () => {
  const options = ['--assume', 'lab1', '--workers', '1', '--json', path('assumed')];
  const { status, stdout } = await callTypekv('grade', 'lab1', ...options);
  expect([status, readJson('assumed')]).toEqual([EXIT.pass, expect.objectContaining({ earned: 0, possible: 0 })]);
  expect(stdout).toContain('assumed');
});

test('an interrupt stops the grade immediately, and keeps the finished tests', async () => {
  const failing = inDelete("    throw new Error('at once');");
  const child = startTypekv(
    'grade',
    'lab1',
    '--solution',
    failing.folder,
    '--seeds',
    '1000000',
    '--workers',
    '2',
    '--no-type-check',
    '--json',
    path('partial'),
  );
  const end = ended(child);
  // Interrupt the grade as soon as one test has failed; the other tests would run for hours. Send several signals, as
  // can happen in practice: both the terminal and npm pass on Ctrl-C (SIGINT), and a tool such as `timeout` sends
  // SIGTERM.
  child.stdout!.on('data', (chunk: Buffer) => {
    if (chunk.toString().includes('has failed. The results follow'))
      for (const signal of ['SIGTERM', 'SIGINT', 'SIGINT'] as const) child.kill(signal);
  });
  const { status, stdout } = await end;
  failing.discard();
  expect(status).toBe(EXIT.interrupted);
  expect(stdout).toContain('interrupted: ');
  const json = readJson('partial') as {
    interrupted: boolean;
    possible: number;
    parts: { tests: { id: string; earned: number }[] }[];
  };
  expect(json).toMatchObject({ interrupted: true, possible: 100 });
  expect(json.parts[0]!.tests).toContainEqual(expect.objectContaining({ earned: 0 }));
  expect(json.parts[0]!.tests.length).toBeLessThan(lab1.length);
});
