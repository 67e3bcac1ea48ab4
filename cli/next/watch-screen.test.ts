import { EDITION } from '#grader/catalogue/course';
import type { TestFailure } from '#grader/run/results';

import type { NextTest } from './print-next';
import { type Screen, type ScreenStyle, printScreen } from './watch-screen';

const CODE = { course: EDITION, solution: { name: 'labs', folder: '' }, assumed: new Set<string>() };

function failing(failure: Partial<TestFailure>, next: Partial<NextTest> = {}): Screen {
  const test = { failure: { seed: 1, report: 'reports/a.html', rule: 'durability', ...failure } };
  return { next: { test, hints: ['Why?', 'Because.\x1b[2J'], ...next } as NextTest };
}

function print(screen: Screen, style: Partial<ScreenStyle> = {}): string {
  return printScreen(screen, [], { ...CODE, color: false, columns: 80, rows: 24, ...style }).trim();
}

test.each([
  ['a failing run', failing({}), 'h hint   l lesson   o report   d debugger   '],
  ['a failure without hints', failing({}, { hints: [] }), 'l lesson   o report   d debugger   '],
  ['a test on real sockets', failing({ seed: null, report: null }), 'h hint   l lesson   '],
  ['a syntax error', failing({ rule: 'does not load' }), 'h hint   l lesson   '],
  ['a stub', failing({}, { stub: { name: 'rawGet', file: 'raw-api.ts', line: 1 } }), 'h hint   l lesson   '],
  ['the end of the course', {}, ''],
])('for %s, only the keys that work are listed', (_, screen, keys) => {
  expect(print(screen)).toBe(`${keys}r run again   q quit`);
});

test('a narrow terminal breaks the list between two keys', () => {
  expect(print(failing({}), { columns: 40 })).toBe('h hint   l lesson   o report\nd debugger   r run again   q quit');
});

test('a text that is longer than the terminal says that its beginning is above', () => {
  const text = 'line\n'.repeat(30);
  expect(print({ text })).toMatch(/\nScroll up to see the beginning\.\nr run again {3}q quit$/);
  expect(print({ text }, { rows: 40 })).not.toContain('Scroll');
});

test('a hint cannot control the terminal', () => {
  const screen = print({ ...failing({}), hint: 2 });
  expect(screen).toContain('Hint 2 of 2:\n  Because.');
  expect(screen).not.toContain('\x1b');
});
