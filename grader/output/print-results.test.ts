import { createColors } from 'picocolors';

import { CATALOGUE } from '#grader/catalogue/catalogue';
import { EDITION } from '#grader/catalogue/course';
import type { Slip } from '#grader/diagnosis/javascript-slips/slip';
import type { GradeResults, TestFailure, TestResult } from '#grader/run/results';
import { unsafeProperties } from '#grader/run/unsafe';
import type { CauseKind } from '#harness/verdict/cause';
import { PARTS } from '#kit/parts';

import { describeOthers } from './other-failures';
import { printFailure, printPreview } from './print-failure';
import { printReasons } from './print-reasons';
import { printResults } from './print-results';

const COLUMNS = 80;

const CODE = { course: EDITION, solution: { name: '../mine', folder: '' }, assumed: new Set<string>() };

function passed(id: string): TestResult {
  const { title, points } = CATALOGUE.find((test) => test.id === id)!;
  const counted = {
    seedsRun: 9_999,
    virtualSeconds: 1,
    events: 9_999_999,
    traceHash: '0123456789abcdef',
    cpuSeconds: 1,
  };
  return { id, name: title, points, earned: points, verdict: 'pass', ...counted };
}

function failed(id: string, failure: Partial<TestFailure> = {}): TestResult {
  const replay = 'npx typekv grade lab1 --test x --seed 1 --solution ../mine';
  const about = { docs: 'docs/lab1.md#requests', references: 'a paper', replay, seed: 1 };
  const found = { rule: 'requests', message: 'get "a": expected 1, found 2.', report: null, eventsShrunk: null };
  return { ...passed(id), earned: 0, verdict: 'violation', failure: { ...about, ...found, ...failure } };
}

function print(
  tests: readonly TestResult[],
  columns = COLUMNS,
  remembered: readonly string[] = [],
  slips: readonly Slip[] = [],
): string {
  const parts = PARTS.map(({ name }) => ({
    part: name,
    assumed: false,
    tests: tests.filter(({ id }) => id.startsWith(`${name}/`)),
  }));
  const sums = { earned: 1, possible: 100 };
  const results: GradeResults = {
    schema: 1,
    version: '0.2.0',
    ...sums,
    wallSeconds: 1,
    cpuSeconds: 1,
    cpuBudgetSeconds: null,
    interrupted: false,
    parts: parts
      .filter((part) => part.tests.length > 0)
      .map((part) => ({ ...part, ...sums, unsafe: unsafeProperties(part.tests) })),
  };
  return printResults(results, {
    ...CODE,
    typeErrors: [],
    slips,
    color: false,
    columns,
    remembered: new Set(remembered),
  });
}

const reported = (id: string, eventsShrunk: number): TestResult =>
  failed(id, { eventsShrunk, report: `reports/${id.replace('/', '-')}-1.html` });

test('of the tests that fail for one reason, that of the earliest task is shown, and the others are counted', () => {
  const text = print([
    reported('lab1/delete', 10),
    reported('lab1/binary-data', 26),
    reported('lab1/put-then-get', 300),
  ]);
  expect(text.match(/^FAILED +\S+/gm)).toEqual(['FAILED  lab1/put-then-get,']);
  expect(text).toContain('\nReport  reports/lab1-put-then-get-1.html\n');
  expect(text).toContain('\n2 more tests fail on the property "requests".\n');
});

test('a grade names every failing test, above the failure that it shows', () => {
  const [list] = print([passed(CATALOGUE[0]!.id), ...CATALOGUE.slice(1).map(({ id }) => failed(id))]).split('FAILED');
  const named = [...list!.matchAll(/^ {2}(\w+): (.*(?:\n {4}.*)*)/gm)].flatMap(([, part, names]) =>
    names!.split(/,\s+/).map((name) => `${part}/${name}`),
  );
  expect(named.sort()).toEqual(
    CATALOGUE.slice(1)
      .map(({ id }) => id)
      .sort(),
  );
});

test('further failures take one sentence, by function, or else by what is wrong', () => {
  const thrown = (id: string, name: string, line: number): TestResult =>
    failed(id, { rule: 'exception', message: `TypeError: ${id}`, stack: [{ name, method: name, file: 'a.ts', line }] });
  const tests = [
    thrown('lab1/put-then-get', 'rawGet', 3),
    thrown('lab1/delete', 'rawGet', 5),
    thrown('lab1/scan-bounds', 'rawGet', 9),
    failed('lab1/real-grpc', { rule: 'scan' }),
  ];
  expect(describeOthers(tests, 'full')).toBe('3 more tests fail in rawGet, and 1 on the property "scan".');
});

