/**
 * Goal: a failure of the machine or of TypeKV never appears as lost points in a result file.
 * Method: write the result files for tests with and without a verdict.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import type { GradeResults } from '#grader/run/results';
import { sampleFailure, sampleResults } from '#grader/run/testing/sample-results';
import { folderForFile } from '#harness/testing/fixtures';
import type { Verdict } from '#harness/verdict/verdict';

import { gradescope, writeResults } from './write-results';

const folder = folderForFile();
const file = join(folder, 'results.json');

function resultsWith(verdict: Verdict, interrupted = false, rule = 'r'): GradeResults {
  const failure = sampleFailure({ rule, docs: 'docs/lab1.md#requests' });
  return { ...sampleResults({ points: 3, verdict, failure }), interrupted };
}

test('Gradescope gets the lost points', () => {
  expect(writeResults(resultsWith('violation'), { gradescope: file })).toEqual([]);
  expect(JSON.parse(readFileSync(file, 'utf8'))).toMatchObject({ score: 0, tests: [{ score: 0, max_score: 3 }] });
});

test.each([
  ['names a public test that shows harm', undefined, true],
  ['says nothing about harm in a hidden test', true, false],
] as const)('Gradescope %s', (_, hidden, isNamed) => {
  const results = resultsWith('violation');
  const [part] = results.parts;
  const tests = part!.tests.map((test) => ({
    ...test,
    ...(hidden && { hidden }),
    failure: { ...test.failure!, unsafe: true },
  }));
  const { output } = gradescope({ ...results, parts: [{ ...part!, tests }] });
  expect([/unsafe/.test(output as string), /lab1\/x/.test(output as string)]).toEqual([isNamed, isNamed]);
});

test.each([
  ['a test without a verdict', resultsWith('unknown'), '1 test without a verdict would cost points'],
  ['an interrupted grade', resultsWith('violation', true), 'the grade was interrupted'],
])('%s gives Gradescope no score, also not that of an earlier grade, and the reason is said', (_, results, reason) => {
  writeFileSync(file, '{ "score": 1 }');
  expect(writeResults(results, { gradescope: file })).toEqual([
    `--gradescope ${file}: no results for Gradescope, because ${reason}. Grade again.`,
  ]);
  const content = readFileSync(file, 'utf8');
  expect(content).toContain(reason);
  expect(() => JSON.parse(content) as unknown).toThrow();
});

test('in JUnit, a lost point is a failure, and a test without a verdict is an error', () => {
  const junitOf = (verdict: Verdict): string => {
    writeResults(resultsWith(verdict), { junit: file });
    return readFileSync(file, 'utf8');
  };
  expect(junitOf('crash')).toMatch(/failures="1" errors="0">[^]*<failure type="r" message="m">[^]*<\/failure>/);
  expect(junitOf('unknown')).toMatch(/failures="0" errors="1">[^]*<error type="r" message="m">[^]*<\/error>/);
});

test('Gradescope is not told to grade again if the result would be the same', () => {
  const [problem] = writeResults(resultsWith('unknown', false, 'checker budget'), { gradescope: file });
  expect(problem).toMatch(/would cost points\. The test's author must use fewer/);
});
