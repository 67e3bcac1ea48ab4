import { Course, EDITION } from '#grader/catalogue/course';
import { select } from '#grader/run/plan/plan';
import type { TestFailure, TestResult } from '#grader/run/results';
import type { SeenClauses } from '#grader/worker/task';
import { WATCH_ENDED } from '#cli/watch-solution';

import { rowsOf } from './fit-lines';
import type { NextTest } from './print-next';
import { tasksOfCourse } from './tasks';
import { type Screen, type ScreenStyle, printScreen } from './watch-screen';

const CODE = { course: EDITION, solution: { name: 'labs', folder: '' }, assumed: new Set<string>() };
const { parts, tests } = select({ parts: ['lab1'] }, EDITION);
const tasks = tasksOfCourse(parts, tests, EDITION);

const CLAUSE = {
  text: `rawPut did not pass the requested operation to the storage${', and more'.repeat(12)}`,
  function: 'rawPut',
  file: 'labs/lab1/raw-api.ts',
  line: 50,
  hint: 'Which key?',
  given: 'It got a key. '.repeat(12),
  values: [
    { label: 'cf', expected: 'same', yours: 'same' },
    { label: 'key', before: 'old', expected: `${'k'.repeat(100)}RIGHT`, yours: `${'k'.repeat(100)}WRONG` },
  ],
};

function failing(changes: Partial<TestFailure> = {}, next: Partial<NextTest> = {}): Screen {
  const common = { seed: 1, report: 'reports/a.html', rule: 'durability', docs: 'docs/lab1.md#durability' };
  const failure = { ...common, message: 'Expected 1, found 2.', replay: 'npx typekv grade', ...changes };
  const test = { id: 'lab1/put-then-get', name: 'A title', points: 1, verdict: 'violation', failure } as TestResult;
  return {
    failing: { task: tasks[1]!, test, explanation: undefined, results: [test], typeErrors: [], problems: [] },
    next: { test, hints: ['Why?', 'Because.\x1b[2J'], ...next } as NextTest,
  };
}

function print(screen: Screen, style: Partial<ScreenStyle> = {}) {
  const { width = 80, rows = 40 } = style;
  const printed = printScreen(screen, tasks, {
    ...CODE,
    ...style,
    color: false,
    columns: Math.min(80, width),
    width,
    rows,
  });
  const lines = [...printed.body, ...printed.footer];
  return { ...printed, text: lines.join('\n'), rows: rowsOf(lines, width) };
}

test.each([
  ['a failing run', failing(), 'h hint   l lesson   o report   d debugger   '],
  ['a failure without hints', failing({}, { hints: [] }), 'l lesson   o report   d debugger   '],
  ['a test on real sockets', failing({ seed: null, report: null }), 'h hint   l lesson   '],
  ['code that does not load', failing({ rule: 'does not load' }), 'h hint   l lesson   '],
  ['the end of the course', {}, ''],
])('for %s, only the keys that work are listed', (_, screen, keys) => {
  expect(print(screen).footer.at(-1)).toBe(`${keys}r run again   q quit`);
});

test('a narrow terminal breaks the list between two keys', () => {
  const keys = print(failing(), { width: 40 }).footer.slice(-2);
  expect(keys).toEqual(['h hint   l lesson   o report', 'd debugger   r run again   q quit']);
});

test('a log counts the other failures only when all tests have run, because it cannot correct the number', () => {
  const screen = failing();
  const { task, test } = screen.failing!;
  const all = task.tests.map((plan) => ({ ...test, id: plan.test.id }));
  const hasCount = (results: TestResult[]): boolean =>
    print({ ...screen, failing: { ...screen.failing!, results } }, { isLog: true }).text.includes('more test');
  expect([hasCount(all.slice(0, -1)), hasCount(all)]).toEqual([false, true]);
});

