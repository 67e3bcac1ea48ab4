import { EDITION } from '#grader/catalogue/course';
import { junit } from '#grader/output/junit';
import { printResults } from '#grader/output/print-results';
import { gradescope } from '#grader/output/write-results';
import type { Verdict } from '#harness/verdict/verdict';

import { applyGates, withoutGates } from './gates';
import type { GradeResults, TestResult } from './results';

function result(id: string, verdict: Verdict, more: Partial<TestResult> = {}): TestResult {
  const counted = { seedsRun: 1, virtualSeconds: 1, events: 1, traceHash: '0123456789abcdef', cpuSeconds: 0 };
  return { id, name: id, points: 10, earned: verdict === 'pass' ? 10 : 0, verdict, ...counted, ...more };
}

const gate = (verdict: Verdict): TestResult => result('lab7a/gate', verdict, { gate: true });
const OTHERS = [result('lab7a/other-gate', 'pass', { gate: true }), result('lab7a/plain', 'pass')];
const points = (results: readonly TestResult[]): number[] => applyGates(results).map(({ earned }) => earned);

function grade(tests: readonly TestResult[]): GradeResults {
  const sums = { earned: 0, possible: 30 };
  const times = { wallSeconds: 1, cpuSeconds: 1, cpuBudgetSeconds: null };
  const parts = [{ part: 'lab7a', ...sums, assumed: false, tests: applyGates(tests) }];
  return { schema: 1, version: '0.2.0', ...sums, ...times, interrupted: false, parts };
}

const CODE = { course: EDITION, solution: { name: 'labs', folder: '' }, assumed: new Set<string>() };

const print = (results: GradeResults): string =>
  printResults(results, { ...CODE, typeErrors: [], color: false, columns: 80 });

test.each(['violation', 'stuck', 'crash'] as const)('a gate with the verdict %s closes only its part', (verdict) => {
  expect(points([gate(verdict), ...OTHERS, result('lab7b/plain', 'pass')])).toEqual([0, 0, 0, 10]);
});

test('a gate without a verdict, and a failed test that is no gate, cost no other points', () => {
  expect(points([gate('unknown'), result('lab7a/wrong', 'violation'), ...OTHERS])).toEqual([0, 0, 10, 10]);
});

test('withheld points come back when the gate passes, without a new run of the other tests', () => {
  expect(
    applyGates([gate('violation'), ...OTHERS])
      .slice(1)
      .map(withoutGates),
  ).toEqual(OTHERS);
});

test('the terminal, JUnit and Gradescope name the gate that withholds points', () => {
  const results = grade([gate('violation'), ...OTHERS]);
  for (const text of [print(results), junit(results), JSON.stringify(gradescope(results))])
    expect(text).toContain('no points until the gate lab7a/gate passes');
});

test('a grade prints the figures within the width of the terminal', () => {
  const text = print(grade([result('lab7a/cost', 'pass', { figures: { [`${'long '.repeat(20)}name`]: 1230 } })]));
  expect(text).toMatch(/yours +reference\n[^]*name +1,230 +–\n/);
  expect(text.split('\n').filter(({ length }) => length > 80)).toEqual([]);
});
