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

describe('students are matched by their identity', () => {
  const namesake = (id: string, key: string, about: SubmissionResult): SubmissionResult => ({
    ...about,
    name: 'studenta',
    id,
    key,
    account: [],
    source: `submissions/studenta_${id}_${key.length}_my-kv.zip`,
  });

  test('a namesake who hands in again has changed, also with another key and source', () => {
    const earlier = classOf(namesake('101', 'a-1', ada), namesake('202', 'a-2', ben));
    const changes = changesSince(earlier, classOf(namesake('101', 'a-2', ada), namesake('202', 'a-late', ada)));
    expect(changes).toMatchObject([{ name: 'studenta (202)', kind: 'changed', before: 5, after: 20 }]);
  });

  test('results of an earlier version, which have no ids, are matched by the ids in the names of their files', () => {
    const old = (row: SubmissionResult): SubmissionResult => ({ ...row, id: undefined, account: undefined });
    const earlier = classOf(old(namesake('101', 'a-1', ada)), old(namesake('202', 'a-2', ben)));
    const changes = changesSince(earlier, classOf(namesake('101', 'a-101', ada), namesake('202', 'a-202', ada)));
    expect(changes).toMatchObject([{ key: 'a-202', kind: 'changed', before: 5, after: 20 }]);
  });

  test('a student with the name and the key of one who is gone is another student', () => {
    const changes = changesSince(classOf(namesake('101', 'a', ada)), classOf(namesake('202', 'a', ada)));
    expect(changes.map(({ name, kind }) => `${name} ${kind}`).sort()).toEqual([
      'studenta (101) missing',
      'studenta (202) new',
    ]);
  });
});

test('a first hand-in is new, and another state or score is a change, also with the same files', () => {
  const earlier = classOf({ ...ada, score: 18 }, { ...ben, state: 'missing' }, { ...eva, state: 'missing' }, finn);
  const now = classOf({ ...ada, score: 20 }, ben, { ...eva, state: 'missing' }, { ...finn, state: 'graded' });
  expect(changesSince(earlier, now)).toMatchObject([
    { key: 'ada', scores: [18, 20] },
    { key: 'ben', kind: 'new' },
    { key: 'finn', states: ['no verdict', 'graded'] },
  ]);
});