test.each([12, 40])('a terminal of %i rows shows a correction, and the finding beside a clause', (rows) => {
  const { text } = print({ ...failing({ clause: CLAUSE }), correction: 'Progress' }, { rows });
  expect(text).toMatch(/Progress.*Expected 1, found 2.*rawPut did not pass/s);
});

test('a hint cannot control the terminal', () => {
  const { text } = print({ ...failing(), hint: 2 });
  expect(text).toContain('Hint 2 of 2:\n  Because.');
  expect(text).not.toContain('\x1b');
});

const SIZES = [10, 11, 12, 16, 24, 30].flatMap((rows) => [60, 80, 120, 200].map((width) => ({ rows, width })));

test.each(SIZES)('a terminal of $rows rows and $width columns shows the verdict, the place and the values', (size) => {
  const screen = failing({ clause: CLAUSE, printed: ['first', '界'.repeat(70), 'last'] });
  const slips = [{ file: 'labs/lab1/raw-api.ts', line: 3, message: 'A slip. '.repeat(30), anchor: 'bytes' }];
  const crowded = { ...screen, failing: { ...screen.failing!, slips }, completed: tasks[0], hint: 1 };
  for (const each of [
    screen,
    crowded,
    { ...crowded, activity: 'Grading' },
    { ...crowded, note: 'A long note.\n'.repeat(9) },
  ]) {
    const { text, rows } = print(each, size);
    expect(rows).toBeLessThanOrEqual(size.rows);
    expect(text).toMatch(/FAILED {2}lab1\/put-then-get[^]*RIGHT[^]*WRONG/);
    expect(text).toContain('labs/lab1/raw-api.ts:50');
  }
  expect(print(screen, size).text).toMatch(/last$/m);
});

