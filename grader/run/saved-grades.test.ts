import { rmSync } from 'node:fs';

import { breakReference } from '#grader/run/testing/broken-solution';
import { sampleResults } from '#grader/run/testing/sample-results';

import type { GradeResults, TestResult } from './results';
import { SavedGrades } from './saved-grades';

const copy = breakReference({});
const solution = { name: copy.folder, folder: copy.folder };
afterAll(() => copy.discard());

function saved(...assumed: readonly string[]): SavedGrades {
  return new SavedGrades(solution, new Set(assumed));
}

function results(earned: number, verdict: TestResult['verdict'] = 'pass'): GradeResults {
  return sampleResults({ id: 'lab2aa/votes', points: 9, earned, verdict });
}

test('the best grade counts, whatever has changed since; a grade with assumed parts is another one', () => {
  saved().save(results(5));
  rmSync(copy.file('raw-api.ts'));
  saved('lab1').save(results(6));
  expect([saved('lab1').best('lab2aa')?.earned, saved().best('lab2aa')?.earned]).toEqual([6, 5]);
});

test('a grade of broken code, or without all verdicts, does not replace a better one', () => {
  const bestAfter = (next: GradeResults): number | undefined => {
    saved('lab2b').save(next);
    return saved('lab2b').best('lab2aa')?.earned;
  };
  expect([
    bestAfter(results(7)),
    bestAfter(results(0, 'crash')),
    bestAfter(results(9, 'unknown')),
    bestAfter(results(8)),
  ]).toEqual([7, 7, 7, 8]);
});
