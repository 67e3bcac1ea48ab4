import type { TestResult } from '#grader/run/results';

import { Corrections, type ShownFailure } from './correction';

/** A failure that marks the last of these clauses of `tick`. Each broke in the third call. */
function shown(texts: string[], { id = 'lab2aa/timeouts', seed = 2, calls = 3, isEcho = false } = {}): ShownFailure {
  const place = { file: 'a.ts', line: 1, function: 'tick' };
  const clause = texts.length === 0 || isEcho ? undefined : { ...place, text: texts.at(-1) };
  const broken = texts.map((text) => ({ text, name: 'tick', place, callsBefore: 2, isEcho }));
  return { test: { id, failure: { seed, clause } } as TestResult, clauses: { broken, judgedCalls: { tick: calls } } };
}

const SYNTAX_ERROR = { test: { failure: { cause: { kind: 'syntax error' } } } as TestResult };

function reports(screens: (ShownFailure | undefined)[], help: 'full' | 'symptom-first' = 'full'): boolean[] {
  const corrections = new Corrections();
  return screens.map((screen) => corrections.next(screen, help) !== undefined);
}

test.each([
  ['another clause is marked', shown(['b'])],
  ['no clause is broken', shown([])],
  ['a later seed fails', shown(['b'], { seed: 3 })],
])('a correction is reported once if %s, even after a syntax error', (_, now) => {
  expect(reports([shown(['a']), SYNTAX_ERROR, now, now])).toEqual([false, false, true, false]);
});

test.each([
  ['the clause is still broken, but not marked', shown(['a', 'b'])],
  ['it is still broken as an echo', shown(['a'], { isEcho: true })],
  ['the run ends before the wrong call', shown([], { calls: 2 })],
  ['a later seed ends before such a call', shown([], { seed: 3, calls: 0 })],
  ['only the shrunk run breaks it', { ...shown([]), test: shown(['a']).test }],
  ['an earlier seed fails', shown([], { seed: 1 })],
  ['another test is shown', shown([], { id: 'lab2aa/one-vote' })],
  ['the contracts have not run', { test: shown([]).test }],
  ['no test fails', undefined],
])('no correction is reported if %s', (_, now) => {
  expect(reports([shown(['a']), now])).toEqual([false, false]);
});

test('a correction is reported even if the failure of another test comes first now', () => {
  const corrections = new Corrections();
  corrections.next(shown(['a']), 'full');
  expect(corrections.markedTest).toBe('lab2aa/timeouts');
  expect(corrections.next(shown(['b'], { id: 'lab2aa/one-vote' }), 'full', shown(['b']))).toBeDefined();
});

test('with the symptom first, no correction is reported', () => {
  expect(reports([shown(['a']), shown([])], 'symptom-first')).toEqual([false, false]);
});