test('advice about costs fits below a long failure in 24 rows, and the key m shows it in fewer', () => {
  const growth = { unrelated: 'other keys', from: 23 };
  const about = { function: 'rawScan', work: 'a scan', unit: 'records read', docs: 'docs/lab1.md#scans' } as const;
  const costs = { part: 'lab1', costs: { ...about, value: 221, reference: 1, growth } };
  const screen = { ...failing({ clause: CLAUSE }), completed: tasks[0], costs };
  const { text, rows } = print(screen, { rows: 24 });
  expect(rows).toBeLessThanOrEqual(24);
  expect(text).toMatch(/Done[^]*FAILED[^]*WRONG[^]*lab1 passes, but rawScan is expensive[^]*lab1.md#scans/);
  const { pages } = print(screen, { rows: 10 });
  expect(print({ ...screen, page: pages }, { rows: 10 }).text).toContain('lab1.md#scans');
});

test('without a clause, a hint does not displace the lines of the message, and a tab takes no more room', () => {
  const screen = {
    ...failing({ message: 'one\ntwo\nthree\nExpected\t1, found 2.' }, { hints: ['Why?\n'.repeat(9)] }),
    hint: 1,
  };
  expect(print(screen, { rows: 10 }).body).toContain('Expected 1, found 2.');
  expect(print(screen).text).not.toContain('\t');
});

test('the pages of the key m fit, and have each line of the whole failure', () => {
  const screen = failing({ clause: CLAUSE, printed: ['first', 'last'] });
  const { pages } = print(screen, { rows: 10 });
  const shown = Array.from({ length: pages }, (_, i) => print({ ...screen, page: i + 1 }, { rows: 10 }));
  expect(shown[0]!.footer[0]).toBe(`Page 1 of ${pages}. Press m for the next one.`);
  expect(shown.map(({ text }) => text.match(/FAILED/g)!.length)).toEqual(shown.map(() => 1));
  expect(Math.max(...shown.map(({ rows }) => rows))).toBe(10);
  expect(shown.flatMap(({ body }) => body)).toEqual(expect.arrayContaining(print(screen).body.filter(Boolean)));
});

test('a text that is longer than the terminal keeps its beginning, and offers the rest', () => {
  const { body, footer } = print({ text: `first\n${'line\n'.repeat(30)}` }, { rows: 10 });
  expect([body[0], body.length, footer]).toEqual(['first', 9, ['m more   r run again   q quit']]);
});

test.each([10, 40])('in %d rows, a save and a syntax error keep the last result, and change one line', (rows) => {
  const screen = failing({ clause: CLAUSE });
  const syntaxError = failing({ cause: { kind: 'syntax error', name: 'labs/a.ts:3' } }).failing;
  const { body } = print(screen, { rows });
  expect([
    print({ ...screen, activity: 'Grading' }, { rows }),
    print({ ...screen, syntaxError }, { rows }),
  ]).toMatchObject([
    { body, footer: expect.arrayContaining(['Old result. Grading …']) as unknown },
    { body, footer: expect.arrayContaining(['Old result. labs/a.ts:3 does not compile yet.']) as unknown },
  ]);
});

test.each([10, 40])('in %d rows, the screen of an ended watch says so, and offers no key', (rows) => {
  const { footer, text } = print({ ...failing({ clause: CLAUSE }), activity: 'Grading', hasEnded: true }, { rows });
  expect([footer[0], footer.at(-1)]).toEqual(['Old result.', WATCH_ENDED]);
  expect(text).not.toMatch(/quit|Grading/);
});

test.each([10, 40])('in %d rows, a completed task says what only later tasks test', (rows) => {
  const { text } = print({ ...failing(), completed: tasks[0] }, { rows });
  expect(text).toMatch(/^Done: lab1, Task 1: the storage\nTested later: Task 2 checks that a write is synced/);
});

test('a test that may be in an endless loop is named, even below an old result', () => {
  const { text } = print({ ...failing(), activity: 'Grading', spinning: 'lab1/scan' });
  expect(text).toContain('Old result. Still running: lab1/scan. An endless loop?');
});

test.each([10, 40])('in %d rows, one line names the other broken functions, but only with full help', (rows) => {
  const screen = failing({ clause: CLAUSE });
  const names = ['rawPut', 'echo', 'rawGet', 'rawScan', 'long'.repeat(12)];
  const broken = names.map((name) => ({ place: { ...CLAUSE, function: name }, text: name, isEcho: name === 'echo' }));
  const known = { ...screen, failing: { ...screen.failing!, clauses: { broken } as unknown as SeenClauses } };
  expect(print(known, { rows }).body).toContain('Other broken contracts: rawGet, rawScan and 1 more');
  const style = { rows, course: new Course({ help: 'symptom-first' }) };
  expect(print(known, style).text).toBe(print(screen, style).text);
});

test('a terminal without room for the steps says that the marked call is an earlier one', () => {
  const screen = failing({ clause: CLAUSE });
  const steps = Array.from({ length: 6 }, () => ({ say: 'It crashes.', fault: 'power fails' }));
  const story = { actors: [{ name: 'store 1', kind: 'machine', state: {} }], steps } as const;
  const clause = { kind: 'clause', claim: 'rawPut erred', place: CLAUSE, given: '', comparison: [], hint: '' } as const;
  const textFor = (step: number): string => {
    const explanation = { story, clues: [{ ...clause, step }] };
    return print({ ...screen, failing: { ...screen.failing!, explanation } }, { rows: 10 }).text;
  };
  expect(textFor(2)).toContain('In an earlier call (step 2), rawPut erred');
  expect(textFor(6)).not.toContain('earlier');
});

test.each([
  ['both values', `${'The test did more. '.repeat(40)}Expected A, found B.`, /Expected A, found B/],
  ['both lists', `Expected${'\n  same'.repeat(5)}\n  A\nFound:${'\n  same'.repeat(5)}\n  B`, / A\nFound:\n.* B/],
  ['the error', `${'The test did more. '.repeat(40)}\nError: two leaders\n    at f (a.ts:1:1)`, /two leaders/],
])('a message that a small terminal cuts keeps %s', (_, message, point) => {
  expect(print(failing({ message }), { rows: 10 }).text).toMatch(point);
});
