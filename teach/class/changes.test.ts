import { changesSince } from './changes';
import type { ClassResults, SubmissionResult } from './results';
import { sampleClass } from './testing/sample-class';

const [ada, ben, markup, eva, finn] = sampleClass.submissions as [
  SubmissionResult,
  SubmissionResult,
  SubmissionResult,
  SubmissionResult,
  SubmissionResult,
];
const classOf = (...submissions: SubmissionResult[]): ClassResults => ({ ...sampleClass, submissions });

test('an equal run has no changes', () => {
  expect(changesSince(sampleClass, sampleClass)).toEqual([]);
});

test('points that were gained and lost are named by test, new and missing submissions are listed', () => {
  const better = { ...ben, filesHash: 'new', earned: 20, tests: ada.tests };
  const changes = changesSince(
    classOf(ada, ben, eva),
    classOf({ ...ada, tests: ben.tests, earned: 5 }, better, markup),
  );
  expect(changes).toMatchObject([
    { key: 'ada', kind: 'changed', hasOtherFiles: false, before: 20, after: 5, gained: [], lost: ['lab1/crash'] },
    { key: 'b-i-b', kind: 'new' },
    { key: 'ben', kind: 'changed', hasOtherFiles: true, before: 5, after: 20, gained: ['lab1/crash'], lost: [] },
    { key: 'eva', kind: 'missing' },
  ]);
});

test('only tests that both runs have are compared, and points without a verdict are not', () => {
  const [first] = ada.tests;
  const changes = changesSince(
    classOf({ ...ada, filesHash: 'old', tests: [first!] }, { ...finn, tests: ada.tests }),
    classOf(ada, ben, finn),
  );
  expect(changes).toMatchObject([
    { key: 'ada', hasOtherFiles: true, before: 5, after: 5, gained: [], lost: [] },
    { key: 'ben', kind: 'new', before: 0, after: 0 },
  ]);
});
