import type { Cause } from '#harness/verdict/cause';
import type { Verdict } from '#harness/verdict/verdict';
import type { ClassRecord, RowRecord } from '#teach/class/regrade/saved-class';
import type { ClassResults } from '#teach/class/results';
import { sampleClass } from '#teach/class/testing/sample-class';

import { convertResults } from './convert-class';
import { convertRecord } from './read-saved-class';

const ben = sampleClass.submissions[1]!;

test("today's results stay as they are", () => {
  expect(JSON.stringify(convertResults(sampleClass))).toBe(JSON.stringify(sampleClass));
});

test('the results of version 0.1.0 get their version and an empty account', () => {
  const { version: _version, account: _account, ...stored } = sampleClass;
  expect(convertResults(stored)).toEqual({ ...sampleClass, version: '0.1.0', account: [] });
});

describe('a failure without the field unsafe keeps the verdict of its version', () => {
  function unsafeOf(id: string, rule: string, verdict: Verdict = 'violation', cause?: Cause): boolean | undefined {
    const failed = ben.tests[1]!;
    const tests = [{ ...failed, id, verdict, failure: { ...failed.failure!, rule, cause, unsafe: undefined } }];
    return convertResults({ ...sampleClass, submissions: [{ ...ben, tests }] }).submissions[0]!.tests[0]!.failure!
      .unsafe;
  }

  test.each([
    ['lab1/delete', 'durability', true],
    ['lab2ab/simulated-replication', 'commit', true],
    ['lab2b/free-run-3-1', 'commit', true],
    ['lab2ab/simulated-replication', 'pipelining', false],
    ['lab2ab/conflicts', 'commit', false],
    ['lab2b/applied-with-index', 'applied state', false],
    ['bank/transfers', 'commit', false],
  ])('in %s, a violation of "%s" is unsafe: %s', (id, rule, unsafe) => {
    expect(unsafeOf(id, rule)).toBe(unsafe);
  });

  test('a broken rule of this course is not unsafe', () => {
    const cause = { kind: 'course rule', name: 'noCommitByAll' } as const;
    expect(unsafeOf('lab2ab/simulated-replication', 'commit', 'violation', cause)).toBe(false);
  });

  test.each(['stuck', 'unknown'] as const)('a run that is %s does not get the field', (verdict) => {
    expect(unsafeOf('lab2b/crashes', 'linearizability', verdict)).toBeUndefined();
  });
});

describe('the record of a folder', () => {
  const results: ClassResults = { ...sampleClass, version: '0.5.0', submissions: [ben] };
  const student = { name: 'Ben', notes: [], attempts: [{ items: [], source: 'ben.zip' }] };
  const recordWith = (row: Omit<RowRecord, 'student'>): ClassRecord => ({
    options: [],
    rows: { ben: { student, ...row } },
  });

  test('a row without rules has unknown ones if there was a course file, and none otherwise', () => {
    const record = recordWith({ typekv: 'a' });
    const row = { student, typekv: 'a', version: '0.5.0', result: ben };
    expect(convertRecord({ ...results, possibleScore: 20 }, record).rows).toEqual([{ ...row, rules: undefined }]);
    expect(convertRecord(results, record).rows).toEqual([{ ...row, rules: {} }]);
  });

  test('a row with rules keeps them and its own version', () => {
    const row = { rules: { assignment: 'store' }, roster: 'b', typekv: 'a', version: '0.4.0' };
    expect(convertRecord(results, recordWith(row)).rows).toEqual([{ student, ...row, result: ben }]);
  });

  test('without a record, the students and the use of a roster follow from the rows', () => {
    const source = 'canvas/ben_103_7_kv.zip';
    const submissions = [
      { ...ben, source },
      { ...ben, key: 'eva', state: 'missing' as const },
    ];
    const { rows, options } = convertRecord({ ...results, submissions }, undefined);
    expect(rows.map((row) => row.student)).toEqual([
      { name: ben.name, id: '103', notes: [], attempts: [{ items: [], source }] },
    ]);
    expect(options).toEqual(['--roster']);
  });
});