test('a failure that is too long for the screen still names its case', () => {
  const clause = { text: 'rawScan skipped a key', file: 'a.ts', line: 1, function: 'rawScan', hint: 'Why?' };
  const tests = [failed('lab1/scan-bounds', { rule: 'scan', clause, case: 'A scan of an empty range' })];
  const style = { ...CODE, colors: createColors(false), columns: COLUMNS };
  for (let room = 5; room <= 24; room++)
    expect(printReasons(tests, {}, room, style)).toContain('A scan of an empty range');
});

test('a grade lists the functions of other clauses only with full help', () => {
  const clause = { text: 'rawScan skipped a key', file: 'a.ts', line: 1, function: 'rawScan', hint: 'Why?' };
  const tests = [failed('lab1/put-then-get'), failed('lab1/scan-bounds', { rule: 'scan', clause })];
  const namesFunction = (help: 'full' | 'symptom-first'): boolean => {
    const style = { ...CODE, course: EDITION.with({ help }), colors: createColors(false), columns: COLUMNS };
    return printReasons(tests, {}, Infinity, style).some((line) => line.includes('rawScan'));
  };
  expect([namesFunction('full'), namesFunction('symptom-first')]).toEqual([true, false]);
});

test('the sentence about further failures names no function of a clause', () => {
  const clause = { text: 'rawScan skipped a key', file: 'a.ts', line: 1, function: 'rawScan', hint: 'Why?' };
  const tests = [failed('lab1/scan-bounds', { rule: 'scan', clause })];
  expect(describeOthers(tests, 'full')).toBe('1 more test fails.');
  expect(describeOthers(tests, 'symptom-first')).toBe('1 more test fails on the property "scan".');
});

test.each([COLUMNS, 68])(
  'every line fits into %i columns, except the command to copy: all titles, and the table of all tests',
  (columns) => {
    const differing = CATALOGUE.map(({ id }) =>
      failed(id, { rule: id, report: `reports/${id.replace('/', '-')}-1.html` }),
    );
    const same = CATALOGUE.map(({ id }) => reported(id, 5));
    for (const tests of [CATALOGUE.map(({ id }) => passed(id)), differing, same]) {
      const lines = print(tests, columns).split('\n');
      expect(lines.filter((line) => line.length > columns && !line.includes('npx typekv'))).toEqual([]);
    }
  },
);

test('results of tests that did not run are marked and counted', () => {
  const lines = print([passed('lab1/delete'), passed('lab1/scan-bounds')], COLUMNS, ['lab1/delete']).split('\n');
  expect(lines.filter((line) => /remembered/.test(line))).toEqual([
    expect.stringMatching(/lab1\/delete .*│remembered/) as string,
    expect.stringMatching(/ s, 1 of 2 tests remembered$/) as string,
    'remembered: passed before with the same code; --fresh runs all tests',
  ]);
});

test('a test without a verdict makes the sum no result', () => {
  expect(print([failed('lab1/delete')])).not.toContain('without a verdict');
  const unknown = { ...failed('lab1/delete'), verdict: 'unknown' } as const;
  expect(print([unknown])).toMatch(/^ERROR +lab1\/delete.* no verdict$/m);
  expect(print([unknown])).toContain('1 test without a verdict, and not because of the solution: this is no');
});

test.each<[Partial<TestFailure>, boolean]>([
  [{ rule: 'internal error' }, true],
  [{ rule: 'checker budget' }, false],
  [{ rule: 'error in the test' }, false],
  [{ rule: 'internal error', cause: { kind: 'endless loop' } }, false],
])('after %j without a verdict, the advice to grade again is given: %s', (failure, isGiven) => {
  const unknown = (id: string, about: Partial<TestFailure>): TestResult => ({
    ...failed(id, about),
    verdict: 'unknown',
  });
  const tests = [unknown('lab1/delete', failure), unknown('lab1/real-grpc', { rule: 'error in the test' })];
  expect(/Grade\sagain/.test(print(tests))).toBe(isGiven);
});

test('the summary names each violated safety property once, and says nothing about safety otherwise', () => {
  const tests = ['lab1/delete', 'lab2b/crashes'].map((id) => failed(id, { rule: 'linearizability', unsafe: true }));
  expect(print(tests).trimEnd().split('\n').slice(-2)).toEqual([
    'This solution is unsafe. A run has violated: linearizability.',
    'The test lab2b/crashes shows the harm.',
  ]);
  for (const test of [failed('lab1/delete'), passed('lab1/delete')]) expect(print([test])).not.toContain('safe');
});

test('text of a solution sends no commands to the terminal', () => {
  const text = print([
    failed('lab1/delete', { rule: 'r\u001b[2J', message: 'failed\rpassed', replay: "--solution 'a\u0007'" }),
  ]);
  expect(text).toContain('failed�passed');
  expect(text).not.toMatch(/[^\P{Cc}\n]/u);
});

