import type { GradedTest } from '#grader/catalogue/graded-test';
import { breaksCourseRule } from '#harness/verdict/course-rules';
import { violation } from '#harness/verdict/verdict';

import { describeUnsafe, showsHarm, unsafeProperties } from './unsafe';

const failed = (id: string, rule: string) => ({ id, verdict: 'violation' as const, failure: { rule, unsafe: true } });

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

  test('the line prefers a run with faults, in which the write is lost, to a check that it was synced', () => {
    const tests = ['batch-in-order', 'acknowledged-survives-crash'].map((name) => failed(`lab1/${name}`, 'durability'));
    expect(describeUnsafe(tests)).toEqual([expect.stringContaining('lab1/acknowledged-survives-crash shows')]);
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
