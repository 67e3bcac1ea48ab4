import type { TestResult } from '#grader/run/results';

import { LISTED_MAX, brokenFunctions, printBrokenFunctions } from './other-failures';

const placeOf = (name: string) => ({ file: 'labs/lab1/raw-api.ts', line: 1, function: name });

function failed(name: string, marked: string): TestResult {
  return { id: `lab1/${name}`, failure: { clause: { ...placeOf(marked), text: `${marked} failed` } } } as TestResult;
}

/** The test `lab1/a` has seen these functions break a clause. That of the function `echo` is an echo. */
function seenInA(...names: string[]) {
  const broken = names.map((name) => ({
    name,
    text: name,
    place: placeOf(name),
    callsBefore: 0,
    isEcho: name === 'echo',
  }));
  return new Map([['lab1/a', { broken, judgedCalls: {} }]]);
}

function listed(...args: Parameters<typeof brokenFunctions>): string[][] {
  return brokenFunctions(...args).map(({ place, test }) => [place.function, test.id]);
}

test('each other function is listed once, with a test that marks it if there is one', () => {
  const tests = [failed('a', 'rawGet'), failed('b', 'rawGet'), failed('c', 'rawPut'), failed('d', 'rawPut')];
  expect(listed(tests, seenInA('rawScan', 'rawPut', 'echo', 'rawGet'))).toEqual([
    ['rawPut', 'lab1/c'],
    ['rawScan', 'lab1/a'],
  ]);
});

test('a hidden test adds nothing to the list', () => {
  expect(listed([failed('b', 'rawGet'), { ...failed('a', 'rawPut'), hidden: true }], seenInA('rawScan'))).toEqual([]);
});

test('a long list has a heading, one line per function up to the limit, and a line for the rest', () => {
  const tests = Array.from({ length: 20 }, (_, i) => failed(`test-${i}`, `function${i}`));
  expect(printBrokenFunctions(tests, undefined, 80)).toHaveLength(LISTED_MAX + 2);
});