test('failures fit on one screen: the most basic in full, others in a sentence, passing tests as a count', () => {
  const ids = CATALOGUE.slice(0, 20).map(({ id }) => id);
  const long = 'It is another value than the one that was expected there, and the one before it. '.repeat(30);
  const tests = ids.map((id) => failed(id, { rule: id, message: `get "${id}": ${long}\n    at get (${id}.ts:1:1)` }));
  for (const count of [2, 3, 6, 20]) {
    const text = print([...tests.slice(0, count), passed('lab1/real-grpc')]);
    const lines = text.slice(text.indexOf('FAILED')).split('\n');
    expect(lines.length).toBeLessThanOrEqual(32);
    expect(lines.filter((line) => line.startsWith('FAILED'))).toEqual([lines[0]]);
    expect(lines.at(-2)).toBe(`1 of 100 points  (passed: 1 of ${count + 1} tests)`);
  }
});

test('a reason is shown by a test whose title is about the violated property', () => {
  const answers = {
    rule: 'answers',
    docs: 'docs/lab1.md#requests',
    message: 'get "a": expected a response with a, found b.',
  };
  const text = print([
    failed('lab1/buffers-are-copies', { ...answers, eventsShrunk: 2 }),
    failed('lab1/delete', { ...answers, eventsShrunk: 50 }),
  ]);
  expect(text).toMatch(/^FAILED {2}lab1\/delete,/m);
});

test('a function that no file exports has a title of its own, and nothing to read', () => {
  const text = print([failed('lab1/delete', { rule: 'exception', cause: { kind: 'missing export', name: 'rawGet' } })]);
  expect(text).toMatch(/^FAILED {2}lab1\/delete, seed 1 +0 of 3 points\nThe solution does not export rawGet$/m);
  expect(text).not.toMatch(/^Read /m);
});

test('a loop that reaches the limit of events is not called endless', () => {
  const text = print([failed('lab1/delete', { rule: 'liveness', cause: { kind: 'endless loop' } })]);
  expect(text.split('\n')[1]).toBe('The code does too much work');
});

test.each<[CauseKind, string]>([
  ['endless loop', 'The code runs in a very slow or endless loop'],
  ['endless messages', 'The nodes send too many messages'],
  ['endless run', 'The run does not finish within its limits'],
])('the cause "%s" has a title of its own, and no paper to read', (kind, title) => {
  const text = print([failed('lab1/delete', { cause: { kind }, docs: 'docs/debugging.md#code-that-does-not-end' })]);
  expect(text.split('\n')[1]).toBe(title);
  expect(text).toContain('Read    docs/debugging.md#code-that-does-not-end\n');
});

test('the first three slips stand before the failure, with their lines, and say that they cost no points', () => {
  const message = 'Nothing waits for this promise, so the code continues before it is done. Write `await`.';
  const slips = [1, 2, 3, 4].map((line) => ({ file: 'a.ts', line, message, anchor: `kind-${line}` }));
  const lines = print([failed('lab1/delete')], COLUMNS, [], slips).split('\n');
  expect(lines.slice(0, 3)).toEqual([
    '4 slips of JavaScript (they cost no points, but may be the cause of a failure):',
    '    a.ts:1: Nothing waits for this promise, so the code continues before it is',
    '    done. Write `await`.',
  ]);
  expect(lines.slice(7, 9)).toEqual(['    … and 1 more', '    read: docs/javascript.md#kind-1']);
});

test('a failure that does not fit the screen anyway keeps its minor steps', () => {
  const steps = [1, 2, 3, 4, 5].map((number) => ({ say: `Step ${number}.`, isMinor: true }));
  const actors = [{ name: 'node 1', kind: 'machine' as const, state: {} }];
  const story = { actors, steps: [...steps, { say: 'Wrong.', isBroken: true }] };
  const style = { ...CODE, colors: createColors(false), columns: COLUMNS };
  const lines = printFailure(failed('lab1/delete'), { story, replay: '' }, 3, style);
  expect(lines.filter((line) => line.includes('Step '))).toHaveLength(5);
});

test('a screen with a long finding drops steps, and keeps the finding', () => {
  const steps = [1, 2, 3, 4, 5, 6].map((number) => ({ say: `Step ${number}.` }));
  const actors = [{ name: 'node 1', kind: 'machine' as const, state: {} }];
  const story = { actors, steps: [...steps, { say: 'Wrong.', isBroken: true }] };
  const result = failed('lab1/delete');
  const message = `${'The test has made a call, and this sentence about it fills a line.\n'.repeat(9)}A key is wrong.`;
  const long = { ...result, failure: { ...result.failure!, message } };
  const style = { ...CODE, colors: createColors(false), columns: COLUMNS };
  for (const print of [printFailure, printPreview]) {
    const room = print(long, { story, replay: '' }, Infinity, style).filter(Boolean).length - 2;
    const lines = print(long, { story, replay: '' }, room, style);
    expect(lines.length).toBeLessThanOrEqual(room);
    expect(lines.join('\n')).toMatch(/Step 6[^]*A key is wrong/);
  }
});
