import type { GradedTest } from '#grader/catalogue/graded-test';
import { breaksCourseRule } from '#harness/verdict/course-rules';
import { type Verdict, violation } from '#harness/verdict/verdict';

import { describeUnsafe, showsHarm, unsafeProperties } from './unsafe';

const failed = (id: string, rule: string, verdict: Verdict = 'violation') => ({ id, verdict, failure: { rule } });

test('each violated safety property is listed once, in the order of the tests', () => {
  const tests = [
    failed('lab2b/log-on-disk', 'persisted before sent'),
    { id: 'lab2b/partitions', verdict: 'pass' as const },
    failed('lab2b/crashes', 'linearizability'),
    failed('lab2b/everything', 'persisted before sent'),
  ];
  expect(unsafeProperties(tests)).toEqual(['persisted before sent', 'linearizability']);
});

describe('what the check has seen decides', () => {
  const ours = { id: 'lab1/delete' } as GradedTest;
  const instructors = { id: 'lab1/extra', origin: {} } as GradedTest;
  const failure = (property: 'durability' | 'delete' | 'commit', diagnosis: object) =>
    violation(property, 'message', [], () => diagnosis).failure;

  test('in our tests, the name of the property does not', () => {
    expect(showsHarm(ours, failure('delete', { unsafe: true }))).toBe(true);
    expect(showsHarm(ours, failure('durability', { unsafe: false }))).toBe(false);
    expect(showsHarm(ours, failure('durability', {}))).toBe(false);
  });

  test('a broken rule of the course is never harm', () => {
    expect(showsHarm(ours, failure('commit', { unsafe: true, ...breaksCourseRule('noCommitByAll') }))).toBe(false);
  });

  test("an instructor's check counts by its name", () => {
    const names = ['durability', 'delete', 'commit'] as const;
    expect(names.filter((name) => showsHarm(instructors, failure(name, {})))).toEqual(['durability']);
  });

  test('the line names the first test that shows harm, not the first that fails', () => {
    const tests = [
      { id: 'lab4b/errors', verdict: 'violation' as const, failure: { rule: 'linearizability', unsafe: false } },
      { id: 'lab4b/commit-refused', verdict: 'violation' as const, failure: { rule: 'prewrite', unsafe: true } },
    ];
    expect(unsafeProperties(tests)).toEqual(['prewrite']);
    expect(describeUnsafe(tests)).toEqual([expect.stringContaining('lab4b/commit-refused')]);
    expect(describeUnsafe(tests.slice(0, 1))).toEqual([]);
  });
});

describe('stored results without the field unsafe keep their verdict', () => {
  test.each([
    ['a slow solution', failed('lab2ab/simulated-replication', 'pipelining')],
    ['a run that is stuck', failed('lab2b/crashes', 'liveness', 'stuck')],
    ['a test without a verdict', failed('lab2b/crashes', 'linearizability', 'unknown')],
    ['a scripted test that may only expect an earlier commit', failed('lab2ab/conflicts', 'commit')],
    ['a scripted test that may only find an open reader', failed('lab2b/applied-with-index', 'applied state')],
    ["an instructor's own property of the same name", failed('bank/transfers', 'commit')],
    [
      'a broken rule of this course, which other systems do not have,',
      {
        ...failed('lab2ab/simulated-replication', 'commit'),
        failure: { rule: 'commit', cause: { kind: 'course rule' as const, name: 'noCommitByAll' } },
      },
    ],
  ])('%s is not called unsafe', (_, outcome) => {
    expect(unsafeProperties([outcome])).toEqual([]);
  });

  test('in a simulation, a wrong commit is unsafe', () => {
    expect(unsafeProperties([failed('lab2ab/simulated-replication', 'commit')])).toEqual(['commit']);
  });

  test('a free run is a simulation too', () => {
    expect(unsafeProperties([failed('lab2b/free-run-3-1', 'commit')])).toEqual(['commit']);
  });
});
