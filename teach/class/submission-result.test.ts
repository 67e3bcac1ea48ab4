import type { GradeResults, TestResult } from '#grader/run/results';

import type { JobEnd } from './jobs/job';
import { figuresSection } from './overview/figures-section';
import type { ClassResults, ClassTest, SubmissionResult } from './results';
import { gradedResult } from './submission-result';
import { gradeSummary } from './summary';
import { sampleClass } from './testing/sample-class';

const TESTS: readonly ClassTest[] = [
  { id: 'lab7a/gate', part: 'lab7a', name: 'gate', points: 30, references: '', gate: true },
  { id: 'lab7a/cost', part: 'lab7a', name: 'cost', points: 70, references: '' },
];

/** The job's results claim all points and name no gate, as those of a manipulated grade could. */
function submission(name: string, gate: TestResult['verdict'], syncs: number): SubmissionResult {
  const tests = [
    { id: 'lab7a/gate', verdict: gate, earned: 30 },
    { id: 'lab7a/cost', verdict: 'pass', earned: 70, figures: { '<syncs>': syncs } },
  ];
  const end = { kind: 'graded', results: { parts: [{ tests }] } as unknown as GradeResults, reports: [] };
  const head = { key: name, name, source: name, notes: [], filesHash: null, folder: `submissions/${name}` };
  return gradedResult(head, TESTS, end as unknown as JobEnd);
}

const submissions = [submission('sound', 'pass', 1500), submission('cheat', 'violation', 7)];

test('a submission that fails a gate earns nothing, whatever its job reports', () => {
  expect(submissions.map(({ earned }) => earned)).toEqual([100, 0]);
});

test('the designs side by side leave out a submission that fails a gate', () => {
  const section = figuresSection({ options: { parts: ['lab7a'] }, submissions } as unknown as ClassResults);
  expect(section).toMatch(/&lt;syncs&gt;[^]*Reference[^]*sound.*1,500/);
  expect(section).not.toContain('cheat');
});

test("the reason of a missing grade names the mistake in an instructor's test", () => {
  const failure = { rule: 'error in the test', message: 'It has failed at a.ts:5.\nCorrect it.', report: null };
  const end = { kind: 'graded', results: { parts: [{ tests: [{ id: 'lab7a/gate', verdict: 'unknown', failure }] }] } };
  const { reason } = gradedResult(submissions[0]!, TESTS.slice(0, 1), { ...end, reports: [] } as unknown as JobEnd);
  expect(reason).toBe('1 test without a verdict. It has failed at a.ts:5. Correct it.');
});

test('a dropped test needs no verdict, and the other tests keep their points', () => {
  const tests = [
    { id: 'lab7a/gate', verdict: 'unknown' },
    { id: 'lab7a/cost', verdict: 'pass' },
  ];
  const end = { kind: 'graded', results: { parts: [{ tests }] }, reports: [] } as unknown as JobEnd;
  const rows = [[], ['lab7a/gate']].map((dropped) => gradedResult(submissions[0]!, TESTS, end, dropped));
  expect(rows).toMatchObject([{ state: 'no verdict' }, { state: 'graded', earned: 70 }]);
});

test('a failure whose report could not be made keeps its verdict, and the instructor is told', () => {
  const results = { parts: [{ tests: [{ id: 'lab7a/gate', verdict: 'violation' }] }] };
  const omissions = [{ stage: 'report', reason: 'Cannot find module' }];
  const end = { kind: 'graded', results, reports: [], omissions };
  const row = gradedResult(submissions[0]!, TESTS.slice(0, 1), end as unknown as JobEnd);
  expect(row.state).toBe('graded');
  const reason = 'TypeKV had to leave out the report. This costs no points. (Cannot find module)';
  expect(gradeSummary({ ...sampleClass, submissions: [row] }, 'index.html').lines.join(' ')).toContain(reason);
});
