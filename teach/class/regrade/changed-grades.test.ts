import type { SubmissionResult } from '#teach/class/results';
import { sampleClass } from '#teach/class/testing/sample-class';

import { changedGrade } from './changed-grades';

const [ada, ben, , , finn] = sampleClass.submissions as SubmissionResult[];
const typekv = { version: '0.4.0' };
const upgrade = { hasOtherOptions: false, hasOtherCourse: false, hasOtherRoster: false, typekv };

test('an upgrade that changes no points is no change, and neither is a first grade or a first score', () => {
  expect(changedGrade(ada!, ada!, upgrade)).toBeUndefined();
  expect(changedGrade(finn!, ada!, upgrade)).toBeUndefined();
  expect(changedGrade(ada!, { ...ada!, score: 20 }, upgrade)).toBeUndefined();
});

test('a new test that takes points from an old one is the one that newly fails', () => {
  const before = { ...ada!, tests: [{ ...ada!.tests[0]!, earned: 20 }] };
  expect(changedGrade(before, { ...ada!, earned: 5, tests: ben!.tests }, upgrade)).toMatchObject({
    before: 20,
    after: 5,
    hasOtherFiles: false,
    lost: ['lab1/crash'],
    causes: { typekv },
  });
});

test('a grade that is lost is a change', () => {
  expect(changedGrade(ada!, { ...finn!, filesHash: ada!.filesHash }, upgrade)?.states).toEqual([
    'graded',
    'no verdict',
  ]);
});

test('the version is not blamed for another score if the points are the same and the course file has changed', () => {
  const change = changedGrade({ ...ada!, score: 20 }, { ...ada!, score: 18 }, { ...upgrade, hasOtherCourse: true });
  expect([change?.scores, change?.causes?.typekv]).toEqual([[20, 18], undefined]);
});
