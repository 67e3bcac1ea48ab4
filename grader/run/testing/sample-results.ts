import type { GradeResults, TestFailure, TestResult } from '#grader/run/results';

export function sampleFailure(some: Partial<TestFailure>): TestFailure {
  const texts = { rule: 'r', message: 'm', replay: '', docs: '', references: '' };
  return { seed: 1, ...texts, report: null, eventsShrunk: null, ...some };
}

/** The results of a grade that has run one test. */
export function sampleResults(some: Pick<TestResult, 'points' | 'verdict'> & Partial<TestResult>): GradeResults {
  const counts = { seedsRun: 1, virtualSeconds: 0, events: 0, traceHash: null, cpuSeconds: 0 };
  const test = { id: 'lab1/x', name: 'x', earned: 0, ...counts, ...some };
  const sums = { earned: test.earned, possible: test.points };
  const parts = [{ part: test.id.split('/')[0]!, ...sums, assumed: false, tests: [test] }];
  const times = { wallSeconds: 1, cpuSeconds: 0, cpuBudgetSeconds: null };
  return { schema: 1, version: '0.2.0', ...sums, ...times, interrupted: false, parts };
}
