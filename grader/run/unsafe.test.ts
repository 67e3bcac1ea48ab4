import type { Verdict } from '#harness/verdict/verdict';

import { unsafeProperties } from './unsafe';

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
